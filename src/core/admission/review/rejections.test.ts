import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Rejections } from './rejections.ts';

const invalid = 'Error creating: Pod "web-x" is invalid: spec.containers[1].image: Required value';
const of = (uid = 'u', templateHash = 'h') => ({ namespace: 'shop', uid, templateHash });
const event = (message = invalid, uid = 'u', namespace = 'shop') => ({
  metadata: { namespace },
  involvedObject: { uid },
  message,
});

/** Krispr labels a pod at 0 ms. */
function after(...events: readonly (readonly [atMs: number, event: object])[]): Rejections {
  const rejections = new Rejections();
  rejections.labelled(of(), 'b-2', 0);
  for (const [atMs, each] of events) rejections.failed(each, atMs);
  return rejections;
}

const causes: readonly (readonly [message: string, counts: boolean])[] = [
  [invalid, true],
  ['pods "x" is forbidden: failed quota: q: must specify limits.cpu for: istio-init,istio-proxy', true],
  ['admission webhook "rev.object.sidecar-injector.istio.io" denied the request: requested template not found', true],
  ["pods \"x\" is forbidden: ValidatingAdmissionPolicy 'p' with binding 'b' denied request: no", false],
  [
    'pods "x" is forbidden: violates PodSecurity "baseline:latest": non-default capabilities (container "istio-init" must not …)',
    true,
  ],
  ['pods "x" is forbidden: violates PodSecurity "baseline:latest": privileged (container "app" must not …)', false],
  ['admission webhook "rev.object.inject.fairway.dev" denied the request: no', true],
  ['admission webhook "validate.kyverno.svc-fail" denied the request: timeout', false],
  ['pods "x" is forbidden: maximum cpu usage per Container is 1, but limit is 2', true],
  ['pods "x" is forbidden: minimum cpu usage per Container is 50m, but request is 10m', true],
  ['pods "x" is forbidden: cpu max limit to request ratio per Container is 25, but provided ratio is 200.0', true],
  ['pods "x" is forbidden: exceeded quota: q, requested: pods=1, used: pods=2, limited: pods=2', false],
  ['Internal error occurred: failed calling webhook "rev.object.sidecar-injector.istio.io"', false],
];
for (const [message, counts] of causes)
  test(`${counts ? 'counts' : 'ignores'} the rejection "${message}"`, () =>
    assert.equal(after([50, event(message)]).has(of(), 'b-2', 60), counts));

test('a rejection counts for its controller, template and revision, for 20 minutes', () => {
  const rejections = after([50, event()], [90, event()]);
  assert.equal(rejections.has(of(), 'b-2', 1_200_000), true);
  assert.equal(rejections.has(of(), 'b-2', 1_200_050), false);
  assert.equal(rejections.has(of('u', 'other'), 'b-2', 100), false);
  assert.equal(rejections.has(of(), 'c-3', 100), false);
  assert.equal(rejections.has(of('v'), 'b-2', 100), false);
});

test('an Event that follows no new label does not count', () => {
  assert.equal(after([50, event(invalid, 'v')]).has(of('v'), 'b-2', 60), false);
  assert.equal(after([50, event(invalid, 'u', 'evil')]).has(of(), 'b-2', 60), false);
  assert.equal(after([61_000, event()]).has(of(), 'b-2', 61_001), false);
});

test('the new revision is tried again if pods fail with their own label too', () =>
  assert.equal(after([50, event()], [2600, event('failed calling webhook')]).has(of(), 'b-2', 2700), false));

for (const message of [invalid, 'pods "x" is forbidden: exceeded quota: q'])
  test(`a rejection still counts after "${message}", which may be about a pod of another replica`, () =>
    assert.equal(after([50, event()], [9000, event(message)]).has(of(), 'b-2', 9100), true));

test('the new revision is tried again after more rejections than other replicas explain', () => {
  const events = [50, 3000, 6000, 12_000, 24_000, 48_000].map((atMs) => [atMs, event()] as const);
  assert.equal(after(...events.slice(0, -1)).has(of(), 'b-2', 50_000), true);
  assert.equal(after(...events).has(of(), 'b-2', 50_000), false);
});

test('only the latest 10,000 controllers are kept', () => {
  const rejections = after([50, event()]);
  for (let i = 0; i < 10_000; i++) rejections.labelled(of(`other-${i}`), 'b-2', 60);
  assert.equal(rejections.has(of(), 'b-2', 70), false);
});

for (const [message, isGuard] of [
  ['Pod "x" is invalid: spec.containers[0].lifecycle.preStop.sleep: Forbidden', true],
  ["ValidatingAdmissionPolicy 'cap' with binding 'cap' denied request: terminationGracePeriodSeconds <= 60", true],
  ['admission webhook "validate.kyverno.svc" denied the request: no lifecycle hooks', true],
  ['admission webhook "rev.object.sidecar-injector.istio.io" denied the request: proxy.lifecycle', false],
  ['Pod "x" is invalid: spec.initContainers[1].lifecycle.preStop.sleep: Forbidden', false],
] as const)
  test(`Krispr gives up only the ${isGuard ? 'guard' : 'label'} after: ${message}`, () => {
    const rejections = new Rejections();
    rejections.labelled(of(), 'b-2', 0);
    rejections.guarded(of(), 0);
    for (const nowMs of [50, 55, 9000]) rejections.failed(event(message), nowMs);
    assert.deepEqual([rejections.hasGuarded(of(), 9000), rejections.has(of(), 'b-2', 9000)], [isGuard, !isGuard]);
  });

test('a policy about something else does not stop the guard', () => {
  const rejections = new Rejections();
  rejections.guarded(of(), 0);
  rejections.failed(event('admission webhook "cosign" denied the request: lifecycle-api is not signed'), 50);
  assert.equal(rejections.hasGuarded(of(), 60), false);
});

test('Krispr gives up the kept kind of sidecar first, and the label only if pods still fail', () => {
  const rejections = new Rejections();
  rejections.labelled(of(), 'b-2', 0);
  rejections.keptKind(of(), 'b-2', 0);
  const states = [50, 2600].map((nowMs) => {
    rejections.failed(event(), nowMs);
    return [rejections.hasKeptKind(of(), 'b-2', nowMs), rejections.has(of(), 'b-2', nowMs)];
  });
  assert.equal(rejections.hasKeptKind(of(), 'a-1', 2600), false);
  assert.deepEqual(states, [
    [true, false],
    [true, true],
  ]);
});

for (const [what, fellBackMs, message, minutes, isRejected] of [
  ['a webhook has failed 19 minutes ago', 0, 'failed calling webhook', 19, true],
  ['a webhook has failed 21 minutes ago', 0, 'failed calling webhook', 21, false],
  ['a quota is full', 0, 'exceeded quota', 1, false],
  ['a webhook has failed before the first fallback', undefined, 'failed calling webhook', 1, false],
  ['a webhook has failed long after the last fallback', -120_000, 'failed calling webhook', 1, false],
] as const)
  test(`the fallback ${isRejected ? 'ends' : 'continues'} if ${what}`, () => {
    const [rejections, origin] = [new Rejections(), { namespace: 'shop', uid: 'web', templateHash: '' }];
    if (fellBackMs !== undefined) rejections.fellBack(origin, fellBackMs);
    rejections.failed({ metadata: { namespace: 'shop' }, involvedObject: { uid: 'web' }, message }, 100);
    assert.equal(rejections.hasRejectedFallback(origin, minutes * 60_000), isRejected);
  });
