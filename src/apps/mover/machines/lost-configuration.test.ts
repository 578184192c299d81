import assert from 'node:assert/strict';
import { test } from 'node:test';
import { selectingOf } from '../../../core/admission/injectors/index.ts';
import { defaultMover } from '../../../core/rollout/fleet/index.ts';
import { decideUpdates, tagKeys } from '../../../core/vm/updates/index.ts';
import { withLost } from './lost-configuration.ts';

const tags = { [tagKeys.group]: 'shop/vm', [tagKeys.cluster]: 'eu', [tagKeys.revision]: '1-2' };
const machine = { id: 'm', zone: 'a', address: 'ip', isHealthy: true, tags };
const entry = { metadata: { namespace: 'shop' }, spec: { address: 'ip', labels: { app: 'vm' } } };

for (const [what, app, target, expected] of [
  ['an upgrade waits for a policy of the old revision', 'vm', '1-3', 'shop/AuthorizationPolicy/deny'],
  ['an upgrade does not wait for the policy of another workload', 'web', '1-3', 'begin'],
  ['a rollback waits for no policy', 'vm', '1-1', 'begin'],
] as const)
  test(`machines: ${what}`, async () => {
    const policy = {
      apiVersion: 'security.istio.io/v1',
      kind: 'AuthorizationPolicy',
      metadata: { namespace: 'shop', name: 'deny', labels: { 'istio.io/rev': '1-2' } },
      spec: { selector: { matchLabels: { app } } },
    };
    const rules = { targetOf: () => target, slotOf: () => 0, mover: defaultMover };
    const machines = await withLost([machine], [entry], rules, async () => selectingOf(policy));
    const { changes, problems } = decideUpdates(machines, rules, 0);
    const begun = changes.flatMap(({ kind }) => (kind === 'begin' ? kind : []));
    assert.deepEqual([...begun, ...problems.map(({ path }) => path)], [expected]);
  });
