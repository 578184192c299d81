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
