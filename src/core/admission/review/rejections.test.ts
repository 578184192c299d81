import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Rejections } from './rejections.ts';

const invalid = 'Error creating: Pod "web-x" is invalid: spec.containers[1].image: Required value';
const event = (message = invalid, uid = 'u') => ({ involvedObject: { uid }, message });

/** Krispr labels a pod at 0 ms. */
function after(...events: readonly (readonly [atMs: number, event: object])[]): Rejections {
  const rejections = new Rejections();
  rejections.labelled('u', 'b-2', 0);
  for (const [atMs, each] of events) rejections.failed(each, atMs);
  return rejections;
}

const causes: readonly (readonly [message: string, counts: boolean])[] = [
  [invalid, true],
  ['admission webhook "rev.object.sidecar-injector.istio.io" denied the request: requested template not found', true],
  ["pods \"x\" is forbidden: ValidatingAdmissionPolicy 'p' with binding 'b' denied request: no", true],
  ['pods "x" is forbidden: violates PodSecurity "baseline:latest": non-default capabilities', true],
  ['pods "x" is forbidden: maximum cpu usage per Container is 1, but limit is 2', true],
  ['pods "x" is forbidden: exceeded quota: q, requested: pods=1, used: pods=2, limited: pods=2', false],
  ['Internal error occurred: failed calling webhook "rev.object.sidecar-injector.istio.io"', false],
];
for (const [message, counts] of causes)
  test(`${counts ? 'counts' : 'ignores'} the rejection "${message}"`, () =>
    assert.equal(after([50, event(message)]).has('u', 'b-2', 60), counts));

test('a rejection counts for its controller and revision, for ten minutes', () => {
  const rejections = after([50, event()], [90, event()]);
  assert.equal(rejections.has('u', 'b-2', 600_000), true);
  assert.equal(rejections.has('u', 'b-2', 600_050), false);
  assert.equal(rejections.has('u', 'c-3', 100), false);
  assert.equal(rejections.has('v', 'b-2', 100), false);
});

test('an Event that follows no new label does not count', () => {
  assert.equal(after([50, event(invalid, 'v')]).has('v', 'b-2', 60), false);
  assert.equal(after([61_000, event()]).has('u', 'b-2', 61_001), false);
});

test('the new revision is tried again if pods fail with their own label too', () =>
  assert.equal(after([50, event()], [2600, event()]).has('u', 'b-2', 2700), false));

test('only the latest 10,000 controllers are kept', () => {
  const rejections = after([50, event()]);
  for (let i = 0; i < 10_000; i++) rejections.labelled(`other-${i}`, 'b-2', 60);
  assert.equal(rejections.has('u', 'b-2', 70), false);
});
