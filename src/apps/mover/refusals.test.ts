import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withWayOut } from './refusals.ts';

for (const [webhook, hint] of [
  ['rev.object.sidecar-injector.istio.io', /Do not restart/],
  ['rev.namespace.inject.fairway.dev', /Do not restart/],
  ['validate.kyverno.svc', /restart the pod instead/],
] as const)
  test(`the hint after a denial by ${webhook}`, () => {
    assert.match(withWayOut(`admission webhook "${webhook}" denied the request: no`).hint ?? '', hint);
  });

test('a mover that lacks a right needs its manifests again', () => {
  const because = 'replicasets.apps "web" is forbidden: User "system:serviceaccount:a:fairway-mover" cannot get it';
  const denied = "ValidatingAdmissionPolicy 'fairway-mover' with binding 'fairway-mover' denied request: no";
  for (const each of [because, denied]) assert.match(withWayOut(each).because, /apply the mover's manifests again/);
});
