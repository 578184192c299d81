import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Pod } from './pod.ts';
import { otherImageName } from './same-image.ts';

for (const [image, imageID, expected] of [
  ['istio/proxyv2:1.25', 'docker.io/istio/proxyv2@sha256:a', 'istio/proxyv2:1.25@sha256:a'],
  ['istio/proxyv2:1.25', 'mirror.test/istio/proxyv2@sha256:a', 'mirror.test/istio/proxyv2@sha256:a'],
  ['hub:5000/proxyv2@sha256:a', 'hub:5000/proxyv2@sha256:a', 'hub:5000/proxyv2:restarted@sha256:a'],
  ['hub:5000/proxyv2:1.25@sha256:a', 'hub:5000/proxyv2@sha256:a', 'hub:5000/proxyv2:1.25-restarted@sha256:a'],
  ['hub/proxyv2:1.25-restarted@sha256:a', 'hub/proxyv2@sha256:a', 'hub/proxyv2:1.25@sha256:a'],
  ['istio/proxyv2:1.25', 'sha256:a', undefined],
] as const)
  test(`another name of ${image} with the id ${imageID}`, () => {
    const name = 'istio-proxy';
    const pod = { spec: { containers: [{ name, image }] }, status: { containerStatuses: [{ name, imageID }] } };
    assert.equal(otherImageName(pod as unknown as Pod), expected);
  });
