import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseInjector } from '../../../core/sidecar/inject/index.ts';
import type { ApiServer } from '../../../ports/cluster.ts';
import { listServer } from '../../shared/testing/list-server.ts';
import { pod } from '../../testing/mesh-objects.ts';
import { requireSameSidecars } from './same-sidecars.ts';

const usual = {
  istio: '1.27.0',
  kubelet: 'v1.33.0',
  setting: '',
  revision: 'a',
  isOpenShift: false,
  more: [] as readonly object[],
  webhook: {} as object,
  template: 'spec: {containers: [{name: istio-proxy, image: proxy}]}',
};

function clusterOf({ istio, kubelet, setting, revision, isOpenShift, more }: typeof usual): ApiServer {
  const env = setting === '' ? more : [{ name: 'ENABLE_NATIVE_SIDECARS', value: setting }];
  const template = { spec: { containers: [{ name: 'discovery', image: `pilot:${istio}`, env }] } };
  const istiod = {
    metadata: { name: 'istiod', namespace: 'istio-system', labels: { 'istio.io/rev': revision } },
    spec: { template },
  };
  const node = { metadata: { name: 'node' }, status: { nodeInfo: { kubeletVersion: kubelet } } };
  return {
    send: ({ path }) =>
      Promise.resolve({
        status: path.includes('openshift') && !isOpenShift ? 404 : 200,
        body: { items: [path.includes('nodes') ? node : istiod] },
      }),
  };
}

const injector = {
  name: 'rev.object.sidecar-injector.istio.io',
  rules: [{ operations: ['CREATE'], resources: ['pods'] }],
  objectSelector: { matchLabels: { 'istio.io/rev': 'a' } },
};

const cases: readonly (readonly [Partial<typeof usual>, RegExp | undefined])[] = [
  [{}, undefined],
  [{ setting: 'auto' }, undefined],
  [{ setting: 'false', revision: 'b' }, undefined],
  [{ istio: '1.26.0', kubelet: 'v1.32.0' }, undefined],
  [{ istio: '1.26.0' }, /never injects .* its version/],
  [{ setting: 'false', kubelet: 'v1.32.0' }, /never injects .* ENABLE_NATIVE_SIDECARS/],
  [{ setting: 'true', kubelet: 'v1.32.0' }, /always injects/],
  [{ isOpenShift: true }, /OpenShift/],
  [{ template: 'a: {{ .ProxyConfig.TerminationDrainDuration.Seconds }}' }, /rejects a sample pod/],
  [{ webhook: { matchConditions: [{ name: 'a' }] } }, /is limited \(the match condition a\)/],
  [{ webhook: { clientConfig: { service: { path: '/inject' } } } }, undefined],
  [{ webhook: { clientConfig: { service: { path: '/inject/a' } } } }, undefined],
  [{ webhook: { clientConfig: { service: { path: '/inject/net/n2' } } } }, /the path \/inject\/net\/n2,/],
  [{ webhook: { clientConfig: { url: 'https://istiod/inject/cluster/east' } } }, /the path \/inject\/cluster\/east,/],
  [{ webhook: { clientConfig: { url: 'https://istiod/inject/:ENV:net=n2' } } }, /the path \/inject\/:ENV:net=n2,/],
  [{ more: [{ name: 'COMPLIANCE_POLICY', value: 'fips-140-2' }] }, /has COMPLIANCE_POLICY/],
  [{ more: [{ name: 'COMPLIANCE_POLICY', value: 'fips-140-2' }], revision: 'b' }, undefined],
  [{ more: [{ name: 'COMPLIANCE_POLICY', value: '' }] }, undefined],
  [{ more: [{ name: 'SHARED_MESH_CONFIG', valueFrom: {} }] }, /has SHARED_MESH_CONFIG/],
  [
    { more: [{ name: 'COMPLIANCE_POLICY', value: 'a' }], isOpenShift: true, istio: '1.26.0' },
    /OpenShift.*never.*COMPL/,
  ],
];
for (const [facts, error] of cases)
  test(`take-over ${error === undefined ? 'continues' : 'fails'} with ${JSON.stringify(facts)}`, async () => {
    const istiods = [{ metadata: { name: 'istiods' }, webhooks: [{ ...injector, ...facts.webhook }] }];
    const templates = { sidecar: facts.template ?? usual.template };
    const config = parseInjector({ config: JSON.stringify({ policy: 'enabled', templates }), values: '', mesh: '' });
    const checked = requireSameSidecars(clusterOf({ ...usual, ...facts }), 'a', { istiods, own: undefined, config });
    await (error === undefined ? assert.doesNotReject(checked) : assert.rejects(checked, error));
  });

test("take-over fails if a pod of the server's namespace has a sidecar of the revision", async () => {
  const own = {
    metadata: { name: 'own' },
    webhooks: [{ ...injector, clientConfig: { service: { namespace: 'platform' } } }],
  };
  const config = parseInjector({ config: '{}', values: '', mesh: '' });
  const pods = listServer({ pods: [pod('platform/web-0', 'StatefulSet/web', 'a')] });
  const cluster: ApiServer = {
    send: (request) => (request.path.includes('/platform/') ? pods : clusterOf(usual)).send(request),
  };
  await assert.rejects(requireSameSidecars(cluster, 'a', { istiods: [], own, config }), /web-0 .* namespace platform/);
  await assert.doesNotReject(requireSameSidecars(cluster, 'b', { istiods: [], own, config }));
});
