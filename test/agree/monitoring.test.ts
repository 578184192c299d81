// Checks the alert rules and the dashboard with promtool, and against the metrics that the servers have.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { createMetrics } from '../../src/apps/admission/metrics.ts';
import { createMoverMetrics } from '../../src/apps/mover/metrics.ts';
import { debianProgram } from '../rig/build.ts';

interface Alert {
  readonly alert: string;
  readonly expr: string;
  readonly annotations: { readonly runbook: string };
}

const read = (path: string): string => readFileSync(path, 'utf8');
const cases = 'deploy/monitoring/alerts.test.yaml';
const alerts = globSync('deploy/monitoring/*-alerts.yaml')
  .flatMap((path) => (parse(read(path)) as { groups: { rules: Alert[] }[] }).groups)
  .flatMap(({ rules }) => rules);
const { panels } = JSON.parse(read('deploy/monitoring/dashboard.json')) as {
  panels: { targets: { expr: string }[] }[];
};
const queries = panels.flatMap(({ targets }) => targets);

/** The package prometheus of conda-forge does not contain promtool. */
function promtool(...args: readonly string[]): void {
  const program = debianProgram('promtool', ['promtool', 'prometheus']);
  const { status, stdout, stderr } = spawnSync(program, args, { encoding: 'utf8' });
  assert.equal(status, 0, `${stdout}${stderr}`);
}

test('the alerts fire when their cases expect it', () => promtool('test', 'rules', cases));

test('each alert has a case and a runbook', () => {
  assert.equal(globSync('docs/runbooks/*-*.md').length, alerts.length);
  for (const { alert, annotations } of alerts) {
    assert.ok(read(cases).includes(`alertname: ${alert}\n`), alert);
    assert.ok(read(annotations.runbook).startsWith(`# ${alert}\n`), alert);
  }
});

test('the queries of the dashboard are valid PromQL', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'fairway-dashboard-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const rules = queries.map(({ expr }, i) => ({
    record: `panel${i}`,
    expr: expr.replaceAll('$__rate_interval', '5m'),
  }));
  writeFileSync(join(folder, 'rules.json'), JSON.stringify({ groups: [{ name: 'dashboard', rules }] }));
  promtool('check', 'rules', join(folder, 'rules.json'));
});

test('alerts and dashboard use only metrics that exist', async () => {
  const scrapes = await Promise.all([createMetrics().scrape(), createMoverMetrics().scrape()]);
  const suffixes: Readonly<Record<string, string>> = { counter: '_total', histogram: '_bucket' };
  const existing = scrapes
    .flatMap(({ text }) => [...text.matchAll(/^# TYPE (\w+?)(?:_total)? (\w+)$/gm)])
    .map(([, name, type = '']) => `${name}${suffixes[type] ?? ''}`);
  const used = [...alerts, ...queries].flatMap(({ expr }) => expr.match(/fairway_\w+/g) ?? [expr]);
  assert.deepEqual(
    used.filter((name) => !existing.includes(name)),
    [],
  );
});
