import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FailingProxies } from './failing-proxies.ts';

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

const crashed = {
  ...pod(),
  status: { initContainerStatuses: [{ name: 'istio-init', state: { terminated: { exitCode: 1 } } }] },
};
const deleted = pod({ metadata: { deletionTimestamp: '2027-01-01T00:00:00Z' } });

/** A text is the uid of a pod that leaves the watch. */
const rows: readonly (readonly [name: string, events: readonly unknown[], minutes: number, isFailing: boolean])[] = [
  ['a pod has waited for a day', [pod()], 1440, true],
  ["the application's image is missing", [pod({ name: 'app' })], 0, false],
  ['the pod has another revision', [pod({ revision: 'old' })], 0, false],
  ['the pod has another template', [pod({ metadata: { labels: { 'controller-revision-hash': '2' } } })], 0, false],
  ['a pod of another namespace names the controller', [pod({ metadata: { namespace: 'other' } })], 0, false],
  ['a later pull has succeeded', [pod(), pod({ reason: 'PodInitializing' })], 0, false],
  ['the pod has started', [pod({ reason: 'ErrImagePull' }), pod(), 'a'], 0, false],
  ['one of two pods has started', [pod(), pod({ metadata: { uid: 'b' } }), 'a'], 0, true],
  ["a Job's pod has failed a minute ago", [{ ...crashed, spec: { restartPolicy: 'Never' } }, 'a'], 1, true],
  ['a restarted container has succeeded', [{ ...crashed, spec: { restartPolicy: 'OnFailure' } }, 'a'], 1, false],
  ['the pod was deleted a minute ago', [pod(), deleted, 'a'], 1, true],
  ['the pod was deleted two minutes ago', [pod(), deleted, 'a'], 2, false],
];

for (const [name, events, minutes, isFailing] of rows)
  test(`the proxy ${isFailing ? 'counts' : 'does not count'} as failing if ${name}`, () => {
    const proxies = new FailingProxies();
    for (const event of events)
      if (typeof event === 'string') proxies.remove(event);
      else proxies.put(event, 0);
    assert.equal(proxies.has(origin, 'new', minutes * 60_000), isFailing);
  });
