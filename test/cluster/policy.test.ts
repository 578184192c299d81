// Krispr as a policy of the API server: its controller keeps the tables current, and pods get the same label as from
// the webhook with `remutateAfter: 0`.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import * as fc from 'fast-check';
import type { Connection } from '../../src/adapters/kube/connect.ts';
import { tableObject, tableResource } from '../../src/core/admission/install/index.ts';
import { missingWrites, shards } from '../../src/core/admission/policy-table/index.ts';
import { holdConfigMap } from '../../src/core/rollout/hold/index.ts';
import { unserved } from '../../src/core/workload/index.ts';
import { affinityFor } from './affinity-for.ts';
import type { FakeInjector } from './fake-injector.ts';
import { install } from './install.ts';
import { apply, fairway, kubectl, newNamespace, revisionOf, until } from './kube.ts';
import { type Replica, setEndpoints, startReplica, stopReplicas } from './replica.ts';
import { type ClusterSetup, setUpCluster } from './setup.ts';

const folder = mkdtempSync(join(tmpdir(), 'fairway-policy-'));
const write = (name: string, text: string): void => writeFileSync(join(folder, name), text);
const fleet = `remutateAfter: 0
revisions: {a-1: {}, b-2: {}, c-3: {}, gone: {retired: true}}
exclude: [excluded]
admission: {unlabelled: {opted: label, istio-system: label}}
`;
/** No injector serves c-3. Two patterns match `twin` equally. */
const rollouts = (revision: string): string =>
  `production: {${revision}: 100}\nistio-system: {b-2: 100}\nahead: {c-3: 100}\ntw.*: {a-1: 100}\n.*in: {b-2: 100}\n`;
write('fairway.yml', fleet);
write('rollouts.yml', rollouts('b-2'));

let setup: ClusterSetup | undefined;
let connection: Connection;
let injector: FakeInjector;
before(async () => {
  setup = await setUpCluster('a-1', 'b-2');
  ({ connection, injector } = setup);
  apply(tagConfiguration('stable'));
  const namespaces = {
    shop: {},
    twin: {},
    excluded: {},
    opted: {},
    ahead: {},
    'istio-system': {},
    mist: { 'istio.io/dataplane-mode': 'ambient' },
  };
  await Promise.all(Object.entries(namespaces).map(([name, labels]) => newNamespace(name, labels)));
  await install('--config', folder, '--mode', 'policy');
});
after(async () => {
  await setup?.tearDown();
  rmSync(folder, { recursive: true });
});

/**
 * The webhook configuration of a revision tag. Its server does not exist, because no test creates a pod with this
 * label.
 */
function tagConfiguration(tag: string, revision = 'a-1'): object {
  const objectSelector = { matchExpressions: [{ key: 'istio.io/rev', operator: 'In', values: [tag] }] };
  const webhook = {
    name: 'rev.object.sidecar-injector.istio.io',
    clientConfig: { url: 'https://localhost:1/inject', caBundle: '' },
    rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
    objectSelector,
    failurePolicy: 'Ignore',
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
  };
  return {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'MutatingWebhookConfiguration',
    metadata: { name: `istio-revision-tag-${tag}`, labels: { 'istio.io/tag': tag, 'istio.io/rev': revision } },
    webhooks: [webhook],
  };
}

interface PodSpec {
  readonly namespace: string;
  readonly metadata: object;
  readonly spec?: object;
}

/** The label that a pod gets at its creation, by dry run. */
async function labelOf({ namespace, metadata, spec = {} }: PodSpec): Promise<string | undefined> {
  const containers = [{ name: 'app', image: 'example.test/app:1' }];
  const body = { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers, ...spec } };
  const path = `/api/v1/namespaces/${namespace}/pods?dryRun=All`;
  const answer = await connection.send({ method: 'POST', path, body });
  assert.equal(answer.status, 201, JSON.stringify(answer.body));
  return revisionOf(answer.body as Parameters<typeof revisionOf>[0]);
}

const pod = (namespace: string, revision?: string): PodSpec => ({
  namespace,
  metadata: { generateName: 'x-', ...(revision === undefined ? {} : { labels: { 'istio.io/rev': revision } }) },
});
const becomes = (what: PodSpec, revision: string): Promise<void> =>
  until(`${revision} in ${what.namespace}`, async () => (await labelOf(what)) === revision);

/** Starts the controller. It is ready before the API server uses its tables. */
const startController = (...from: readonly string[]): Promise<Replica> => startReplica('--mode', 'policy', ...from);

function edit(text: string): void {
  const patch = JSON.stringify({ data: { 'rollouts.yml': text } });
  kubectl(['-n', 'fairway-system', 'patch', 'configmap', 'fairway-config', '--type=merge', '-p', patch]);
}

test('pods get the revision in the tables, which follow the ConfigMap, namespaces and injectors', async () => {
  const replica = await startController('--config-map', 'fairway-config');
  await becomes(pod('shop', 'gone'), 'b-2');
  assert.equal(await labelOf(pod('excluded', 'gone')), 'gone');
  assert.equal(await labelOf(pod('ahead', 'a-1')), 'a-1', 'no injector serves c-3');
  edit(rollouts('a-1'));
  await becomes(pod('shop', 'gone'), 'a-1');
  edit('production: {a-1: 99}\n');
  await newNamespace('fresh');
  await becomes(pod('fresh', 'gone'), 'a-1');
  edit(rollouts('b-2'));
  await becomes(pod('fresh', 'gone'), 'b-2');
  injector.configure('c-3');
  await becomes(pod('ahead', 'a-1'), 'c-3');
  kubectl(['delete', 'mutatingwebhookconfiguration', 'istio-sidecar-injector-c-3']);
  await becomes(pod('ahead', 'a-1'), 'a-1');
  kubectl(['label', 'namespace', 'fresh', 'istio.io/dataplane-mode=ambient']);
  await becomes(pod('fresh', 'gone'), 'gone');
  assert.ok((await replica.metric('fairway_admission_policy_delay_seconds_count')) >= 7, 'one write per change');
  await stopReplicas();
});

test('a hold wins over rollouts.yml and tags until it expires, unless no injector serves it', async () => {
  await startController('--config-map', 'fairway-config');
  const hold = (namespace: string, revision: string, forMs: number): void =>
    apply(holdConfigMap({ namespace, revision, untilMs: Date.now() + forMs, because: 'test' }));
  hold('opted', 'c-3', 3_600_000);
  hold('shop', 'a-1', 3_600_000);
  await becomes(pod('shop', 'b-2'), 'a-1');
  assert.equal(await labelOf(pod('shop', 'stable')), 'a-1');
  assert.equal(await labelOf(pod('opted', 'gone')), 'b-2');
  hold('shop', 'a-1', 2000);
  await becomes(pod('shop', 'a-1'), 'b-2');
  kubectl(['-n', 'opted', 'delete', 'configmap', 'fairway-hold']);
  await stopReplicas();
});

test('the tables also follow a folder', async () => {
  await startController('--config', folder);
  for (const revision of ['a-1', 'b-2']) {
    write('rollouts.yml', rollouts(revision));
    await becomes(pod('shop', 'gone'), revision);
  }
});

test('pods keep a label that a Service selects, or that the unknown selector of their owner may contain', async () => {
  const metadata = { name: 'front', namespace: 'shop' };
  const selector = { app: 'front', 'istio.io/rev': 'a-1' };
  const withLabels = (labels: object, ...ownerReferences: readonly object[]): PodSpec => ({
    namespace: 'shop',
    metadata: { generateName: 'x-', labels: { 'istio.io/rev': 'a-1', ...labels }, ownerReferences },
  });
  const canonical = 'service.istio.io/canonical-name';
  const spec = { clusterIP: 'None', selector: { ...selector, [canonical]: 'front', role: 'primary' } };
  apply({ apiVersion: 'v1', kind: 'Service', metadata, spec });
  await becomes(withLabels(selector), 'a-1');
  const owner = (apiVersion: string, kind: string) => ({ apiVersion, kind, name: 'x', uid: 'u', controller: true });
  const pods = [
    withLabels({ app: 'other' }),
    withLabels({ ...selector, [canonical]: 'other' }),
    withLabels({}, owner('apps.kruise.io/v1alpha1', 'CloneSet')),
    withLabels({}, owner('batch/v1', 'Job')),
    withLabels({ 'batch.kubernetes.io/controller-uid': 'u' }, owner('batch/v1', 'Job')),
  ];
  assert.deepEqual(await labelsOf(pods), ['b-2', 'b-2', 'a-1', 'a-1', 'b-2']);
});

/** The labels of pods with a-1 and without a label, in a namespace that is opted in. The namespace's labels are removed afterwards. */
async function labelsWithNamespaceLabel(label: string): Promise<readonly (string | undefined)[]> {
  kubectl(['label', 'namespace', 'opted', label]);
  try {
    await becomes(pod('opted', 'a-1'), label.endsWith('b-2') ? 'b-2' : 'a-1');
    assert.equal(await labelOf(pod('opted', unserved)), 'b-2', 'doctor needs this');
    return await labelsOf([pod('opted', 'a-1'), pod('opted')]);
  } finally {
    kubectl(['label', 'namespace', 'opted', label.replace(/=.*/, '-')]);
    await becomes(pod('opted', 'a-1'), 'b-2');
  }
}

async function checkNamespaceLabels(): Promise<void> {
  assert.deepEqual(await labelsWithNamespaceLabel('istio.io/rev=a-1'), ['a-1', 'b-2']);
  assert.deepEqual(await labelsWithNamespaceLabel('istio-injection=enabled'), ['a-1', 'b-2']);
  assert.deepEqual(await labelsWithNamespaceLabel('istio.io/rev=b-2'), ['b-2', 'b-2']);
  await checkMovedTag();
}

async function checkMovedTag(): Promise<void> {
  kubectl(['label', 'namespace', 'opted', 'istio.io/rev=stable']);
  try {
    await becomes(pod('opted', 'a-1'), 'a-1');
    apply(tagConfiguration('stable', 'b-2'));
    await becomes(pod('opted', 'a-1'), 'b-2');
  } finally {
    apply(tagConfiguration('stable'));
    kubectl(['label', 'namespace', 'opted', 'istio.io/rev-']);
    await becomes(pod('opted', 'a-1'), 'b-2');
  }
}

test('pods keep their label while their namespace requests another revision', checkNamespaceLabels);

const rows = {
  namespace: ['shop', 'excluded', 'opted', 'ahead', 'mist', 'twin', 'istio-system'],
  revision: [undefined, '', 'a-1', 'b-2', 'gone', 'lost', 'stable'],
  inject: [undefined, undefined, 'true', 'false'],
  annotations: [undefined, { 'sidecar.istio.io/inject': 'false' }, { 'sidecar.istio.io/inject': 'true' }, { a: 'b' }],
  hostNetwork: [undefined, undefined, true],
  dataplaneMode: [undefined, undefined, undefined, 'ambient'],
  os: [
    {},
    {},
    {},
    affinityFor('linux'),
    affinityFor('linux', 'windows'),
    affinityFor('windows'),
    { nodeSelector: { 'kubernetes.io/os': 'windows' } },
  ],
  env: [
    [],
    [
      { name: 'TWICE', value: '1' },
      { name: 'TWICE', value: '2' },
    ],
  ],
  owner: [undefined, undefined, 'picky', 'easy', 'picky-db', 'picky-set'],
} as const;

type PodChoices = { readonly [K in keyof typeof rows]: (typeof rows)[K][number] };

interface Owner {
  readonly labels: object;
  readonly reference: object;
}

/** Creates owners of pods. Those named "picky" select their pods by the revision label. */
function makeOwners(): Map<string, Owner> {
  const workload = (kind: string, name: string, labels: object): object => ({
    apiVersion: 'apps/v1',
    kind,
    metadata: { name, namespace: 'shop' },
    spec: {
      replicas: 0,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: 'app', image: 'example.test/app:1' }] } },
    },
  });
  const picky = (app: string) => ({ app, 'istio.io/rev': 'a-1' });
  apply(
    workload('Deployment', 'picky', picky('picky')),
    workload('Deployment', 'easy', { app: 'easy' }),
    workload('StatefulSet', 'picky-db', picky('db')),
    workload('ReplicaSet', 'picky-set', picky('set')),
  );
  return new Map([
    ['picky', ownerOf('ReplicaSet', '-l', 'app=picky')],
    ['easy', ownerOf('ReplicaSet', '-l', 'app=easy')],
    ['picky-db', ownerOf('StatefulSet', 'picky-db')],
    ['picky-set', ownerOf('ReplicaSet', 'picky-set')],
  ]);
}

interface Found {
  readonly metadata: { readonly name: string; readonly uid: string; readonly labels?: Record<string, string> };
  readonly items?: readonly Found[];
}

function ownerOf(kind: string, ...which: readonly string[]): Owner {
  const found = JSON.parse(kubectl(['-n', 'shop', 'get', kind, ...which, '-o', 'json'])) as Found;
  const { name, uid, labels = {} } = (found.items?.[0] ?? found).metadata;
  const hash = labels['pod-template-hash'];
  return {
    labels: hash === undefined ? {} : { 'pod-template-hash': hash },
    reference: { apiVersion: 'apps/v1', kind, name, uid, controller: true },
  };
}

function podOf(
  { namespace, revision, inject, annotations, hostNetwork, dataplaneMode, os, env, owner }: PodChoices,
  owners: Map<string, Owner>,
): PodSpec {
  const of = owner === undefined || namespace !== 'shop' ? undefined : owners.get(owner);
  const allLabels = {
    'istio.io/rev': revision,
    'sidecar.istio.io/inject': inject,
    'istio.io/dataplane-mode': dataplaneMode,
    ...of?.labels,
  };
  const labels = Object.fromEntries(Object.entries(allLabels).filter(([, value]) => value !== undefined));
  return {
    namespace,
    metadata: {
      generateName: 'x-',
      ...(Object.keys(labels).length === 0 ? {} : { labels }),
      ...(annotations === undefined ? {} : { annotations }),
      ...(of === undefined ? {} : { ownerReferences: [of.reference] }),
    },
    spec: {
      containers: [{ name: 'app', image: 'example.test/app:1', env }],
      ...(hostNetwork ? { hostNetwork } : {}),
      ...os,
    },
  };
}

const drawn = fc.record(
  Object.fromEntries(Object.entries(rows).map(([key, values]) => [key, fc.constantFrom<unknown>(...values)])),
) as fc.Arbitrary<PodChoices>;

async function labelsOf(pods: readonly PodSpec[]): Promise<readonly (string | undefined)[]> {
  const labels: (string | undefined)[] = [];
  for (const each of pods) labels.push(await labelOf(each));
  return labels;
}

test('every pod gets the same label as from the webhook with remutateAfter: 0', async () => {
  const owners = makeOwners();
  const pods = (await fc.sample(drawn, { numRuns: 300, seed: 7 })).map((each) => podOf(each, owners));
  await becomes(pod('shop', 'a-1'), 'b-2');
  await until('the entries of selecting owners', () => {
    const stored = kubectl(['get', tableResource.plural, '-o', 'json']);
    return ['shop/ReplicaSet/picky"', 'shop/StatefulSet/picky-db"', 'shop/ReplicaSet/picky-set"'].every((key) =>
      stored.includes(key),
    );
  });
  const byPolicy = await labelsOf(pods);
  await stopReplicas();
  kubectl(['delete', 'mutatingadmissionpolicybinding,mutatingadmissionpolicy', 'fairway-1-krispr']);
  await install('--config', folder);
  setEndpoints(await startReplica('--config', folder));
  await becomes(pod('shop', 'a-1'), 'b-2');
  const byWebhook = await labelsOf(pods);
  const differences = pods.flatMap((each, i) =>
    byPolicy[i] === byWebhook[i] ? [] : [{ pod: each, policy: byPolicy[i], webhook: byWebhook[i] }],
  );
  assert.deepEqual(differences, []);
  assert.ok(new Set(byPolicy).size > 4, 'too few different results');
  await checkNamespaceLabels();
  kubectl(['delete', 'mutatingwebhookconfiguration', 'fairway-1-krispr']);
  await stopReplicas();
});

test('with 20,000 namespaces there are several tables below 1 MiB, and the policy reads all of them', async () => {
  await install('--config', folder, '--mode', 'policy', '--only', 'webhooks');
  const name = (i: number): string =>
    `namespace-with-the-longest-name-that-there-can-be-anywhere-${String(i).padStart(5, '0')}`;
  const many = Object.fromEntries(Array.from({ length: 20_000 }, (_, i) => [name(i), 'b-2']));
  const revisions = { ...many, shop: 'b-2', opted: 'a-1', ahead: 'b-2', excluded: 'a-1' };
  const parts = shards({ revisions, unlabelled: {}, held: {}, tags: {}, selecting: {}, services: {}, kinds: {} });
  const holding = new Set(
    ['shop', 'opted', 'ahead', 'excluded'].map((each) => parts.findIndex((part) => each in part.revisions)),
  );
  assert.ok(parts.length > 1 && holding.size > 1);
  const path = `/apis/${tableResource.group}/${tableResource.version}/${tableResource.plural}`;
  for (const each of missingWrites(parts, [])) {
    assert.ok(each.kind === 'create');
    const answer = await connection.send({ method: 'POST', path, body: tableObject(each.name, each.spec) });
    assert.equal(answer.status, 201);
    assert.ok(JSON.stringify(answer.body).length < 2 ** 20);
  }
  for (const [namespace, revision] of Object.entries({ shop: 'b-2', opted: 'a-1', ahead: 'b-2', excluded: 'a-1' }))
    await becomes(pod(namespace, 'gone'), revision);
});

test('without tables pods keep their labels, and removing the manifests removes everything', async () => {
  kubectl(['delete', tableResource.plural, '--all']);
  await becomes(pod('shop', 'gone'), 'gone');
  for (const [mode, only] of [
    ['policy', 'webhooks'],
    ['policy', 'server'],
    ['webhook', 'server'],
  ] as const) {
    const printed = await fairway(
      'admission',
      'manifests',
      '--image',
      'x',
      '--config',
      folder,
      '--mode',
      mode,
      '--only',
      only,
    );
    kubectl(['delete', '--ignore-not-found', '--wait=false', '-f', '-'], printed.stdout);
  }
  await until('the removal', () => leftovers() === '').catch(() => assert.equal(leftovers(), ''));
});

/** All objects in the cluster with Fairway's label. */
function leftovers(): string {
  const kinds =
    'crd,clusterrole,clusterrolebinding,role,rolebinding,namespace,mutatingadmissionpolicy,mutatingadmissionpolicybinding,validatingadmissionpolicy,validatingadmissionpolicybinding,mutatingwebhookconfiguration';
  return kubectl(['get', kinds, '-A', '-l', 'app.kubernetes.io/part-of=fairway', '-o', 'name']);
}
