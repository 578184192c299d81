import assert from 'node:assert/strict';
import { test } from 'node:test';
import { trialMs } from './index.ts';

for (const [what, name, readinessProbe, expectedMs] of [
  ['the defaults', 'app', {}, 33_000],
  ['a timeout within the period', 'app', { timeoutSeconds: 5 }, 37_000],
  ['a timeout above the period', 'app', { periodSeconds: 5, timeoutSeconds: 15 }, 52_000],
  ['a very slow probe', 'app', { periodSeconds: 600 }, 120_000],
  ['only the probe of the proxy', 'istio-proxy', {}, 0],
] as const)
  test(`the trial of a pod with ${what} takes ${expectedMs} ms`, () => {
    assert.equal(trialMs({ metadata: { name: 'web' }, spec: { containers: [{ name, readinessProbe }] } }), expectedMs);
  });
