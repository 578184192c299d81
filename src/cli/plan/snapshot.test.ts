// Commands use the installed revisions and the virtual machines of a cluster.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { capture } from '../testing/capture.ts';
import { deployment, injectorOf, injectors, listText, namespace, pod } from '../testing/mesh-objects.ts';

const cwd = mkdtempSync(join(tmpdir(), 'fairway-snapshot-'));
after(() => rmSync(cwd, { recursive: true }));
writeFileSync(join(cwd, 'old.yml'), 'production: {1-25-2: 100}\n');
writeFileSync(join(cwd, 'rollouts.yml'), 'production: {1-26-0: 100}\n');
writeFileSync(join(cwd, 'fairway.yml'), 'mover: {machines: {spread: 50d}}\n');

const run = (line: string, stdin = '') => capture(line.split(' '), { cwd, stdin });
const plan = 'plan --from old.yml --now 2027-01-01T00:00:00Z';
const snapshotOf = async (...objects: readonly object[]) =>
  (await run('snapshot --manifests -', listText(...injectors, ...objects))).stdout;

function entry(name: string, istiod?: string, spec: object = {}): object {
  const annotations = istiod && {
    'istio.io/autoRegistrationGroup': 'db',
    'istio.io/workloadController': `${istiod}-7d4b9c6f5-x2x9z`,
  };
  return {
    apiVersion: 'networking.istio.io/v1',
    kind: 'WorkloadEntry',
    metadata: { namespace: 'shop', name, annotations },
    spec,
  };
}
const machines = [entry('a', 'istiod-1-25-2'), entry('b', 'istiod-1-25-2')];
const unknown = entry('c', undefined, { serviceAccount: 'db' });
const fleetOf = (text: string): string => {
  const { version, ...cluster } = JSON.parse(text) as { version: number };
  return JSON.stringify({ version, clusters: { eu: cluster, us: cluster } });
};

test('plan warns of a revision that a cluster does not have', async () => {
  const one = await snapshotOf(namespace('shop'));
  for (const snapshot of [one, fleetOf(one)]) {
    assert.match((await run(`${plan} --snapshot -`, snapshot)).stderr, /1-26-0.*\[revision-unserved\]/);
    assert.equal((await run(`${plan} --to old.yml --strict --snapshot -`, snapshot)).code, 0);
  }
});

test('plan also warns of a missing revision if all its namespaces have a label', async () => {
  const snapshot = await snapshotOf(namespace('shop', { 'istio.io/rev': '1-25-2' }));
  const { stderr } = await run(`${plan} --snapshot -`, snapshot);
  assert.match(stderr, /1-26-0.*do not change their labels yet: shop \[revision-unserved\]/);
});

test("plan warns of namespaces that the new revision's injector does not select", async () => {
  const limited = JSON.stringify(injectorOf('1-26-0')).replace(
    '{"key":"istio-injection"',
    '{"key":"canary","operator":"Exists"},$&',
  );
  const snapshot = await snapshotOf(JSON.parse(limited), namespace('shop'), namespace('lab', { canary: 'yes' }));
  const { stderr } = await run(`${plan} --snapshot -`, snapshot);
  assert.match(stderr, /1-26-0.*does not select.*: shop \[revision-unserved\]/);
});

test('plan warns of a cluster without any injector, unless the snapshot does not list revisions', async () => {
  const stderrWith = async (more: object) =>
    (await run(`${plan} --snapshot -`, JSON.stringify({ version: 1, namespaces: [{ name: 'shop' }], ...more }))).stderr;
  assert.match(await stderrWith({ revisions: {} }), /revision-unserved/);
  assert.doesNotMatch(await stderrWith({}), /revision-unserved/);
});

test('plan covers a cluster of fairway.yml that the snapshot lacks', async () => {
  for (const [folder, revision] of [
    ['before', '1-25-2'],
    ['after', '1-26-0'],
  ] as const) {
    mkdirSync(join(cwd, folder));
    writeFileSync(join(cwd, folder, 'fairway.yml'), 'clusters: {eu: {}, us: {}, asia: {rollouts: asia.yml}}');
    writeFileSync(join(cwd, folder, 'rollouts.yml'), 'production: {1-25-2: 100}');
    writeFileSync(join(cwd, folder, 'asia.yml'), `production: {${revision}: 100}`);
  }
  const snapshot = fleetOf(await snapshotOf(namespace('shop')));
  const { code, stdout, stderr } = await run(
    'plan --from before/rollouts.yml --to after/rollouts.yml --snapshot -',
    snapshot,
  );
  assert.match(stdout, /^Shares move in 1 of 3 clusters\..*\nasia .* 1-25-2 → 1-26-0\n/s);
  assert.match(stderr, /asia: the snapshot lacks this cluster/);
  assert.equal(code, 1);
  const unnamed = await run(
    'plan --from before/rollouts.yml --to after/rollouts.yml --snapshot -',
    await snapshotOf(namespace('shop')),
  );
  assert.match(unnamed.stderr, /one cluster without a name.*\[cluster-missing\]/);
});

for (const [labels, scale, date] of [
  [{}, '2 workloads, 2 pods', /02-20T00:00:00Z at the latest, 50 days: 14d .*50d until all VMs/],
  [{ 'istio.io/rev': '1-25-2' }, '1 workload, 0 pods', /50 days: 50d until all VMs/],
  [{ 'istio-injection': 'disabled' }, '1 workload, 0 pods', /50 days: 50d until all VMs/],
] as const)
  test(`plan counts the VMs of a namespace with the labels ${JSON.stringify(labels)}`, async () => {
    const objects = [namespace('shop', labels), deployment('shop/web'), ...machines];
    const snapshot = await snapshotOf(...objects);
    const { stdout } = await run(`${plan} --snapshot -`, snapshot);
    assert.ok(stdout.startsWith(`1 of 1 namespace move (${scale}, 2 VMs)`), stdout);
    assert.match(stdout, date);
    assert.match(stdout, /shop .* \d \+ 2 VMs /);
    assert.equal((await run(`${plan} --manifests -`, listText(...objects))).stdout, stdout);
    assert.match((await run(`${plan} --snapshot -`, fleetOf(snapshot))).stdout, /pods, 4 VMs\)/);
  });

test('init gives a revision to a namespace that has only VMs', async () => {
  for (const entries of [machines, [unknown]]) {
    await run('init --snapshot - --folder first --force', await snapshotOf(namespace('shop'), ...entries));
    assert.match((await run('resolve shop --config first')).stdout, /shop +1-25-2/);
  }
});

const newer = JSON.parse(JSON.stringify(injectors).replaceAll('1-25-2', '1-26-0')) as readonly object[];
for (const [what, object, expected] of [
  ['is connected to the revision', entry('a', 'istiod-1-25-2'), /shop\/WorkloadGroup\/db +1 VM /],
  ['is connected to another revision', entry('a', 'istiod-1-26-0'), /can be removed/],
  ['is connected to an unknown istiod', entry('a', 'istiod-x'), /1 VM with an unknown revision/],
  ['names no istiod', unknown, /shop\/WorkloadEntry\/c +1 VM with an unknown revision/],
  ['has no proxy', entry('a'), /can be removed/],
] as const)
  test(`revision check: a VM ${what}`, async () => {
    const others = [...injectors.slice(0, 1), ...newer, namespace('shop'), pod('shop/a', 'Job/a', '1-26-0')];
    assert.match((await run('revision check 1-25-2 --manifests -', listText(...others, object))).stdout, expected);
  });

for (const labels of [{ 'istio.io/rev': '1-25-2' }, { 'istio-injection': 'enabled' }])
  test(`plan begins with the namespaces whose label ${JSON.stringify(labels)} must change`, async () => {
    const snapshot = await snapshotOf(namespace('shop', labels), deployment('shop/web'));
    const line = `${plan} --snapshot -`;
    assert.match((await run(line, snapshot)).stdout, /^1 namespace moves only after you change its label/);
    assert.match((await run(line, fleetOf(snapshot))).stdout, /^2 namespaces move only after .*after a new label: 1/s);
    assert.match((await run(`${line} --to old.yml`, snapshot)).stdout, /^Nothing moves/);
    const mixed = await snapshotOf(namespace('shop', labels), deployment('shop/web'), namespace('cart'));
    assert.match((await run(line, mixed)).stdout, /^1 of 2 namespaces move.*\n1 more namespace moves only after/s);
    assert.match((await run(`${line} -o markdown`, mixed)).stdout, /revision\\?\. 1 more namespace/);
    assert.match((await run(line, fleetOf(mixed))).stdout, /^2 of 4 namespaces move.*\n2 more namespaces move only/s);
  });

for (const [labels, step, isInSnapshot] of [
  [{}, 'label', true],
  [{ 'istio.io/rev': '1-20-0' }, 'serve', true],
  [{ 'istio.io/rev': '1-25-2' }, 'cover', false],
] as const)
  test(`plan ${isInSnapshot ? 'prints' : 'does not guess'} the step "${step}" of adopt`, async () => {
    const objects = [namespace('shop', { 'istio.io/rev': '1-25-2' }), deployment('shop/web', labels)];
    const { stdout } = await run('adopt --manifests - -o json', listText(...injectors, ...objects));
    const [adoption] = JSON.parse(stdout) as readonly { step: string; next: string }[];
    const { stderr } = await run(`${plan} --snapshot -`, await snapshotOf(...objects));
    assert.equal(adoption?.step, step);
    assert.equal(/hint: in shop, (.*)\. Then /.exec(stderr)?.[1], isInSnapshot ? adoption?.next : undefined);
  });

test('manifests do not replace what a snapshot knows of a workload', async () => {
  const web = { namespace: 'shop', kind: 'Deployment', name: 'web', replicas: 4, revision: '1-25-2' };
  const workloads = [{ ...web, lostWith: { '1-26-0': ['shop/Service/web'] } }];
  writeFileSync(join(cwd, 'web.json'), JSON.stringify({ version: 1, workloads }));
  const manifests = listText(deployment('shop/web'), deployment('shop/cart'));
  const { stdout, stderr } = await run(`${plan} --snapshot web.json --manifests -`, manifests);
  assert.match(stderr, /selector-loses-pods/);
  assert.match(stdout, /2 workloads.* 6 pods/);
  writeFileSync(join(cwd, 'two.json'), JSON.stringify({ version: 1, clusters: { eu: { workloads }, us: {} } }));
  const more = listText(deployment('shop/web'), deployment('shop/cart'), deployment('new/app'));
  const planOf = async (name: string) =>
    (await run(`${plan} --snapshot two.json --cluster ${name} --manifests -`, more)).stdout;
  assert.match(await planOf('eu'), /3 workloads.* 8 pods/);
  assert.match(await planOf('us'), /1 workload.* 2 pods/);
});

test('the name of a cluster cannot add HTML to the comment', async () => {
  const snapshot = JSON.stringify({ version: 1, clusters: { '<h1>@a': {}, eu: {} } });
  const { stdout } = await run(`${plan} --snapshot - -o markdown`, snapshot);
  assert.match(stdout, /<summary><code>&#60;h1&#62;&#64;a<\/code>, <code>eu</);
});

for (const [what, objects] of [
  ['a template without the label', [deployment('shop/web'), pod('shop/web-0', 'Deployment/web', '1-25-2')]],
  [
    'a template with the other label',
    [deployment('shop/web', { 'istio.io/rev': '1-26-0' }), pod('shop/web-0', 'Deployment/web', '1-25-2')],
  ],
  ['an operator', [pod('shop/web-0', 'Kafka/web', '1-25-2')]],
] as const)
  test(`a Service loses pods that have their label from Krispr: ${what}`, async () => {
    const service = {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { namespace: 'shop', name: 'web' },
      spec: { selector: { 'istio.io/rev': '1-25-2' } },
    };
    const injector = JSON.parse(JSON.stringify(injectors[0]).replaceAll('1-25-2', '1-26-0')) as object;
    const snapshot = await snapshotOf(injector, namespace('shop'), service, ...objects);
    assert.match((await run(`${plan} --snapshot -`, snapshot)).stderr, /shop\/Service\/web .*selector-loses-pods/);
  });

test('objects of a cluster without their namespaces are a warning', async () => {
  const stderrOf = async (...objects: readonly object[]) =>
    (await run(`${plan} --manifests -`, listText(...objects))).stderr;
  const running = pod('shop/db-0', 'StatefulSet/db', '1-25-2');
  assert.match(await stderrOf(running), /namespaces-missing/);
  assert.deepEqual([await stderrOf(running, namespace('shop')), await stderrOf(deployment('shop/web'))], ['', '']);
});

const inShop = (apiVersion: string, kind: string, rest: object, metadata: object = {}): object => ({
  apiVersion,
  kind,
  metadata: { namespace: 'shop', name: 'web', ...metadata },
  ...rest,
});
const service = inShop('v1', 'Service', { spec: { selector: { app: 'web', 'istio.io/rev': '1-25-2' } } });
const ofRollout = {
  ownerReferences: [{ apiVersion: 'argoproj.io/v1alpha1', kind: 'Rollout', name: 'web', controller: true }],
};
const withLabels = (object: object, labels: object): object => ({
  ...object,
  metadata: { ...(object as { metadata: object }).metadata, labels },
});
const newInjector = injectorOf('1-26-0');
const onlyOldIstiod = inShop('networking.k8s.io/v1', 'NetworkPolicy', {
  spec: {
    podSelector: {},
    egress: [{ to: [{ podSelector: { matchLabels: { app: 'istiod', 'istio.io/rev': '1-25-2' } } }] }],
  },
});
for (const [what, objects, lost] of [
  [
    'a workload without label and pods',
    [
      inShop('apps/v1', 'Deployment', { spec: { replicas: 0, template: { metadata: { labels: { app: 'web' } } } } }),
      service,
    ],
    'shop/Service/web',
  ],
  [
    'a ReplicaSet whose owner is not listed',
    [
      inShop('apps/v1', 'ReplicaSet', {}, ofRollout),
      withLabels(pod('shop/web-1', 'ReplicaSet/web', '1-25-2'), { app: 'web', 'istio.io/rev': '1-25-2' }),
      service,
    ],
    'shop/Service/web',
  ],
  [
    'pods with a revision tag',
    [withLabels(pod('shop/web-1', 'Cluster/web', '1-25-2'), { 'istio.io/rev': 'stable' }), onlyOldIstiod],
    'shop/NetworkPolicy/web',
  ],
] as const)
  test(`a snapshot has the objects that lose ${what}`, async () => {
    const { workloads } = JSON.parse(await snapshotOf(namespace('shop'), newInjector, ...objects)) as {
      workloads: { lostWith?: Record<string, string[]> }[];
    };
    assert.deepEqual(workloads[0]?.lostWith?.['1-26-0'], [lost]);
  });

const meshOf = (revision: string, mesh: string): object => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { namespace: 'istio-system', name: `istio-${revision}`, labels: { 'istio.io/rev': revision } },
  data: { mesh },
});
const limit = 'discoverySelectors: [{matchLabels: {discover: "yes"}}]';
for (const [what, old, next, labels, isLost] of [
  ['only the new revision ignores', '{}', limit, {}, true],
  ['the new revision discovers', '{}', limit, { discover: 'yes' }, false],
  [
    'the new revision discovers by its next label',
    '{}',
    'discoverySelectors: [{matchLabels: {istio.io/rev: 1-26-0}}]',
    { 'istio.io/rev': '1-25-2' },
    false,
  ],
  ['both revisions ignore', limit, limit, {}, false],
  ['only the old revision ignores', limit, '{}', {}, false],
] as const)
  test(`plan ${isLost ? 'warns' : 'does not warn'} of a namespace that ${what}`, async () => {
    const meshes = [meshOf('1-25-2', old), meshOf('1-26-0', next), newInjector];
    const web = deployment('shop/web', { 'istio.io/rev': '1-25-2' });
    const { stderr } = await run(`${plan} --snapshot -`, await snapshotOf(namespace('shop', labels), web, ...meshes));
    assert.equal(/discoverySelectors\/istio-1-26-0: .* do not select shop, .*-loses-pods/.test(stderr), isLost, stderr);
    assert.equal(stderr.includes('-pods]'), isLost);
  });

test("an owner's Deployment with the label of a Gateway is one workload", async () => {
  const labels = { 'istio.io/rev': '1-25-2', 'gateway.networking.k8s.io/gateway-name': 'public' };
  const objects = [deployment('shop/web', labels), withLabels(pod('shop/web-1', 'Deployment/web', '1-25-2'), labels)];
  const { workloads } = JSON.parse(await snapshotOf(namespace('shop'), ...objects)) as {
    workloads: { kind: string }[];
  };
  assert.deepEqual(
    workloads.map(({ kind }) => kind),
    ['Deployment'],
  );
});

for (const [of, image, isLost] of [
  ['istio-system', 'pilot:1.26.0', true],
  ['istio-system', 'pilot:1.25.3', false],
  ['mallory', 'pilot:1.26.0', false],
] as const)
  test(`a patch for 1.25 ${isLost ? 'loses' : 'keeps'} the pods of canary, with ${image} in ${of}`, async () => {
    const canary = injectorOf('canary');
    const template = { spec: { containers: [{ name: 'discovery', image }] } };
    const labels = { app: 'istiod', 'istio.io/rev': 'canary' };
    const istiod = inShop('apps/v1', 'Deployment', { spec: { template } }, { namespace: of, name: 'istiod', labels });
    const spec = { configPatches: [{ match: { proxy: { proxyVersion: '^1\\.25.*' } } }] };
    const filter = inShop('networking.istio.io/v1alpha3', 'EnvoyFilter', { spec });
    const web = deployment('shop/web', { 'istio.io/rev': '1-25-2' });
    assert.equal(
      (await snapshotOf(namespace('shop'), canary, istiod, filter, web)).includes('shop/EnvoyFilter/web'),
      isLost,
    );
  });

test('plan warns of a gateway of istioctl in istio-system, but not of ztunnel', async () => {
  const stderrWith = async (name: string) => {
    const workloads = [
      { namespace: 'istio-system', kind: 'DaemonSet', name, outsideMesh: true, templateProxy: '1-25-2' },
    ];
    return (await run(`${plan} --snapshot -`, JSON.stringify({ version: 1, workloads }))).stderr;
  };
  assert.match(await stderrWith('istio-ingressgateway'), /gateway-unassigned/);
  assert.doesNotMatch(await stderrWith('ztunnel'), /gateway-unassigned/);
});

test('plan requests no other label of a namespace whose tag is that of rollouts.yml', async () => {
  writeFileSync(join(cwd, 'tag.yml'), 'production: {default: 100}\n');
  const snapshot = await snapshotOf(namespace('shop', { 'istio-injection': 'enabled' }), deployment('shop/web'));
  assert.match((await run('plan --from tag.yml --to tag.yml --snapshot -', snapshot)).stdout, /^Nothing moves/);
});

test("a workload of an operator does not move by itself, because Krispr does not know the age of the operator's object", async () => {
  const web = deployment('shop/web', { 'istio.io/rev': '1-25-2' }) as { readonly metadata: object };
  const ownerReferences = [{ apiVersion: 'example.test/v1', kind: 'Shop', name: 'a', uid: 'a', controller: true }];
  const planOf = async (object: object) => (await run(`${plan} --snapshot -`, await snapshotOf(object))).stdout;
  assert.match(
    await planOf({ ...web, metadata: { ...web.metadata, ownerReferences } }),
    /Deployment\/web +2 +unwatched-owner/,
  );
  assert.doesNotMatch(await planOf(web), /unwatched-owner/);
});

test('plan and status warn if the tag default hides the revision to which rollouts.yml goes back', async () => {
  const folder = mkdtempSync(join(cwd, 'default-'));
  const stdin = listText(...injectors, namespace('shop'), pod('shop/a', 'StatefulSet/a', '1-25-2'));
  const warnings = async (revision: string, own: object): Promise<readonly boolean[]> => {
    writeFileSync(join(folder, 'rollouts.yml'), `production: {${revision}: 100}`);
    const revisions = { default: own, '1-25-2': { discoveryAddress: 'istiod-1-25-2:15012' } };
    writeFileSync(join(folder, 'fairway.yml'), JSON.stringify({ revisions }));
    const snapshot = await capture(['snapshot', '--manifests', '-'], { cwd: folder, stdin });
    const results = [
      await capture('plan --from rollouts.yml --snapshot -'.split(' '), { cwd: folder, stdin: snapshot.stdout }),
      await capture('status --manifests - --edited 2026-01-01T00:00:00Z'.split(' '), { cwd: folder, stdin }),
    ];
    return results.map(({ stderr }) => stderr.includes('[revision-hidden]'));
  };
  assert.deepEqual(await warnings('default', { discoveryAddress: 'istiod:15012' }), [true, true]);
  assert.deepEqual(await warnings('default', { proxyImage: 'proxyv2:1.24.5' }), [true, true]);
  assert.deepEqual(await warnings('default', { discoveryAddress: 'istiod-1-25-2:15012' }), [false, false]);
  assert.deepEqual(await warnings('1-25-2', { discoveryAddress: 'istiod:15012' }), [false, false]);
});

test('a namespace keeps its sidecars if its label is a tag with the name of a retired revision', async () => {
  const folder = mkdtempSync(join(cwd, 'retired-'));
  writeFileSync(join(folder, 'rollouts.yml'), 'production: {1-25-2: 100}');
  writeFileSync(join(folder, 'fairway.yml'), 'revisions: {default: {retired: true}, 1-25-2: {}}');
  const stdin = await snapshotOf(namespace('shop', { 'istio.io/rev': 'default' }), deployment('shop/web'));
  const { stderr } = await capture('plan --from rollouts.yml --snapshot -'.split(' '), { cwd: folder, stdin });
  assert.match(stderr, /istio.io\/rev=default overrides the labels/);
});

test('plan names the settings in which the next revision differs, and --strict accepts them', async () => {
  const meshes = Object.entries({ '1-25-2': 'trustDomain: secret', '1-26-0': '{}' }).map(([revision, mesh]) => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { namespace: 'istio-system', name: `istio-${revision}`, labels: { 'istio.io/rev': revision } },
    data: { mesh },
  }));
  const one = await snapshotOf(injectorOf('1-26-0'), namespace('shop'), ...meshes);
  assert.doesNotMatch(one, /secret/);
  for (const snapshot of [one, fleetOf(one)])
    for (const format of ['table', 'markdown']) {
      const { stdout, code } = await run(`${plan} --strict --snapshot - -o ${format}`, snapshot);
      assert.deepEqual([/1-26-0 has other settings than 1-25-2.*trustDomain/s.test(stdout), code], [true, 1]);
    }
  assert.doesNotMatch((await run(`${plan} --to old.yml --snapshot -`, one)).stdout, /other settings/);
});

test('status warns of VMs that have the new revision and are not healthy', async () => {
  const withHealth = (name: string, status: string) => ({
    ...entry(name, 'istiod-1-26-0'),
    status: { conditions: [{ type: 'Healthy', status }] },
  });
  const warningsOf = async (...entries: readonly object[]) =>
    (
      await run(
        'status --manifests -',
        listText(...injectors, ...newer, namespace('shop'), pod('shop/a', 'Job/a', '1-26-0'), ...entries),
      )
    ).stderr;
  assert.match(
    await warningsOf(withHealth('a', 'True'), withHealth('b', 'False')),
    /not healthy: shop\/WorkloadGroup\/db \(1 of 2 with 1-26-0\) \[machines-unhealthy\]/,
  );
  assert.doesNotMatch(await warningsOf(withHealth('a', 'True')), /machines-unhealthy/);
  assert.match((await run(`${plan} --snapshot -`, await snapshotOf(withHealth('b', 'False')))).stdout, /1 VM/);
});
