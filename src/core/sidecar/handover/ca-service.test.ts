import assert from 'node:assert/strict';
import { test } from 'node:test';
import { moverKey, neededFirstRevision } from '../../workload/index.ts';
import { finishedMetadata, type Metadata, movedMetadata } from './metadata.ts';
import type { Pod } from './pod.ts';
import { addressKey } from './record.ts';
import { injectedPod } from './testing/pod.ts';

const csr = 'istio-csr.cert-manager.svc:443';
const to = (revision: string) => ({ revision, image: `proxyv2:${revision}`, address: `istiod-${revision}:15012` });

function podWith(ca: string, controlPlane = 'istiod-old:15012'): Pod {
  const text = JSON.stringify(injectedPod('old')).replace('"istiod-old:15012"', JSON.stringify(ca));
  return JSON.parse(text.replace('istiod-old:15012', controlPlane));
}

function annotate(pod: Pod, changes: Metadata['annotations'] = {}): Pod {
  const entries = Object.entries({ ...pod.metadata.annotations, ...changes }).filter(([, value]) => value !== null);
  return { ...pod, metadata: { ...pod.metadata, annotations: Object.fromEntries(entries) as Record<string, string> } };
}

const begin = (pod: Pod, revision: string): Pod => annotate(pod, movedMetadata(pod, to(revision), 'call').annotations);

function move(pod: Pod, revision: string): Pod {
  const begun = begin(pod, revision);
  return annotate(begun, finishedMetadata(begun, to(revision))?.annotations);
}

const again = '{"name":"CA_ADDR","value":"istiod-old:15012"},$&';
const overridden: Pod = JSON.parse(JSON.stringify(podWith(csr)).replace('{"name":"GOMEMLIMIT"', again));
const pilot = 'pilot.istio-system.svc:15012';

for (const [what, pod, expected] of [
  ['a separate CA', move(podWith(csr), 'new'), undefined],
  ['a separate CA and two moves', move(move(podWith(csr), 'new'), 'newer'), undefined],
  ['a separate CA, back on its first proxy', move(move(podWith(csr), 'new'), 'old'), 'old'],
  ['a separate CA and an unfinished move', begin(podWith(csr), 'new'), 'old'],
  ['a separate CA and a bridge', annotate(move(podWith(csr), 'new'), { [moverKey]: 'bridged' }), 'old'],
  ['a separate CA that a later variable overrides', move(overridden, 'new'), 'old'],
  ['the CA of its istiod', move(podWith('istiod-old.istio-system.svc:15012'), 'new'), 'old'],
  ['the CA of another istiod', move(podWith('istiod.istio-system.svc:15012'), 'new'), 'old'],
  ['a CA outside of the cluster, which may be its istiod', move(podWith('mesh.example.com:15012'), 'new'), 'old'],
  ['the CA of a control plane with another name', move(podWith(pilot, pilot), 'new'), 'old'],
  ['the CA of an annotated control plane', move(annotate(podWith(pilot), { [addressKey]: pilot }), 'new'), 'old'],
] as const)
  test(`a moved pod with ${what} ${expected === undefined ? 'does not need' : 'needs'} its first revision`, () => {
    assert.equal(neededFirstRevision(pod.metadata), expected);
  });
