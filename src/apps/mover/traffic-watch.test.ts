import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TrafficWatch } from './traffic-watch.ts';

const cluster = 'outbound|8080||collector.logs.svc.cluster.local';
const service = { grpc_service: { envoy_grpc: { cluster_name: cluster, authority: 'collector' } } };

for (const [what, config, expected] of [
  ['of access logs', { common_config: { log_name: 'http_envoy_accesslog', ...service } }, 0],
  ['of SkyWalking', { '@type': 'type.googleapis.com/envoy.config.trace.v3.SkyWalkingConfig', ...service }, 0],
  ['to an authorization server', service, 1],
] as const)
  test(`a stream ${what} counts as ${expected} after some seconds`, async () => {
    let nowMs = 0;
    const watch = new TrafficWatch(
      (_, path, onLines) => {
        if (path.startsWith('/clusters')) return Promise.resolve(`${cluster}::10.0.0.1:8080::rq_active::1\n`);
        if (path.startsWith('/config_dump'))
          for (const line of JSON.stringify(config, null, 1).split('\n')) onLines?.(`${line}\n`);
        return Promise.resolve('');
      },
      () => nowMs,
    );
    const counts: number[] = [];
    for (; nowMs <= 4000; nowMs += 1000) counts.push((await watch.read('istio-proxy', true)).active);
    assert.deepEqual(counts, [1, 1, 1, 1, expected]);
  });
