import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failedInThree, lateUpgrade, stopOf } from '../../core/progress/testing/late-upgrade.ts';
import { createMoverMetrics, type MoverMetrics, serveMetrics } from './metrics.ts';

async function gaugesOf(metrics: MoverMetrics): Promise<readonly string[]> {
  return (await metrics.scrape()).text.match(/(?<=^fairway_mover_)(?!moves?_|failed_passes).*/gm) ?? [];
}

test('only the leader has metrics of the upgrade, and only those of its last pass', async () => {
  const metrics = createMoverMetrics();
  assert.deepEqual(await gaugesOf(metrics), ['leader 0']);
  metrics.setLeader(true);
  metrics.observe(lateUpgrade);
  for (const code of ['machine-stuck', 'group-stopped'])
    metrics.observeMachines([{ code, severity: 'error', message: '' }]);
  const stops = [...failedInThree, stopOf('d', 'move-refused')];
  metrics.observe({ ...lateUpgrade, mover: { ...lateUpgrade.mover, stops } });
  assert.deepEqual(await gaugesOf(metrics), [
    'leader 1',
    'last_pass_timestamp_seconds 1799107200',
    'paused 0',
    'late 1',
    'promised_timestamp_seconds 1799712000',
    'expected_timestamp_seconds 1799452800',
    'pods{revision="1-26-0"} 10',
    'moved_pods{revision="1-26-0"} 5',
    'machines{revision="1-26-0"} 0',
    'moved_machines{revision="1-26-0"} 0',
    'stragglers{because="move-failed"} 1',
    'failed_workloads{revision="1-26-0"} 3',
    'revision_stopped{revision="1-26-0"} 1',
    'machine_problems{code="group-stopped"} 1',
  ]);
  metrics.setLeader(false);
  assert.deepEqual(await gaugesOf(metrics), ['leader 0']);
  metrics.observe(lateUpgrade);
  metrics.observeMachines([{ code: 'machine-stuck', severity: 'error', message: '' }]);
  assert.deepEqual(await gaugesOf(metrics), ['leader 0']);
});

test('the mover serves its counters as OpenMetrics, and answers probes', async (t) => {
  const metrics = createMoverMetrics();
  const { port, close } = await serveMetrics(metrics, 0);
  t.after(close);
  metrics.countMove({ way: 'replace', result: 'moved', durationMs: 4000 });
  metrics.countMove({ way: 'replace', result: 'failed', durationMs: 9000 });
  metrics.countFailedPass();
  assert.equal((await fetch(`http://127.0.0.1:${port}/healthz`)).status, 200);
  const response = await fetch(`http://127.0.0.1:${port}/metrics`);
  assert.match(response.headers.get('content-type') ?? '', /^application\/openmetrics-text/);
  const lines = (await response.text()).split('\n');
  const expected = [
    'fairway_mover_moves_total{way="replace",result="failed"} 1',
    'fairway_mover_moves_total{way="in-place",result="failed"} 0',
    'fairway_mover_move_seconds_sum{way="replace"} 4',
    'fairway_mover_failed_passes_total 1',
    '# EOF',
  ];
  for (const line of expected) assert.ok(lines.includes(line), line);
});
