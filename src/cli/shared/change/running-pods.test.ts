import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject, injectingServer, longDrain } from '../testing/injecting-server.ts';
import { listServer } from '../testing/list-server.ts';
import { readRunningPodProblems } from './running-pods.ts';
import { newTrials, noTrials } from './trials.ts';

const [app, proxy, vault] = [{ name: 'app' }, { name: 'istio-proxy' }, { name: 'vault-agent-init' }];
const ownedBy = (kind: string) => ({
  name: 'web',
  namespace: 'shop',
  ownerReferences: [{ kind, name: 'web', controller: true }],
});
const kinds = new Map(Object.entries({ classic: false, native: true }));
const key = 'shop/Deployment/web';

for (const [to, spec, expected] of [
  ['classic', { initContainers: [proxy, vault], containers: [app] }, /run before a classic sidecar/],
  ['native', { initContainers: [vault], containers: [app, proxy] }, /run after the native sidecar/],
  ['classic', { initContainers: [proxy], containers: [app], restartPolicy: 'Never' }, /keeps them running/],
  ['classic', { initContainers: [{ name: 'istio-init' }, proxy], containers: [app] }, undefined],
  ['classic', { initContainers: [vault], containers: [app, proxy] }, undefined],
  ['native', { initContainers: [vault], containers: [proxy] }, undefined],
  ['native', { initContainers: [vault], containers: [app] }, undefined],
] as const)
  test(`two pods with ${JSON.stringify(spec)} before ${to} sidecars`, async () => {
    const pod = { metadata: ownedBy('ReplicaSet'), spec };
    const cluster = listServer({ pods: [pod, pod], replicasets: [{ metadata: ownedBy('Deployment') }] });
    const changes = [{ namespace: 'shop', from: to === 'native' ? 'classic' : 'native', to }];
    const read = (...reported: string[]) =>
      readRunningPodProblems(cluster, changes, { kinds, reported: new Set(reported) }, noTrials(cluster, []));
    const found = (await read()).map(({ path, message }) => [path, expected?.test(message)]);
    assert.deepEqual([found, await read(key)], [expected ? [[key, true]] : [], []]);
  });

const sleeps = {
  containers: [{ ...app, ports: [{ containerPort: 80 }], lifecycle: { preStop: { sleep: { seconds: 10 } } } }],
};
const fetches = { initContainers: [vault], containers: [app] };
const bypasses = { ...fetches, initContainers: [{ ...vault, securityContext: { runAsUser: 1337 } }] };
const choosing = (isNative: boolean) => ({ 'sidecar.istio.io/nativeSidecar': String(isNative) });
const [early, offline] = ['proxy-stops-first', 'init-without-network'];

for (const [what, from, to, spec, annotations, expected] of [
  ['sleeps', 'native', 'short', sleeps, {}, early],
  ['sleeps', 'long', 'short', sleeps, {}, early],
  ['sleeps', 'native', 'long', sleeps, {}, ''],
  ['sleeps', 'long', 'native', sleeps, {}, ''],
  ['already sleeps too long', 'short', 'short-2', sleeps, {}, ''],
  ['sleeps and sets its drain', 'native', 'short', sleeps, { 'proxy.istio.io/config': longDrain }, ''],
  ['sleeps and stays native', 'native', 'short', sleeps, choosing(true), ''],
  ['sleeps and stays classic', 'long', 'native', sleeps, choosing(false), early],
  ['sleeps and is kept classic', 'long', 'native', { ...fetches, ...sleeps }, {}, early],
  ['fetches', 'short', 'cni', fetches, {}, offline],
  ['fetches', 'native-cni', 'cni', fetches, {}, offline],
  ['fetches', 'short', 'native-cni', fetches, {}, ''],
  ['needs no network', 'cni', 'cni-2', fetches, {}, ''],
  ['fetches and stays classic', 'short', 'native-cni', fetches, choosing(false), offline],
  ["fetches as the proxy's user", 'short', 'cni', bypasses, {}, ''],
] as const)
  test(`a pod that ${what}, from ${from} to ${to}: [${expected}]`, async () => {
    const pod = inject({ metadata: { annotations }, spec }, from);
    const cluster = injectingServer({ pods: [pod, pod] });
    const [known, trials] = [{ kinds: new Map(), reported: new Set<string>() }, newTrials(cluster, [], 'default')];
    const found = await readRunningPodProblems(cluster, [{ namespace: 'shop', from, to }], known, trials);
    assert.equal(found.map(({ code }) => code).join(), expected);
  });
