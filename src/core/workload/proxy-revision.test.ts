import assert from 'node:assert/strict';
import { test } from 'node:test';
import { proxyRevision } from './index.ts';

const status = 'sidecar.istio.io/status';
const optOut = { 'sidecar.istio.io/inject': 'false' };
const rows: readonly (readonly [
  what: string,
  pod: Parameters<typeof proxyRevision>[0],
  revision: string | undefined,
])[] = [
  ['no proxy', { labels: { 'istio.io/rev': 'a-1' }, annotations: { 'istio.io/rev': 'a-1' } }, undefined],
  ['an injected proxy', { labels: { 'istio.io/rev': 'tag' }, annotations: { [status]: '{"revision":"a-1"}' } }, 'a-1'],
  [
    'a gateway that istiod created',
    { labels: { 'gateway.istio.io/managed': 'x' }, annotations: { 'istio.io/rev': 'b-2' } },
    'b-2',
  ],
  [
    'ztunnel, or a gateway of an older istiod',
    { labels: { 'sidecar.istio.io/inject': 'false' }, annotations: { 'istio.io/rev': 'b-2' } },
    'b-2',
  ],
  [
    'a proxy that was moved',
    { annotations: { [status]: '{"revision":"a-1"}', 'fairway.dev/moved-proxy': '{"revision":"b-2"}' } },
    'b-2',
  ],
  ['a control plane without a revision name', { annotations: { [status]: '{"containers":[]}' } }, ''],
  ['ztunnel of the default revision', { labels: { ...optOut, app: 'ztunnel' } }, 'default'],
  [
    'a gateway of an older istioctl',
    { labels: { ...optOut, 'operator.istio.io/component': 'IngressGateways', 'istio.io/rev': 'a-1' } },
    'a-1',
  ],
  ['istiod', { labels: { ...optOut, 'operator.istio.io/component': 'Pilot', 'istio.io/rev': 'a-1' } }, undefined],
  ['an invalid status', { annotations: { [status]: 'null' } }, undefined],
];
for (const [what, pod, revision] of rows)
  test(`the revision of a proxy: ${what}`, () => assert.equal(proxyRevision(pod), revision));
