import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gatewayNameKey, losingNamespace, managedGatewayKey } from '../../core/workload/index.ts';
import type { ClusterRequest } from '../../ports/cluster.ts';
import { readLabelUsers } from './label-users.ts';
import { noneIfForbidden } from './list-objects.ts';

test('a Gateway belongs to istiod if istiod has created its Deployment, whatever its class is called', async () => {
  const gateways = ['istio', 'internal', 'nginx'].map((name) => ({
    apiVersion: 'gateway.networking.k8s.io/v1',
    kind: 'Gateway',
    metadata: { namespace: 'edge', name },
    spec: { gatewayClassName: name },
  }));
  const labels = { [managedGatewayKey]: 'istio.io-gateway-controller', [gatewayNameKey]: 'internal' };
  const lists: Readonly<Record<string, readonly object[]>> = {
    gateways,
    deployments: [{ metadata: { namespace: 'edge', name: 'internal-internal', labels } }],
  };
  const send = ({ path }: ClusterRequest) =>
    Promise.resolve({ status: 200, body: { items: lists[path.replace(/\?.*/, '').replace(/.*\//, '')] ?? [] } });
  const found = await readLabelUsers({ send }, [{ name: 'edge', labels: { 'istio.io/rev': 'a' } }]);
  assert.deepEqual(found.unlabelledGateways, ['edge/Gateway/istio', 'edge/Gateway/internal']);
});

const name = { 'kubernetes.io/metadata.name': 'shop' };
const [old, next] = [{ matchLabels: { 'istio.io/rev': 'a' } }, { matchLabels: { 'istio.io/rev': 'b' } }];
const endpoint = (revision: string, more = {}) => ({
  matchLabels: { 'k8s:io.cilium.k8s.namespace.labels.istio.io/rev': revision, ...more },
});
const source = (namespaceSelector: string) => ({ ingress: [{ action: 'Allow', source: { namespaceSelector } }] });
const calico = 'projectcalico.org/v1/networkpolicies';
const byName = { matchLabels: { 'k8s:io.kubernetes.pod.namespace': 'shop' } };

for (const [resource, spec, isLost] of [
  ['ciliumnetworkpolicies', { ingress: [{ fromEndpoints: [endpoint('a')] }] }, true],
  ['ciliumnetworkpolicies', { ingress: [{ fromEndpoints: [endpoint('a'), endpoint('b')] }] }, false],
  ['ciliumnetworkpolicies', { ingress: [{ fromEndpoints: [endpoint('a'), byName] }] }, false],
  ['ciliumnetworkpolicies', { ingress: [{ fromEndpoints: [endpoint('a'), endpoint('b', { app: 'x' })] }] }, true],
  ['ciliumnetworkpolicies', { endpointSelector: old }, false],
  ['ciliumclusterwidenetworkpolicies', { endpointSelector: endpoint('a') }, true],
  [calico, source("istio.io/rev == 'a'"), true],
  [calico, source('has(istio.io/rev)'), false],
  [calico, source("istio.io/rev == 'a' || projectcalico.org/name == 'shop'"), false],
  [calico, source("(istio.io/rev == 'a' || has(x)) && !has(y)"), true],
  [calico, source("istio.io/rev starts with 'a' && (has(x) || all())"), true],
  [calico, source("(istio.io/rev == 'a') || !(team == 'x')"), false],
  [calico, source("istio.io/rev != 'b' && (has(x) || has(y))"), false],
  [calico, source("!(istio.io/rev == 'a')"), false],
  [calico, source(`has(istio.io/rev) || ${'!('.repeat(100)}`), false],
  ['ciliumnetworkpolicies', { ingress: [{ fromEndpoints: [endpoint('b')] }] }, false],
  ['ciliumnetworkpolicies', { ingressDeny: [{ fromEndpoints: [endpoint('b')] }] }, true],
  ['adminnetworkpolicies', { ingress: [{ action: 'Deny', from: [{ namespaces: next }] }] }, true],
  [calico, source("global() || istio.io/rev == 'a'"), true],
  ['adminnetworkpolicies', { ingress: [{ action: 'Pass', from: [{ namespaces: next }] }] }, true],
  ['globalnetworkpolicies', { namespaceSelector: "istio.io/rev in {'a'}" }, true],
  ['adminnetworkpolicies', { subject: { namespaces: old } }, true],
  ['adminnetworkpolicies', { egress: [{ to: [{ pods: { namespaceSelector: old } }] }] }, true],
  ['adminnetworkpolicies', { egress: [{ to: [{ pods: { namespaceSelector: old } }, { namespaces: next }] }] }, false],
] as const)
  test(`${resource} with ${JSON.stringify(spec)} lose a namespace whose label changes: ${isLost}`, async () => {
    const items = [{ metadata: { name: 'p' }, spec }];
    const send = ({ path }: ClusterRequest) =>
      Promise.resolve({ status: new RegExp(`\\b${resource}`).test(path) ? 200 : 404, body: { items } });
    const [before, after] = [
      { ...name, ...old.matchLabels },
      { ...name, ...next.matchLabels },
    ];
    const { selections } = await readLabelUsers({ send }, [{ name: 'shop', labels: before }]);
    assert.equal(losingNamespace(selections, { before, after }).length, Number(isLost));
  });

test('a forbidden list can be skipped, and the others still count', async () => {
  const before = { 'istio.io/rev': 'a' };
  const spec = { podSelector: {}, ingress: [{ from: [{ namespaceSelector: { matchLabels: before } }] }] };
  const items = [{ metadata: { namespace: 'db', name: 'from-mesh' }, spec }];
  const send = ({ path }: ClusterRequest) =>
    Promise.resolve({ status: path.includes('/networking.k8s.io/') ? 200 : 403, body: { items } });
  const namespaces = [{ name: 'shop', labels: before }];
  await assert.rejects(readLabelUsers({ send }, namespaces), /HTTP 403/);
  const { selections } = await readLabelUsers({ send }, namespaces, noneIfForbidden);
  assert.equal(losingNamespace(selections, { before, after: {} }).length, 1);
});
