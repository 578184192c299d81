import assert from 'node:assert/strict';
import { test } from 'node:test';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { newPod, sourceOf } from './new-pod.ts';

const withLabels = (labels: object) => ({
  status: 200,
  body: { items: [{ spec: { template: { metadata: { labels } } } }] },
});

for (const [what, sets, label] of [
  ['the label of its template', withLabels({ 'istio.io/rev': 'new' }), 'new'],
  ['no label if its template has none', withLabels({}), undefined],
  ['the label of the running pod if its owner may not be read', { status: 403, body: {} }, 'held'],
] as const)
  test(`a new pod has ${what}`, async () => {
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web-h1', controller: true }];
    const pod = injectedPod('old', { metadata: { name: 'web', labels: { 'istio.io/rev': 'held' }, ownerReferences } });
    const send: Cluster['send'] = ({ method, body }) =>
      Promise.resolve(method === 'POST' ? { status: 201, body } : sets);
    const created = await newPod({ send, follow: () => assert.fail() }, pod, {
      namespace: 'shop',
      revision: undefined,
    });
    assert.equal(created?.metadata.labels?.['istio.io/rev'], label);
  });

for (const [name, label] of [
  ['db-0', 'old'],
  ['db-1', 'new'],
] as const)
  test(`with a partition of 1, a new pod ${name} has the ${label} label`, async () => {
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db', controller: true }];
    const labels = { 'istio.io/rev': 'old', 'controller-revision-hash': 'db-h1' };
    const template = { metadata: { labels: { 'istio.io/rev': 'new' } } };
    const spec = { template, updateStrategy: { rollingUpdate: { partition: 1 } } };
    const sets = { status: 200, body: { items: [{ spec, status: { updateRevision: 'db-h2' } }] } };
    const send: Cluster['send'] = ({ method, body }) =>
      Promise.resolve(method === 'POST' ? { status: 201, body } : sets);
    const pod = injectedPod('old', { metadata: { name, labels, ownerReferences } });
    const created = await newPod({ send, follow: () => assert.fail() }, pod, {
      namespace: 'shop',
      revision: undefined,
    });
    assert.equal(created?.metadata.labels?.['istio.io/rev'], label);
  });

for (const [labels, cause] of [
  [{ 'istio.io/rev': 'old' }, 'namespace-label'],
  [{}, undefined],
] as const)
  test(`the cause of a labelled pod's revision in a namespace with ${JSON.stringify(labels)}`, async () => {
    const send: Cluster['send'] = () => Promise.resolve({ status: 200, body: { metadata: { labels } } });
    const { metadata, ...rest } = injectedPod('old');
    const pod = { ...rest, metadata: { ...metadata, labels: { 'istio.io/rev': 'old' } } };
    const asked = { namespace: 'shop', label: 'old', revision: 'new' };
    assert.equal((await sourceOf({ send, follow: () => assert.fail() }, pod, asked)).cause, cause);
  });
