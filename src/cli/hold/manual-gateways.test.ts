import assert from 'node:assert/strict';
import { test } from 'node:test';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { readGatewayProblems } from './manual-gateways.ts';

const gateway = {
  apiVersion: 'gateway.networking.k8s.io/v1',
  kind: 'Gateway',
  metadata: { name: 'web', namespace: 'shop', labels: { 'istio.io/rev': '1-26-0' } },
  spec: { gatewayClassName: 'istio', addresses: [{ type: 'Hostname', value: 'a' }], listeners: [{ port: 80 }] },
};

for (const [what, mayList, label, paths] of [
  ['a Gateway of another revision', true, '1-25-2', ['shop/Gateway/web']],
  ['gateways that Krispr keeps back', false, '1-26-0', ['shop']],
  ['nothing for gateways that follow it', false, '1-25-2', []],
] as const)
  test(`a hold reports ${what}`, async () => {
    const send: ApiServer['send'] = ({ method, path, body }) => {
      const given = JSON.stringify(body ?? '').includes('gateway') ? label : '1-25-2';
      if (method === 'POST')
        return Promise.resolve({ status: 201, body: { metadata: { labels: { 'istio.io/rev': given } } } });
      return Promise.resolve({ status: mayList && path.includes('/gateways') ? 200 : 403, body: { items: [gateway] } });
    };
    const hold = { namespace: 'shop', revision: '1-25-2', untilMs: 1, because: '' };
    const problems = await readGatewayProblems({ send }, [injectedPod('1-26-0')], hold);
    assert.deepEqual(
      problems.map(({ path }) => path),
      paths,
    );
  });
