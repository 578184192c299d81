import assert from 'node:assert/strict';
import { test } from 'node:test';
import { replicaRefusal, trialMs } from './index.ts';
import { injectedPod } from './testing/pod.ts';

for (const [what, name, readinessProbe, expectedMs] of [
  ['the defaults', 'app', {}, 33_000],
  ['a timeout within the period', 'app', { timeoutSeconds: 5 }, 37_000],
  ['a timeout above the period', 'app', { periodSeconds: 5, timeoutSeconds: 15 }, 52_000],
  ['a very slow probe', 'app', { periodSeconds: 600 }, 120_000],
  ['only the probe of the proxy', 'istio-proxy', {}, 0],
] as const)
  test(`the trial of a pod with ${what} takes ${expectedMs} ms`, () => {
    assert.equal(trialMs({ metadata: { name: 'web' }, spec: { containers: [{ name, readinessProbe }] } }), expectedMs);
  });

const ownerReferences = [{ kind: 'ReplicaSet', name: 'web', uid: 'u', controller: true }];
const states = { ready: {}, unready: { conditions: [] }, pending: { phase: 'Pending', conditions: [] } };
const replica = ([revision, state]: readonly [string, keyof typeof states], index: number) =>
  injectedPod(revision, { metadata: { name: `web-${index}`, ownerReferences }, status: states[state] });

for (const [others, expected] of [
  [{ new: ['unready'], old: ['ready'] }, 'web-1 was created with new and is not ready'],
  [{ new: ['unready', 'ready'] }, undefined],
  [{ new: ['pending'] }, undefined],
  [{ old: ['unready'] }, undefined],
] as const)
  test(`beside the replicas ${JSON.stringify(others)}, a pod ${expected ? 'stays' : 'moves'}`, () => {
    const pods = Object.entries<readonly (keyof typeof states)[]>(others)
      .flatMap(([revision, some]) => some.map((state) => [revision, state] as const))
      .map((each, index) => replica(each, index + 1));
    assert.equal(replicaRefusal(replica(['old', 'ready'], 0), 'new', pods)?.because, expected);
  });

for (const key of ['pod-template-hash', 'rollouts-pod-template-hash'])
  test(`the unready pod of a stuck roll-out with the label ${key} counts as a replica`, () => {
    const ofSet = (hash: string, name = 'web') => ({
      name: `${name}-${hash}-1`,
      labels: { [key]: hash },
      ownerReferences: [{ kind: 'ReplicaSet', name: `${name}-${hash}`, controller: true }],
    });
    const isRefusedBeside = (name: string): boolean => {
      const other = injectedPod('new', { metadata: ofSet('h2', name), status: states.unready });
      return replicaRefusal(injectedPod('old', { metadata: ofSet('h1') }), 'new', [other]) !== undefined;
    };
    assert.deepEqual(['web', 'cart'].map(isRefusedBeside), [true, false]);
  });

test('the unready pod of a stuck roll-out of a DeploymentConfig counts as a replica', () => {
  const ofController = (config: string, version: number) => ({
    name: `${config}-${version}-a`,
    labels: { deploymentconfig: config },
    ownerReferences: [{ kind: 'ReplicationController', name: `${config}-${version}`, controller: true }],
  });
  const isRefusedBeside = (config: string): boolean => {
    const other = injectedPod('new', { metadata: ofController(config, 4), status: states.unready });
    return replicaRefusal(injectedPod('old', { metadata: ofController('web', 3) }), 'new', [other]) !== undefined;
  };
  assert.deepEqual(['web', 'api'].map(isRefusedBeside), [true, false]);
});
