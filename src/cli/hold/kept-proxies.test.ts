import assert from 'node:assert/strict';
import { test } from 'node:test';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { readKeptProxies } from './kept-proxies.ts';

const [present, held] = ['1-26-0', '1-25-2'];
const image = (tag: string) => ({ 'sidecar.istio.io/proxyImage': `proxyv2:${tag}` });
const address = (revision: string) => `istiod-${revision}.istio-system.svc:15012`;

for (const [what, annotations, created, expected] of [
  ['nothing special', {}, held, undefined],
  ['a rejected dry run', {}, undefined, /may not follow/],
  ['a label that Krispr keeps', {}, present, /has the revision 1-26-0/],
  ['the present image', image('1.26.0'), held, /keep the proxy image/],
  ['a later patch of the image', image('1.25.3'), held, /keep the proxy image/],
  ['the image of the hold', image('1.25.2'), held, undefined],
  ['the present istiod', { 'sidecar.istio.io/discoveryAddress': address(present) }, held, /keep istiod-1-26-0/],
  [
    'the default istiod',
    { 'sidecar.istio.io/discoveryAddress': 'istiod.istio-system.svc:15012' },
    held,
    /keep istiod /,
  ],
  ['that istiod in its config', { 'proxy.istio.io/config': `discoveryAddress: ${address(present)}` }, held, /istiod/],
  ['the istiod of the hold', { 'sidecar.istio.io/discoveryAddress': address(held) }, held, undefined],
] as const)
  test(`a workload with ${what} ${expected === undefined ? 'is not reported' : 'is reported'}`, async () => {
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'web', controller: true }];
    const { metadata, spec } = injectedPod(created ?? present);
    const items = [{ metadata: { ...metadata, ownerReferences }, spec }];
    const dryRun = created === undefined ? { status: 403, body: {} } : { status: 201, body: injectedPod(created) };
    const body = { items, spec: { template: { metadata: { annotations, namespace: 'ignored' } } } };
    const send: Cluster['send'] = (request) => {
      assert.doesNotMatch(JSON.stringify(request), /ignored/);
      return Promise.resolve(request.method === 'POST' ? dryRun : { status: 200, body });
    };
    const hold = { namespace: 'shop', revision: held, untilMs: 1, because: '' };
    const problems = await readKeptProxies({ send } as Cluster, hold, false);
    assert.match(problems.map(({ message }) => message).join(), expected ?? /^$/);
  });
