import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Prepared } from '../../apps/mover/prepare.ts';
import { recordKey } from '../../core/sidecar/handover/index.ts';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import { allowConfigLoss, refuseConfigLoss } from './config-loss.ts';

const upgrade = { from: '1-25-2', to: '1-26-0', code: 'config-loses-pods', isRescue: false, first: '', begun: '' };

for (const [what, change, expected] of [
  ['an upgrade that loses a policy', {}, 'refused'],
  ['an upgrade with another warning', { code: 'bridge-stays' }, 'moves'],
  ['a hold', { isRescue: true }, 'moves'],
  ['a lower version', { to: '1-24-0' }, 'moves'],
  ['an earlier build of the same version', { from: '1-26-0-2', to: '1-26-0-1' }, 'moves'],
  ['an earlier name in the alphabet', { from: '1-26-0-green', to: '1-26-0-blue' }, 'refused'],
  ['the return from that name', { from: '1-26-0-blue', to: '1-26-0-green', first: '1-26-0-green' }, 'moves'],
  ['names without versions', { from: 'stable', to: 'canary' }, 'refused'],
  ['the return to the first revision', { from: 'canary', to: 'stable', first: 'stable' }, 'moves'],
  ['an upgrade after a rollback', { first: '1-26-0' }, 'refused'],
  ['an unfinished move to the same revision', { first: '1-25-2', begun: '1-26-0' }, 'moves'],
  ['an unfinished move to another revision', { first: '1-25-2', begun: '1-25-3' }, 'refused'],
] as const)
  test(`${what}: ${expected}`, () => {
    const { from, to, code, isRescue, first, begun } = { ...upgrade, ...change };
    const unfinished = begun === '' ? {} : { revision: begun, call: 'c' };
    const record = JSON.stringify({ revision: from, image: 'a', from: { revision: first, image: 'b' }, ...unfinished });
    const { metadata, ...rest } = injectedPod(from);
    const pod = { ...rest, metadata: { ...metadata, annotations: first === '' ? {} : { [recordKey]: record } } };
    const move = { destination: { revision: to }, isRescue };
    const prepared = { kind: 'moves', from, move, warnings: [{ code }] } as unknown as Prepared;
    assert.equal(refuseConfigLoss({ pod, prepared }).kind, expected);
  });

test('--allow-config-loss lets a gateway lose hosts only on its way back', () => {
  const mayLoseHosts = (isRescue: boolean) => {
    const allowed = allowConfigLoss({ kind: 'moves', move: { isRescue } } as Prepared);
    return allowed.kind === 'moves' && allowed.move.mayLoseHosts === true;
  };
  assert.deepEqual([mayLoseHosts(true), mayLoseHosts(false)], [true, false]);
});
