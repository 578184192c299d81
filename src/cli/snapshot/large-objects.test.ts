import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PodIndex } from '../../core/progress/moves/index.ts';
import type { JsonObject } from '../../core/std/json.ts';
import { keptBytes } from '../../core/std/kept-bytes.ts';
import { injectionStatusKey, revisionKey } from '../../core/workload/index.ts';
import { entriesOf } from '../shared/cluster-objects.ts';
import { leanWorkload } from '../shared/lean-workload.ts';
import { readSelecting } from '../shared/selecting-objects.ts';
import { workloadFacts } from '../shared/workloads.ts';

const long = 'x'.repeat(100_000);
const many = Object.fromEntries(Array.from({ length: 3000 }, (_, i) => [`a${i}`, 'b']));
const labels = { ...many, long, [revisionKey]: 'old' };
const annotations = {
  ...many,
  'sidecar.istio.io/proxyImage': long,
  'deployment.kubernetes.io/revision': long,
  [injectionStatusKey]: JSON.stringify({ revision: long }),
  'karpenter.sh/do-not-disrupt': 'true',
};
const ownerReferences = [{ kind: long, name: long, uid: long, controller: true }];
const metadata = { name: 'web', namespace: 'shop', uid: 'u', labels, annotations, ownerReferences, finalizers: [long] };
const status = { conditions: Array.from({ length: 3000 }, () => ({ type: 'A', status: 'True', message: long })) };
const mostBytes = 30_000;

/** A cluster whose only object is in the lists that match `path`. */
const clusterWith = (path: RegExp, object: object) => ({
  send: (request: { readonly path: string }) =>
    Promise.resolve({ status: 200, body: { items: path.test(request.path) ? [object] : [] } }),
});

test('the copy of a large workload is small, and has what decides about its revision', () => {
  const template = { metadata, spec: { nodeSelector: many, os: { name: long } } };
  const spec = {
    template,
    selector: { matchLabels: many },
    workloadRef: { long },
    volumeClaimTemplates: [{ metadata }],
  };
  const object = { metadata, spec, status } as JsonObject;
  const workload = leanWorkload(object, { group: 'apps', kind: 'StatefulSet' }, ['spec', 'template']);
  assert.ok(keptBytes(workload) < mostBytes, String(keptBytes(workload)));
  const { revision, unreached, isIndirect } = workloadFacts(workload);
  assert.deepEqual([revision, unreached, isIndirect], ['old', 'undisrupted', true]);
});

test('the copy of a large pod is small', () => {
  const index = new PodIndex();
  index.put({ metadata });
  assert.ok(keptBytes([...index.groups()]) < mostBytes);
});

test('the copy of a large WorkloadEntry is small', async () => {
  const found = await entriesOf(clusterWith(/entries/, { metadata, spec: { labels, address: long }, status }));
  assert.ok(found?.length === 1 && keptBytes(found) < mostBytes);
});

test('the copy of a Service that selects by the revision lacks its large metadata', async () => {
  const found = await readSelecting(
    clusterWith(/v1\/services$|v1\/services\?/, { metadata, spec: { selector: { [revisionKey]: 'a' } } }),
  );
  assert.ok(found.length === 1 && keptBytes(found) < mostBytes);
});
