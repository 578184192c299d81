import assert from 'node:assert/strict';
import { test } from 'node:test';
import { selectingOf } from '../../../core/admission/injectors/index.ts';
import { defaultMover } from '../../../core/rollout/fleet/index.ts';
import { decideUpdates, tagKeys, type WorkloadEntry } from '../../../core/vm/updates/index.ts';
import type { Selecting } from '../../../core/workload/index.ts';
import { readConfigurations, withLost } from './lost-configuration.ts';

const tags = { [tagKeys.group]: 'shop/vm', [tagKeys.cluster]: 'eu', [tagKeys.revision]: '1-2' };
const machine = { id: 'm', zone: 'a', address: 'ip', isHealthy: true, tags };
const entry = { metadata: { namespace: 'shop' }, spec: { address: 'ip', labels: { app: 'vm' } } };
const otherSelectors: Readonly<Record<string, object>> = {
  pod: { 'statefulset.kubernetes.io/pod-name': 'db-0' },
  canonical: { 'service.istio.io/canonical-name': 'vm' },
};
const nothing = { readMeshes: async () => [], readGroups: async () => new Map() };

for (const [what, app, target, expected] of [
  ['an upgrade waits for a policy of the old revision', 'vm', '1-3', 'shop/AuthorizationPolicy/deny'],
  ['an upgrade does not wait for the policy of another workload', 'web', '1-3', 'begin'],
  ['an upgrade does not wait for the policy of a pod', 'pod', '1-3', 'begin'],
  [
    'an upgrade waits for a policy for a label that the entry lacks',
    'canonical',
    '1-3',
    'shop/AuthorizationPolicy/deny',
  ],
  ['a rollback only names the policy', 'vm', '1-1', 'begin shop/AuthorizationPolicy/deny'],
  ['an upgrade waits if the configuration cannot be read', 'unread', '1-3', 'shop'],
  ['a rollback does not wait if the configuration cannot be read', 'unread', '1-1', 'begin shop'],
  ['an upgrade without the tag waits too', 'vm', '1-3', 'shop/AuthorizationPolicy/deny'],
  ['a pause does not hide the policy', 'vm', '1-3', 'shop/AuthorizationPolicy/deny'],
] as const)
  test(`machines: ${what}`, async () => {
    const policy = {
      apiVersion: 'security.istio.io/v1',
      kind: 'AuthorizationPolicy',
      metadata: { namespace: 'shop', name: 'deny', labels: { 'istio.io/rev': '1-2' } },
      spec: { selector: { matchLabels: otherSelectors[app] ?? { app } } },
    };
    const rules = { targetOf: () => target, slotOf: () => 0, mover: defaultMover };
    const readConfiguration = () =>
      app === 'unread' ? Promise.reject(new Error('forbidden')) : Promise.resolve(selectingOf(policy));
    const own = what.includes('without the tag')
      ? { ...machine, tags: { ...tags, [tagKeys.revision]: '' }, report: { serving: '1-2', isIdle: true } }
      : machine;
    const machines = withLost(
      [own],
      [entry],
      rules,
      await readConfigurations([own], rules, { readConfiguration, ...nothing }),
    );
    const { changes, problems } = decideUpdates(machines, { ...rules, isPaused: what.includes('pause') }, 0);
    const begun = changes.flatMap(({ kind }) => (kind === 'begin' ? kind : []));
    assert.equal([...begun, ...problems.map(({ path }) => path)].join(' '), expected);
  });

for (const [what, matchLabels, labels, waits] of [
  ['selects its group', { app: 'vm' }, { app: 'vm' }, true],
  ['selects a canonical name', { 'service.istio.io/canonical-name': 'vm' }, { app: 'vm' }, true],
  ['selects another workload', { app: 'web' }, { app: 'vm' }, false],
  ['may select it, as it has no group', { app: 'web' }, undefined, true],
] as const)
  test(`a machine without an entry ${waits ? 'waits' : 'does not wait'} for a policy that ${what}`, async () => {
    const lost = await lostPaths([], policyOf('deny', '1-2', matchLabels), new Map(labels && [['vm', labels]]));
    assert.equal(lost.length, Number(waits));
  });

const canonical = (name: string) => ({ 'service.istio.io/canonical-name': name });
const exporter = { ...entry, spec: { address: 'ip', labels: { app: 'exporter' } } };

for (const [what, entries, lost, copy, waits] of [
  ['the copy is for another canonical name', [entry], { app: 'vm' }, canonical('web'), true],
  ['the copy is for another workload, and no labels are known', [], { app: 'vm' }, { app: 'web' }, true],
  ['the policy selects its second entry', [exporter, entry], { app: 'vm' }, { app: 'web' }, true],
  ['the copy has the same canonical name', [entry], canonical('vm'), canonical('vm'), false],
  ['the copy selects it by a known label', [entry], canonical('vm'), { app: 'vm' }, false],
] as const)
  test(`a machine ${waits ? 'waits' : 'does not wait'} if ${what}`, async () => {
    const objects = [...policyOf('deny', '1-2', lost), ...policyOf('other', '1-3', copy)];
    assert.equal((await lostPaths(entries, objects)).length, Number(waits));
  });

test('one new policy does not replace two old ones', async () => {
  const objects = [
    policyOf('deny-a', '1-2', { app: 'vm' }),
    policyOf('deny-b', '1-2', canonical('vm')),
    policyOf('deny-b-2', '1-3', { app: 'vm' }),
  ];
  assert.deepEqual(await lostPaths([entry], objects.flat()), ['shop/AuthorizationPolicy/deny-a']);
});

const inEurope = { 'topology.istio.io/cluster': 'eu' };

for (const [what, names, others] of [
  ['whose name differs only in numbers', ['deny-1', 'deny-2', 'deny-3'], []],
  ["beside another workload's policy", ['a', 'b', 'c'], policyOf('d', '1-3', canonical('other'))],
] as const)
  test(`one new policy ${what} does not replace two old ones with different conditions`, async () => {
    const [first, second, copy] = names;
    const old = [policyOf(first, '1-2', canonical('vm')), policyOf(second, '1-2', inEurope)];
    const objects = [...old.flat(), ...policyOf(copy, '1-3', { app: 'vm' }), ...others];
    assert.equal((await lostPaths([], objects)).length, 2);
  });

test('the losses of all entries of a machine are reported', async () => {
  const objects = [...policyOf('a', '1-2', { app: 'exporter' }), ...policyOf('b', '1-2', { app: 'vm' })];
  assert.equal((await lostPaths([exporter, entry], objects)).length, 2);
});

function policyOf(name: string, revision: string, matchLabels: object): readonly Selecting[] {
  const metadata = { namespace: 'shop', name, labels: { 'istio.io/rev': revision } };
  const spec = { selector: { matchLabels } };
  const policy = { apiVersion: 'security.istio.io/v1', kind: 'AuthorizationPolicy', metadata, spec };
  return selectingOf(policy);
}

/** What the machine loses in an upgrade from 1-2 to 1-3. */
async function lostPaths(entries: readonly WorkloadEntry[], objects: readonly Selecting[], groups = new Map()) {
  const rules = { targetOf: () => '1-3', slotOf: () => 0, mover: defaultMover };
  const sources = { ...nothing, readConfiguration: async () => objects, readGroups: async () => groups };
  const [found] = withLost([machine], entries, rules, await readConfigurations([machine], rules, sources));
  return found?.lost?.map(({ path }) => path) ?? [];
}

for (const [name, paths] of [
  ['vm', ['shop/WorkloadGroup/vm']],
  ['other', []],
] as const)
  test(`machines of shop/vm and a WorkloadGroup ${name} with the label of their old revision`, async () => {
    const metadata = { namespace: 'shop', name, labels: { 'istio.io/rev': '1-2' } };
    const group = selectingOf({ apiVersion: 'networking.istio.io/v1', kind: 'WorkloadGroup', metadata });
    const rules = { targetOf: () => '1-3', slotOf: () => 0, mover: defaultMover };
    const read = await readConfigurations([machine], rules, {
      readConfiguration: async () => group,
      ...nothing,
    });
    const [found] = withLost([machine], [entry], rules, read);
    assert.deepEqual(
      found?.lost?.map(({ path }) => path),
      paths,
    );
  });

for (const [target, expected] of [
  ['1-3', []],
  ['1-1', ['begin']],
] as const)
  test(`machines: another trust domain of ${target} is reported, and stops only an upgrade`, async () => {
    const readMeshes = async () =>
      ['1-2', target].map((each) => ({
        metadata: { namespace: 'istio-system', name: `istio-${each}`, labels: { 'istio.io/rev': each } },
        data: { mesh: `trustDomain: d${each}` },
      }));
    const rules = { targetOf: () => target, slotOf: () => 0, mover: defaultMover };
    const read = await readConfigurations([machine], rules, {
      ...nothing,
      readConfiguration: async () => [],
      readMeshes,
    });
    const { changes, problems } = decideUpdates(withLost([machine], [entry], rules, read), rules, 0);
    const begun = changes.flatMap(({ kind }) => (kind === 'begin' ? kind : []));
    assert.deepEqual([begun, problems.map(({ code }) => code)], [expected, ['revision-differs']]);
  });

test('two machines share one list of at most 20 lost objects', async () => {
  const objects = Array.from({ length: 50 }, (_, i) => ({
    apiVersion: 'networking.istio.io/v1',
    kind: 'DestinationRule',
    metadata: { namespace: 'tenant', name: `d${i}`, labels: { 'istio.io/rev': '1-2' } },
    spec: { host: `h${i}.test` },
  })).flatMap((each) => selectingOf(each));
  const all = [machine, { ...machine, id: 'n', address: 'other', tags: { ...tags, [tagKeys.group]: 'shop/db' } }];
  const rules = { targetOf: () => '1-1', slotOf: () => 0, mover: defaultMover };
  const sources = { readConfiguration: async () => objects, ...nothing };
  const entries = [entry, { ...entry, spec: { address: 'other' } }];
  const [first, second] = withLost(all, entries, rules, await readConfigurations(all, rules, sources));
  assert.equal(first?.lost?.length, 20);
  assert.equal(first.lost, second?.lost);
});
