import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AdoptionFacts } from '../../core/admission/adoption/index.ts';
import type { Configuration } from '../../core/admission/injectors/index.ts';
import type { JsonObject } from '../../core/std/json.ts';
import { versionOfRevision } from '../../core/workload/index.ts';
import { injectorOf } from '../testing/mesh-objects.ts';
import { leanWorkload } from './lean-workload.ts';
import type { Named } from './list-objects.ts';
import { podFacts } from './pods.ts';
import { adoptionFacts, readAdoptions, templateUsers } from './read-adoptions.ts';
import { listServer } from './testing/list-server.ts';
import { workloadFacts } from './workloads.ts';

const owned = { ownerReferences: [{ kind: 'Prometheus', name: 'p', controller: true }] };
const rows: readonly (readonly [what: string, metadata: JsonObject, spec: JsonObject, counts: boolean])[] = [
  ['a workload without a label', {}, { template: {} }, true],
  ['a workload whose template is in another one', {}, { workloadRef: { kind: 'Deployment', name: 'web' } }, false],
  ["an operator's workload without a label", owned, { template: {} }, false],
  ["an operator's workload with a label", owned, { template: { metadata: { labels: { 'istio.io/rev': 'a' } } } }, true],
];
for (const [what, metadata, spec, counts] of rows)
  test(`adoption ${counts ? 'counts' : 'does not count'} ${what}`, () => {
    const object = { metadata: { name: 'web', namespace: 'shop', ...metadata }, spec };
    const workloads = [
      workloadFacts(leanWorkload(object, { group: 'argoproj.io', kind: 'Rollout' }, ['spec', 'template'])),
    ];
    const { templates } = adoptionFacts({ configurations: [], namespaces: [], workloads, rules: undefined }, false);
    assert.equal(templates.length, counts ? 1 : 0);
  });

test("the templates of an operator's pod are tried with its label and with the revision of rollouts.yml", () => {
  const templatePods = [{ workload: 'shop/Cluster/db', namespace: 'shop', labels: { 'istio.io/rev': 'old' } }];
  const facts = { templates: [], templatePods, injectors: [], rules: { revisionOf: () => 'new' } };
  const users = templateUsers([{ namespace: 'shop', now: ['old'] }], facts as unknown as AdoptionFacts);
  assert.deepEqual(
    users.map(({ to }) => to),
    ['old', 'new'],
  );
});

const withLabel = (revision: string) => ({ metadata: { labels: { 'istio.io/rev': revision } } });

/** The namespace has the label 1-26-0, and rollouts.yml gives it 1-27-0. */
async function adoptShop(template: JsonObject, lists = {}, isHeld = false, pods: readonly Named[] = []) {
  const tag = {
    ...injectorOf('prod'),
    metadata: { name: 'tag', labels: { 'istio.io/rev': '1-27-0', 'istio.io/tag': 'prod' } },
  };
  const configurations = [injectorOf('1-26-0'), injectorOf('1-27-0'), tag] as Configuration[];
  const object = { metadata: { name: 'web', namespace: 'shop' }, spec: { template } };
  const workloads = [workloadFacts(leanWorkload(object, { group: 'apps', kind: 'Deployment' }, ['spec', 'template']))];
  const namespaces = [{ name: 'shop', labels: { 'istio.io/rev': '1-26-0' } }];
  const rules = {
    revisionOf: () => '1-27-0',
    labelsUnlabelled: () => true,
    isRetired: () => false,
    versionOf: versionOfRevision,
    isHeld: () => isHeld,
  } as never;
  const nodes = [{ metadata: { name: 'n' }, status: { nodeInfo: { kubeletVersion: 'v1.35.0' } } }];
  const endpointslices = [{ endpoints: [{ addresses: ['10.0.0.1'], conditions: { ready: true } }] }];
  const lister = listServer({ ...lists, nodes, endpointslices, mutatingwebhookconfigurations: configurations });
  const send: typeof lister.send = async (request) =>
    request.method === 'POST' ? { status: 201, body: withLabel('1-27-0') } : await lister.send(request);
  const codes: string[] = [];
  const facts = adoptionFacts(
    { ...podFacts({ pods, replicaSets: [], kinds: [] }), configurations, namespaces, workloads, rules },
    true,
  );
  const [shop] = await readAdoptions({ send }, facts, (found) => codes.push(...found.map(({ code }) => code)));
  return { ...shop, codes };
}

test('adoption warns of init containers that get the other kind of sidecar', async () => {
  const { codes } = await adoptShop({ ...withLabel('1-27-0'), spec: { initContainers: [{ name: 'fetch' }] } });
  assert.deepEqual(codes, ['sidecar-kind']);
});

for (const [label, selected, expected, isHeld = false] of [
  ['prod', 'prod', ['remove']],
  ['prod', 'prod', ['configure', 'shop/NetworkPolicy/allow'], true],
  ['1-26-0', '1-26-0', ['configure', 'shop/NetworkPolicy/allow']],
  ['1-26-0', '1-27-0', ['remove']],
  ['1-27-0', '1-26-0', ['remove']],
] as const)
  test(`with ${isHeld ? 'held ' : ''}pods of ${label} and a NetworkPolicy for ${selected}, the step is ${expected[0]}`, async () => {
    const spec = { podSelector: { matchLabels: { 'istio.io/rev': selected } } };
    const networkpolicies = [{ metadata: { name: 'allow', namespace: 'shop' }, spec }];
    const { step, affected = [] } = await adoptShop(withLabel(label), { networkpolicies }, isHeld);
    assert.deepEqual([step, ...affected], expected);
  });

test('adoption waits for a policy that selects a label which only running pods have', async () => {
  const labels = { role: 'primary', 'istio.io/rev': '1-26-0' };
  const annotations = { 'sidecar.istio.io/status': '{"revision":"1-26-0"}' };
  const networkpolicies = [
    { metadata: { name: 'allow', namespace: 'shop' }, spec: { podSelector: { matchLabels: labels } } },
  ];
  const pods = [{ metadata: { name: 'db-0', namespace: 'shop', labels, annotations } }];
  assert.equal((await adoptShop(withLabel('1-26-0'), { networkpolicies }, false, pods)).step, 'configure');
});
