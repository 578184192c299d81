import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TransientError } from '../../core/std/errors.ts';
import type { PodHttp } from '../../ports/pod-http.ts';
import { DefectCheck } from './defect-check.ts';
import { SuccessorCheck } from './replace-defects.ts';
import { SimulatedPod } from './testing/simulated-pod.ts';

const name = 'outbound|80||web.team';
const serving = { isReady: true, isOpen: true, readyMs: 0, active: 0, quietMs: 0 };
const own = { ...serving, name: 'istio-proxy', isNew: false };
const bridge = { ...serving, name: 'fairway-proxy-1', isNew: true };

/** Only the old sidecar has an endpoint. Without `connections`, it does not list its endpoints in time. */
function answer(path: string, isOld: boolean, connections: number | undefined): Promise<string> {
  if (path === '/clusters' && connections === undefined) return Promise.reject(new TransientError('timed out'));
  const answers = {
    '/listeners': 'virtualInbound::0.0.0.0:15006\n',
    '/clusters': `${name}::10.0.0.1:80::cx_total::${connections}\n`,
    eds_cluster_config: `  "service_name": "${name}"\n`,
    endpoint_configs: isOld ? `  "cluster_name": "${name}",\n  "health_status": "HEALTHY"\n` : '',
  };
  return Promise.resolve(Object.entries(answers).find(([key]) => path.includes(key))?.[1] ?? '');
}

for (const [what, connections, isRescue, expected] of [
  ['a called Service without endpoints stops an upgrade', 1, false, /no endpoints for .*web\.team,/],
  ['a called Service without endpoints does not stop a rescue', 1, true, /^none$/],
  ['a Service that was never called needs no endpoints', 0, false, /^none$/],
  ['a list of endpoints that does not arrive does not stop an upgrade', undefined, false, /^none$/],
] as const) {
  test(`in place, ${what}`, async () => {
    const check = new DefectCheck((_, port, path) => answer(path, port === 15000, connections), { isRescue });
    assert.match((await check.check(bridge, own, [bridge])).defect ?? 'none', expected);
  });

  test(`in a new pod, ${what}`, async () => {
    const podHttp: PodHttp = async ({ pod, path }) => ({
      status: 200,
      body: await answer(path, pod === 'old', connections),
    });
    const { cluster } = new SimulatedPod().context();
    const check = new SuccessorCheck({ cluster, podHttp }, { namespace: 'shop', name: 'old', isRescue });
    assert.match((await check.check({ namespace: 'shop', name: 'new' })) ?? 'none', expected);
    assert.equal(check.uncheckedBecause(), undefined);
  });
}
