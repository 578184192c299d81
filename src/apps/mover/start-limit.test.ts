import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Pod, recordKey, type Step } from '../../core/sidecar/handover/index.ts';
import { StartLimit } from './start-limit.ts';

test('two proxies of a node start at the same time, and the next one when one of them is ready', () => {
  const limit = new StartLimit();
  const waits = (
    name: string,
    nodeName: string,
    kind: 'start-bridge' | 'restart' | 'drain' = 'start-bridge',
  ): boolean => {
    const step: Step = kind === 'drain' ? { kind, proxy: 'istio-proxy' } : { kind };
    return (
      limit.begin(step, { metadata: { name }, spec: { containers: [], nodeName } }, { namespace: 'shop', nowMs: 0 }) !==
      undefined
    );
  };
  assert.deepEqual([waits('a', 'one'), waits('b', 'one', 'restart'), waits('c', 'one')], [false, false, true]);
  assert.equal(waits('d', 'two'), false);
  assert.deepEqual([waits('b', 'one', 'drain'), waits('c', 'one')], [false, false]);
  assert.equal(waits('b', 'one', 'restart'), true);
  limit.end('a');
  assert.equal(waits('b', 'one', 'restart'), false);
});

for (const [what, start, expected] of [
  ['an upgrade of another namespace', { namespace: 'other', nowMs: 1000 }, true],
  ['a hold of the same namespace', { namespace: 'shop', isRescue: true, nowMs: 1000 }, true],
  ['a hold of another namespace', { namespace: 'other', isRescue: true, nowMs: 1000 }, false],
  ['an upgrade after 20 seconds', { namespace: 'other', nowMs: 20_000 }, false],
] as const)
  test(`beside two proxies that do not get ready, ${what} ${expected ? 'waits' : 'begins'}`, () => {
    const limit = new StartLimit();
    const podNamed = (name: string) => ({ metadata: { name }, spec: { containers: [] } });
    for (const name of ['a', 'b']) limit.begin({ kind: 'restart' }, podNamed(name), { namespace: 'shop', nowMs: 0 });
    assert.equal(limit.begin({ kind: 'start-bridge' }, podNamed('c'), start) !== undefined, expected);
  });

test('a pod whose bridge has crashed does not wait for two proxies of another namespace', () => {
  const limit = new StartLimit();
  const spec = { containers: [{ name: 'istio-proxy' }] };
  for (const name of ['a', 'b'])
    limit.begin({ kind: 'restart' }, { metadata: { name }, spec }, { namespace: 'shop', nowMs: 0 });
  const record = { revision: 'b', image: 'b', from: { revision: 'a', image: 'a' }, drained: 'id' };
  const metadata = { name: 'c', annotations: { [recordKey]: JSON.stringify(record) } };
  const status = { containerStatuses: [{ name: 'istio-proxy', containerID: 'id' }] };
  const crashed = { metadata, spec, status } as unknown as Pod;
  assert.equal(limit.begin({ kind: 'start-bridge' }, crashed, { namespace: 'other', nowMs: 0 }), undefined);
});
