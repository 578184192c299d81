import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseFleet } from '../fleet-file/index.ts';
import { loadRollouts, rolloutPaths } from '../index.ts';
import { type ClusterInventory, type InventoryWorkload, joinInventories } from '../inventory/index.ts';
import { plan } from '../plan/index.ts';
import { createResolver } from '../spec/index.ts';
import { describeClusters } from './index.ts';

const enabled = { 'istio-injection': 'enabled' };
interface Row {
  readonly labels?: Readonly<Record<string, string>>;
  readonly running?: Readonly<Record<string, number>>;
  readonly injected?: string;
  readonly kind?: string;
}

function cluster(rows: Readonly<Record<string, Row>>): ClusterInventory {
  const workload = ([namespace, { running, injected, kind = 'Deployment' }]: readonly [
    string,
    Row,
  ]): InventoryWorkload[] =>
    running === undefined && injected === undefined
      ? []
      : [
          {
            namespace,
            kind,
            name: 'web',
            pods: 2,
            outsideMesh: kind === 'Gateway',
            ...(running === undefined ? {} : { running }),
            ...(injected === undefined ? {} : { injected }),
          },
        ];
  const entries = Object.entries(rows);
  const namespaces = entries.map(([name, { labels = {} }]) => ({ name, labels: new Map(Object.entries(labels)) }));
  const address = 'istiod-1-25-2.istio-system.svc:15012';
  return {
    ...joinInventories([{ namespaces, workloads: entries.flatMap(workload) }]),
    revisions: new Map([
      ['1-25-2', { tags: ['default', 'prod'], discoveryAddress: address }],
      ['1-26-0', {}],
    ]),
  };
}

const eu = cluster({
  ads: { labels: enabled, running: { '1-25-2': 3 } },
  cart: { labels: { 'istio.io/rev': 'prod' } },
  ledger: { labels: enabled, injected: '1-26-0' },
  'istio-system': { running: { '1-26-0': 1 } },
  'kube-system': {},
  on: { running: { '1-25-2': 1, '1-26-0': 3 } },
  tools: {},
});

/** The rules of the files for a cluster. */
function rulesOf(files: ReadonlyMap<string, string>, name?: string) {
  const fleet = parseFleet(files.get('fairway.yml') ?? '');
  const path = rolloutPaths({ cluster: name }, fleet).rollouts;
  const read = loadRollouts({ rollouts: { name: path, text: files.get(path) ?? '' }, fleet, cluster: name });
  assert.deepEqual(read.problems, []);
  assert.ok(read.kind === 'valid');
  return read.value;
}

function revisionsOf(files: ReadonlyMap<string, string>, names: readonly string[], name?: string): readonly string[] {
  const { resolve } = createResolver(rulesOf(files, name));
  return names.map((namespace) => {
    const assignment = resolve(namespace);
    return assignment.kind === 'assigned' ? assignment.revision : assignment.kind;
  });
}

test('the first files give each namespace the revision that it has, and exclude those without sidecars', () => {
  const { files, counts, problems } = describeClusters(new Map([['', eu]]));
  const names = ['ads', 'cart', 'ledger', 'on', 'istio-system', 'tools'];
  assert.deepEqual(revisionsOf(files, names), ['1-25-2', '1-25-2', '1-26-0', '1-26-0', '1-26-0', 'outside']);
  assert.deepEqual(
    [...counts],
    [
      ['1-25-2', 2],
      ['1-26-0', 3],
    ],
  );
  assert.deepEqual(
    problems.map(({ path }) => path),
    ['on'],
  );
  const { fleet } = rulesOf(files);
  assert.deepEqual(
    fleet.unlabelled.map(({ pattern }) => pattern.text),
    ['ads', 'cart', 'ledger'],
  );
  assert.equal(fleet.revisions?.get('1-25-2')?.discoveryAddress, 'istiod-1-25-2.istio-system.svc:15012');
});

test('Krispr labels no pods of a namespace that has switched injection off', () => {
  const db = { labels: { 'istio-injection': 'disabled' }, running: { '1-25-2': 1 } };
  assert.deepEqual(rulesOf(describeClusters(new Map([['', cluster({ db })]])).files).fleet.unlabelled, []);
});

test('a waypoint gives an ambient namespace no revision, but a sidecar does', () => {
  const [labels, running] = [{ 'istio.io/dataplane-mode': 'ambient' }, { '1-25-2': 1 }];
  const rows = { a: { labels, running, kind: 'Gateway' }, b: { labels, running }, c: { running, kind: 'Gateway' } };
  const { files } = describeClusters(new Map([['', cluster(rows)]]));
  assert.deepEqual(revisionsOf(files, ['a', 'b', 'c']), ['outside', '1-25-2', '1-25-2']);
});

test('plan finds nothing to move after the first files', () => {
  const { files } = describeClusters(new Map([['', eu]]));
  const to = rulesOf(files);
  const { late, somethingMoves } = plan({ from: to, to, inventory: eu, nowMs: 0 });
  // One namespace already has pods of two revisions.
  assert.deepEqual([late, somethingMoves], [[{ from: '1-25-2', to: '1-26-0', workloads: 1, pods: 1 }], false]);
});

test('clusters that agree share rollouts.yml; another one has its own, and its own exclusions', () => {
  const us = cluster({ ads: { running: { '1-25-2': 1 } }, tools: { running: { '1-25-2': 1 } }, shop: {} });
  const old = cluster({ ads: { running: { '1-24-5': 1 } }, cart: {} });
  const { files } = describeClusters(
    new Map([
      ['eu', eu],
      ['us', us],
      ['arn:aws:eks/old', old],
    ]),
  );
  assert.deepEqual([...files.keys()].sort(), ['fairway.yml', 'rollouts-arn-aws-eks-old.yml', 'rollouts.yml']);
  const names = ['ads', 'tools', 'cart', 'shop'];
  assert.deepEqual(revisionsOf(files, names, 'eu'), ['1-25-2', 'outside', '1-25-2', 'outside']);
  assert.deepEqual(revisionsOf(files, names, 'us'), ['1-25-2', '1-25-2', '1-25-2', 'outside']);
  assert.deepEqual(revisionsOf(files, names, 'arn:aws:eks/old'), ['1-24-5', '1-24-5', 'outside', 'outside']);
});

const on = (revision: string): Row => ({ running: { [revision]: 1 } });
const filesOf = (clusters: Readonly<Record<string, ClusterInventory>>) =>
  describeClusters(new Map(Object.entries(clusters))).files;

test('the default bucket does not have the name of a namespace of any cluster', () => {
  const rows = { ads: on('1-26-0'), a: on('1-26-0'), b: on('1-26-0') };
  const us = cluster({ ...rows, production: on('1-25-2'), 'other-namespaces': on('1-25-2') });
  assert.deepEqual(revisionsOf(filesOf({ eu, us }), ['production', 'new'], 'us'), ['1-25-2', '1-26-0']);
});

test('clusters with similar names have different files', () => {
  const files = filesOf({ eu, 'a/b': cluster({ ads: on('1-26-0') }), 'a:b': cluster({ ads: on('1-24-5') }) });
  assert.deepEqual(revisionsOf(files, ['ads'], 'a/b'), ['1-26-0']);
});

test('a new namespace gets a revision that its cluster has', () => {
  for (const rows of [{ x: on('1-27-0') }, {}]) {
    const us = { ...cluster(rows), revisions: new Map([['1-27-0', {}]]) };
    for (const clusters of [{ eu, us }, { us }])
      assert.deepEqual(revisionsOf(filesOf(clusters), ['new'], 'us'), ['1-27-0']);
  }
});

test('a revision that only running pods still have gets a warning', () => {
  const { problems } = describeClusters(new Map([['', cluster({ shop: { running: { '1-24-5': 2 } } })]]));
  assert.deepEqual(
    problems.filter(({ code }) => code === 'revision-unserved').map(({ path }) => path),
    ['1-24-5'],
  );
});

test('a waypoint gives its namespace no revision', () => {
  const all = cluster({ shop: { running: { '1-25-2': 1 }, kind: 'Gateway' } });
  const workloads = all.workloads.map((each) => ({ ...each, templateProxy: '1-25-2' }));
  const countWith = (more: object) =>
    describeClusters(new Map([['', { ...all, workloads: workloads.map((each) => ({ ...each, ...more })) }]])).counts
      .size;
  assert.deepEqual([countWith({}), countWith({ isWaypoint: true })], [1, 0]);
});
