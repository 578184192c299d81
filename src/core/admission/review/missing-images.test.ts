import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MissingImages } from './missing-images.ts';

const origin = { namespace: 'shop', uid: 'web', templateHash: '' };

function pod({ name = 'istio-init', reason = 'ImagePullBackOff', revision = 'new', metadata = {} } = {}): object {
  return {
    metadata: {
      uid: 'a',
      namespace: 'shop',
      annotations: { 'sidecar.istio.io/status': JSON.stringify({ revision }) },
      ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web', uid: 'web', controller: true }],
      ...metadata,
    },
    status: { initContainerStatuses: [{ name, image: 'proxy', state: { waiting: { reason } } }] },
  };
}

const deleted = pod({ metadata: { deletionTimestamp: '2027-01-01T00:00:00Z' } });

/** A text is the uid of a pod that leaves the watch. */
const rows: readonly (readonly [name: string, events: readonly unknown[], minutes: number, isMissing: boolean])[] = [
  ['a pod has waited for a day', [pod()], 1440, true],
  ["the application's image is missing", [pod({ name: 'app' })], 0, false],
  ['the pod has another revision', [pod({ revision: 'old' })], 0, false],
  ['the pod has another template', [pod({ metadata: { labels: { 'controller-revision-hash': '2' } } })], 0, false],
  ['a pod of another namespace names the controller', [pod({ metadata: { namespace: 'other' } })], 0, false],
  ['a later pull has succeeded', [pod(), pod({ reason: 'PodInitializing' })], 0, false],
  ['the pod has started', [pod({ reason: 'ErrImagePull' }), pod(), 'a'], 0, false],
  ['one of two pods has started', [pod(), pod({ metadata: { uid: 'b' } }), 'a'], 0, true],
  ['the pod was deleted 19 minutes ago', [pod(), deleted, 'a'], 19, true],
  ['the pod was deleted 20 minutes ago', [pod(), deleted, 'a'], 20, false],
];

for (const [name, events, minutes, isMissing] of rows)
  test(`the proxy's image ${isMissing ? 'counts' : 'does not count'} as missing if ${name}`, () => {
    const images = new MissingImages();
    for (const event of events)
      if (typeof event === 'string') images.remove(event);
      else images.put(event, 0);
    assert.equal(images.has(origin, 'new', minutes * 60_000), isMissing);
  });
