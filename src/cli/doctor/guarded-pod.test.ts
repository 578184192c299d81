import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shutdownGuard } from '../../core/rollout/mutate/index.ts';
import { guardedPodProblems } from './guarded-pod.ts';

const guard = shutdownGuard({ seconds: 5, revisionOf: () => ({ kind: 'assigned', revision: '1-26-0' }) });
const injected = { 'sidecar.istio.io/status': '{}' };

for (const [drain, script, annotations, expected] of [
  ['10s', 'sleep 8', injected, ['proxy-stops-first']],
  ['20s', 'sleep 8', injected, []],
  ['2s', 'true', injected, []],
  ['2s', 'true', { ...injected, 'proxy.istio.io/config': 'terminationDrainDuration: 2s' }, ['proxy-stops-first']],
  ['20s', 'sleep 3; kill 1', injected, ['guard-helper']],
  ['10s', 'sleep 8', {}, []],
  ['10s', 'sleep 8', { ...injected, 'fairway.dev/shutdown-guard': '5' }, []],
] as const)
  test(`a pod with a drain of ${drain}, the hook "${script}" and [${Object.keys(annotations).join()}]`, () => {
    const containers = [
      { name: 'nginx', image: 'n', ports: [{ containerPort: 80 }] },
      { name: 'php', image: 'p', lifecycle: { preStop: { exec: { command: ['sh', '-c', script] } } } },
      { name: 'istio-proxy', image: 'i', env: [{ name: 'PROXY_CONFIG', value: `terminationDrainDuration: ${drain}` }] },
    ];
    const pod = { metadata: { name: 'web', namespace: 'shop', annotations }, spec: { containers } };
    assert.deepEqual(
      guardedPodProblems(pod, guard).map(({ code }) => code),
      expected,
    );
  });
