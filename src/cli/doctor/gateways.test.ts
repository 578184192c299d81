import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Snapshot } from '../../core/admission/injectors/index.ts';
import { versionOfRevision } from '../../core/workload/index.ts';
import { readGatewayProblems } from './gateways.ts';

const gateway = (label: string | undefined, type = 'Hostname', port = 80) => ({
  apiVersion: 'gateway.networking.k8s.io/v1',
  kind: 'Gateway',
  metadata: { namespace: 'ingress', name: 'web', labels: { 'istio.io/rev': label } },
  spec: { gatewayClassName: 'istio', addresses: [{ type, value: 'a' }], listeners: [{ port }] },
});

for (const [what, items, to, count, running = to, template = to] of [
  ['of the old revision', [gateway('1-25-2')], '1-27-0', 1],
  ['without a label', [gateway(undefined)], '1-27-0', 1],
  ['with a copy', [gateway('1-25-2'), gateway('1-27-0')], '1-27-0', 0],
  ['beside the copy of another one', [gateway('1-25-2'), gateway('1-27-0', 'Hostname', 443)], '1-27-0', 1],
  ['that was relabelled before its pods', [gateway('1-27-0')], '1-27-0', 1, '1-25-2'],
  ['that has left the revision of the template', [gateway('1-27-0')], '1-27-0', 1, '1-27-0', '1-25-2'],
  ['before a fixed istiod', [gateway('1-25-2')], '1-29-5', 0],
  ['whose pods istiod creates', [gateway('1-25-2', 'IPAddress')], '1-27-0', 0],
] as const)
  test(`a Gateway ${what} gets ${count} warnings`, async () => {
    const cluster = { send: () => Promise.resolve({ status: 200, body: { items } }) };
    const rules = { revisionOf: () => to, versionOf: versionOfRevision } as unknown as Snapshot['rules'];
    const workloads = [{ key: 'igw', namespace: 'ingress', isGateway: true, revision: template }];
    const facts = {
      configurations: [],
      namespaces: [],
      rules,
      workloads,
      proxies: [{ workload: 'igw', revision: running }],
    };
    assert.equal((await readGatewayProblems(cluster, facts as unknown as Snapshot)).length, count);
  });
