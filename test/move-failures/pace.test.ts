// What limits a move on a real node: its flags, Ctrl-C, long connections, and the kubelet's back-off. All proxies have Istio's agent.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import type { Connection } from '../../src/adapters/kube/connect.ts';
import { apply, clusterDown, kubectl, newNamespace } from '../cluster/kube.ts';
import { client, podsOf, revisions, startMesh } from '../mesh/support/cluster.ts';
import { endOfLoad } from '../mesh/support/load.ts';
import { RunningMove } from '../move/support/running-move.ts';
import { startLoads, startWorkloads, stopLoads } from '../move/support/running-workloads.ts';
import type { Workload } from '../move/support/workloads.ts';

const namespace = 'move-pace';
const [older, newer] = revisions;
const usual = { kind: 'Deployment', sidecar: 'native', traffic: 'kept connections' } as const;
const workloads: readonly Workload[] = [
  { ...usual, name: 'three', replicas: 3 },
  { ...usual, name: 'subsets', replicas: 2 },
  { ...usual, name: 'often' },
  { ...usual, name: 'attacked' },
  { ...usual, name: 'long' },
  { ...usual, name: 'endless' },
  { ...usual, name: 'returning' },
];
let connection: Connection;

before(async () => {
  connection = await startMesh();
  await newNamespace(namespace);
  await startWorkloads({ namespace, revision: older }, workloads);
  routeToSubsets();
  await startLoads(namespace, workloads, { pace: 0.5 });
});
after(() => {
  kubectl(['delete', 'namespace', namespace, 'move-other', '--wait=false']);
  clusterDown(connection);
});

/** Each of the two pods gets half of the requests, as a subset of its own. */
function routeToSubsets(): void {
  const host = 'subsets';
  const names = podsOf(host, namespace).map(({ metadata }) => metadata.name);
  for (const name of names) kubectl(['-n', namespace, 'label', 'pod', name, `version=${name}`]);
  const common = { apiVersion: 'networking.istio.io/v1', metadata: { name: host, namespace } };
  const subsets = names.map((name) => ({ name, labels: { version: name } }));
  const route = names.map((subset) => ({ destination: { host, subset }, weight: 50 }));
  apply({ ...common, kind: 'DestinationRule', spec: { host, subsets } });
  apply({ ...common, kind: 'VirtualService', spec: { hosts: [host], http: [{ route }] } });
}

const move = (name: string, ...flags: readonly string[]) =>
  new RunningMove(`deployment/${name}`, '-n', namespace, ...flags);

test('--at-most counts the pods of all namespaces', async () => {
  await startWorkloads({ namespace: await newNamespace('move-other'), revision: older }, []);
  const { text } = await new RunningMove('-A', '--to', newer, '--at-most', '2', '--dry-run').result();
  assert.equal(text.match(/: would move from /g)?.length, 2, text);
});

describe('the pace of a move', { concurrency: true }, () => {
  test('--at-most leaves pods for the next call, and Ctrl-C finishes the pod that has begun', async () => {
    const moved = () => podsOf('three', namespace).filter(({ metadata }) => metadata.labels['istio.io/rev'] === newer);
    const first = await move('three', '--to', newer, '--at-most', '1').result();
    assert.deepEqual([first.status, moved().length], [1, 1], first.text);
    const second = move('three', '--to', newer, '--parallel', '1');
    await second.reaches('until the new proxy has run');
    await second.kill('SIGINT');
    const { status, text } = await second.result();
    assert.match(text, /: moved from [^]*: not moved: interrupted/);
    assert.deepEqual([status, moved().length], [1, 2]);
  });

  test('the only pods of two subsets move', async () => {
    const { status, text } = await move('subsets', '--to', newer).result();
    assert.equal(status, 0, text);
  });

  test('the third move within ten minutes stays on the bridge, and the next bridge has its own sockets', async () => {
    for (const flags of [['--to', newer], ['--back']]) {
      const { status, text } = await move('often', ...flags).result();
      assert.equal(status, 0, text);
    }
    const { text } = await move('often', '--to', newer).result();
    assert.match(text, /the kubelet may delay .*; another move can continue in \d+ minutes/);
    await move('often', '--back').result();
    const log = kubectl(['-n', namespace, 'logs', 'deployment/often', '-c', 'fairway-proxy-4']);
    assert.match(log, /Starting SDS grpc server/);
    assert.doesNotMatch(log, /Existing workload SDS socket found/);
  });

  test('a client outside the pod cannot end its bridge', async () => {
    const running = move('attacked', '--to', newer);
    await running.reaches('until the new proxy has run');
    const address = podsOf('attacked', namespace)[0]?.status.podIP;
    const quit = (port: number) => fetch(`http://${address}:${port}/quitquitquit`, { method: 'POST' });
    assert.equal((await quit(15008)).status, 403);
    // Envoy forwards this one, and nothing listens there.
    assert.equal((await quit(15201)).status, 503);
    const { status, text } = await running.result();
    assert.equal(status, 0, text);
  });

  const connections = [
    ['long', newer, 'keeps the old proxy until it ends', 60_000, '10m', 0],
    ['endless', newer, 'is cut after --wait-for-connections', 600_000, '15s', 1],
    ['returning', older, "also outlasts the newer Envoy's drain of 45 s", 70_000, '10m', 0],
  ] as const;
  for (const [name, to, what, talkMs, limit, cut] of connections)
    test(`a long connection ${what}`, async () => {
      if (to === older) assert.equal((await move(name, '--to', newer).result()).status, 0);
      const url = encodeURIComponent(`ws://${name}/?talkMs=${talkMs}`);
      await client(`/load?name=${name}-socket&kind=websocket&url=${url}&perSecond=100&most=1`, namespace);
      const running = move(name, '--to', to, '--wait-for-connections', limit);
      await running.reaches('the last connections have ended (1)');
      const { status, text } = await running.result();
      assert.equal(status, 0, text);
      const { sent, lost } = await endOfLoad(`${name}-socket`, namespace);
      assert.deepEqual([sent, lost.length], [1, cut], lost.join());
    });
});

test('none of these moves has lost a request', async () => {
  const results = await stopLoads(namespace, workloads);
  assert.deepEqual(
    [...results].flatMap(([name, { lost }]) => lost.map((why) => `${name}: ${why}`)),
    [],
  );
});
