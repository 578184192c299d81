import assert from 'node:assert/strict';
import { test } from 'node:test';
import { movedProxyKey } from '../../core/workload/index.ts';
import type { ClusterRequest } from '../../ports/cluster.ts';
import { tryPods, withUntested } from './probes.ts';

interface Pod {
  readonly metadata: Readonly<Record<'labels' | 'annotations', Readonly<Record<string, string>>>>;
}

/** Krispr gives every pod a-1, and the injector of b-2 rejects pods. */
function probe(isExempt: (pod: Pod) => boolean, usable = ['a-1', 'b-2']) {
  const send = ({ body }: ClusterRequest) => {
    const revision = isExempt(body as Pod) ? (body as Pod).metadata.labels['istio.io/rev'] : 'a-1';
    if (revision === 'b-2') return Promise.resolve({ status: 422, body: { message: 'invalid' } });
    const annotations = { 'sidecar.istio.io/status': JSON.stringify({ revision }) };
    return Promise.resolve({ status: 201, body: { metadata: { labels: { 'istio.io/rev': revision }, annotations } } });
  };
  const cluster = { send, follow: () => assert.fail() };
  return tryPods({ cluster, namespace: 'shop', revisions: ['a-1', 'b-2'], usable, expectedRevision: 'a-1' });
}

test('an injector is tested although Krispr gives all pods another revision', async () => {
  const probes = await probe(({ metadata }) => movedProxyKey in metadata.annotations);
  const others = withUntested(probes, ['a-1', 'b-2']).filter(({ kind }) => kind !== 'created');
  assert.deepEqual(others, [{ kind: 'rejected', requested: 'istio.io/rev=b-2', message: 'invalid', onlyIn: 'shop' }]);
});

test('a dry-run pod of a retired revision does not bypass Krispr', async () => {
  const probes = await probe(({ metadata }) => movedProxyKey in metadata.annotations, ['a-1']);
  assert.deepEqual(new Set(probes.map(({ kind }) => kind)), new Set(['created']));
});

test('an injector that no pod reaches is reported', async () => {
  assert.deepEqual(withUntested(await probe(() => false), ['a-1', 'b-2']).at(-1), {
    kind: 'untested',
    revisions: ['b-2'],
  });
});
