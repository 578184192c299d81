import assert from 'node:assert/strict';
import { test } from 'node:test';
import { countsRequests } from './buffers.ts';
import { injectedPod } from './testing/pod.ts';

for (const [name, annotations, counts] of [
  ['istio-proxy', {}, false],
  ['fairway-proxy-1', {}, true],
  ['fairway-proxy-1', { 'sidecar.istio.io/statsInclusionSuffixes': 'upstream_rq_active' }, false],
] as const)
  test(`${name} of a pod with the annotations ${JSON.stringify(annotations)} ${counts ? 'counts' : 'does not count'} requests`, () =>
    assert.equal(countsRequests(injectedPod('old', { metadata: { name: 'web', annotations } }), name), counts));
