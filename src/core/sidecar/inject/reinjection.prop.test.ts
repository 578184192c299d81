import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { workload } from '../../../../test/istio/pods.ts';
import {
  defaultConfigText,
  defaultValuesText,
  InjectError,
  inject,
  injectReview,
  type JsonObject,
  ownerOf,
  parseInjector,
} from './index.ts';
import { normalize } from './schema/normalize.ts';
import { wholePod } from './schema/schema.ts';

const configOf = (image: string) =>
  parseInjector({
    config: defaultConfigText(),
    values: defaultValuesText({ image, discovery: 'istiod:15012', revision: '' }),
    mesh: '',
  });
const [one, two] = [configOf('registry.example/proxy:1'), configOf('registry.example/proxy:2')];

function run(pod: JsonObject, native: boolean, config = one): JsonObject {
  const shared = { nativeSidecars: native, proxyEnv: {}, compat: 'fairway', revision: '' } as const;
  return inject({ ...shared, config, pod, namespace: 'team-a', owner: ownerOf(pod) }).pod;
}

/** Pods that can be injected. */
const pods = workload.map((object): JsonObject => {
  const template = object['kind'] === 'Pod' ? object : ((object['spec'] as JsonObject)['template'] as JsonObject);
  const spec = { ...(template['spec'] as JsonObject) };
  // A user's volume with the name of an injected one cannot be distinguished from it later, and an unused one would
  // move within the list.
  if (spec['volumes'] !== undefined) spec['volumes'] = [{ name: 'data', emptyDir: {} }];
  return { spec, metadata: { name: 'web', namespace: 'team-a', ...(template['metadata'] as JsonObject) } };
});
const injectable = fc.tuple(pods, fc.boolean(), fc.boolean()).filter(([pod, native]) => {
  try {
    run(pod, native);
    return true;
  } catch (error) {
    if (error instanceof InjectError) return false;
    throw error;
  }
});

test('injecting a pod a second time does not change it', async () => {
  await fc.assert(
    fc.property(injectable, ([pod, native]) => {
      const once = run(pod, native);
      assert.deepEqual(run(once, native), once);
    }),
    { numRuns: 40 },
  );
});

test('injection with another revision or sidecar type replaces the first one completely', async () => {
  await fc.assert(
    fc.property(injectable, ([pod, native, other]) => {
      const direct = run(pod, other, two);
      const after = run(run(pod, native), other, two);
      assert.deepEqual(namesOf(after), namesOf(direct));
      assert.deepEqual(proxyOf(after), proxyOf(direct));
    }),
    { numRuns: 40 },
  );
});

const userVolumes: readonly JsonObject[] = [
  { name: 'istio-data', emptyDir: { sizeLimit: '1Gi' } },
  { name: 'istio-envoy', emptyDir: { medium: 'Memory', sizeLimit: '8Mi' } },
  { name: 'workload-socket', csi: { driver: 'csi.spiffe.io' } },
];
for (const volume of userVolumes)
  test(`later injections keep the user's volume ${JSON.stringify(volume)}`, () => {
    const spec = { containers: [{ name: 'app', image: 'app' }], volumes: [volume] };
    const once = run({ metadata: { name: 'web', namespace: 'team-a' }, spec }, true);
    assert.deepEqual(run(once, true), once);
    assert.deepEqual(
      listOf(run(once, false, two), 'volumes').find(({ name }) => name === volume['name']),
      volume,
    );
  });

test('the result is in canonical form', async () => {
  await fc.assert(
    fc.property(injectable, ([pod, native]) => {
      const once = run(pod, native);
      assert.deepEqual(normalize(wholePod(), once, ''), once);
    }),
    { numRuns: 30 },
  );
});

// A canonical pod shares the most parts with the result. A change to one of them would be missing in the patch.
test('an injection does not change the parts that it shares with the given pod', async () => {
  await fc.assert(
    fc.property(injectable, fc.constantFrom('fairway', 'istio'), ([pod, native, other], compat) => {
      for (const given of [normalize(wholePod(), pod, ''), run(pod, native)]) {
        const text = JSON.stringify(given);
        const context = { config: two, nativeSidecars: other, proxyEnv: {}, compat, revision: '' };
        injectReview({ object: given }, context);
        assert.equal(JSON.stringify(given), text);
      }
    }),
    { numRuns: 40 },
  );
});

function listOf(pod: JsonObject, list: string): readonly JsonObject[] {
  return ((pod['spec'] as JsonObject)[list] ?? []) as unknown as readonly JsonObject[];
}

function namesOf(pod: JsonObject): unknown {
  return ['containers', 'initContainers', 'volumes'].map((list) => listOf(pod, list).map(({ name }) => name));
}

function proxyOf(pod: JsonObject): unknown {
  return [...listOf(pod, 'containers'), ...listOf(pod, 'initContainers')].find(({ name }) => name === 'istio-proxy');
}
