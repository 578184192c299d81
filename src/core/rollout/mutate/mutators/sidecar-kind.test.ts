import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type JsonValue, valueAt } from '../../../std/json.ts';
import { versionOfRevision } from '../../../workload/index.ts';
import { sidecarKindRemarks } from './sidecar-kind.ts';

const [app, proxy] = [{ name: 'app' }, { name: 'istio-proxy', image: 'auto' }];
const specs = {
  hook: { containers: [app, { ...proxy, lifecycle: { preStop: { sleep: { seconds: 5 } } } }] },
  native: { containers: [app], initContainers: [proxy] },
  job: { containers: [app], restartPolicy: 'Never' },
  quits: { containers: [{ ...app, args: ['curl -X POST localhost:15020/quitquitquit'] }], restartPolicy: 'Never' },
  early: { containers: [app], initContainers: [{ name: 'sql', startupProbe: { httpGet: { port: 1 } } }] },
  live: { containers: [app], initContainers: [{ name: 'sql', livenessProbe: { tcpSocket: { port: 1 } } }] },
  migrates: {
    containers: [app],
    initContainers: [{ name: 'sql', livenessProbe: { tcpSocket: { port: 1 } } }, { name: 'migrate' }],
  },
  sql: {
    containers: [{ ...app, args: ['--quitquitquit', 'curl localhost:9091/quitquitquit'] }],
    restartPolicy: 'Never',
  },
  server: { containers: [app] },
  small: { containers: [app], resources: { limits: { cpu: 1, memory: '2Gi' } } },
  auto: { containers: [app, proxy], resources: { limits: { cpu: 1 } } },
  fitting: { containers: [app, { ...proxy, resources: { limits: { cpu: 1 } } }], resources: { limits: { cpu: 1 } } },
  large: { containers: [app], resources: { limits: { cpu: 2, memory: '1Gi' } } },
};

for (const [spec, from, to, annotation, kubernetesMinor] of [
  ['hook', '1-26-0', '1-27-0', undefined, 32],
  ['job', '1-27-0', '1-26-0', undefined, 32],
  ['quits', '1-27-0', '1-26-0', undefined],
  ['native', '', '1-26-0', undefined],
  ['hook', '1-26-0', '1-27-0', 'false'],
  ['hook', '', '1-27-0', 'false'],
  ['hook', '1-25-2', '1-26-0', undefined],
  ['hook', '1-27-0', '1-28-0', undefined],
  ['native', '1-27-0', '1-26-0', 'true'],
  ['native', '1-25-2', '1-26-0', undefined],
  ['native', '1-27-0', '1-28-0', undefined],
  ['job', '1-27-0', '1-26-0', 'true'],
  ['job', '1-26-0', '1-27-0', undefined],
  ['job', '', '1-26-0', undefined],
  ['early', '1-27-0', '1-26-0', 'true'],
  ['live', '1-27-0', '1-26-0', undefined],
  ['migrates', '1-27-0', '1-26-0', 'true'],
  ['early', '1-25-2', '1-26-0', undefined],
  ['job', '1-27-0', 'default', 'true'],
  ['hook', '1-26-0', 'canary', 'false'],
  ['hook', '1-26-0', 'canary', undefined, 32],
  ['sql', '1-27-0', '1-26-0', 'true'],
  ['small', '1-27-0', '1-26-0', 'true'],
  ['small', '1-25-2', '1-26-0', undefined],
  ['auto', '1-27-0', '1-26-0', 'true'],
  ['fitting', '1-27-0', '1-26-0', undefined],
  ['large', '1-27-0', '1-26-0', undefined],
  ['server', '1-27-0', '1-26-0', undefined],
] as const)
  test(`${spec} from ${from || 'no label'} to ${to} on Kubernetes 1.${kubernetesMinor ?? 33} needs ${annotation ? `nativeSidecar: ${annotation}` : 'no annotation'}`, () => {
    const pod = { metadata: { labels: { 'istio.io/rev': from } }, spec: specs[spec] };
    const [remark] = sidecarKindRemarks(
      { at: (_, path) => valueAt<JsonValue>(pod, path) },
      { revision: to, versionOf: versionOfRevision, kubernetesMinor },
    );
    assert.equal(/nativeSidecar: "(\w+)"/.exec(remark?.hint ?? '')?.[1], annotation);
  });
