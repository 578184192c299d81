import assert from 'node:assert/strict';
import { test } from 'node:test';
import { asNewPod } from './destination.ts';
import type { Pod } from './pod.ts';

const name = 'istio-proxy';
const [app, init] = [{ name: 'app' }, { name: 'istio-init' }];
const proxy = { name, image: 'proxyv2:old', env: [{ name: 'OLD' }] };
const appArmorKey = `container.apparmor.security.beta.kubernetes.io/${name}`;

/** The dry run of a pod with an injected proxy in `list`. */
function dryRun(list: 'containers' | 'initContainers', own?: object): Pod {
  const spec = { containers: [app], initContainers: [init] };
  spec[list].push(proxy);
  const status = { containers: [] as string[], initContainers: [init.name] };
  status[list].push(name);
  const annotations = {
    'sidecar.istio.io/status': JSON.stringify(status),
    'proxy.istio.io/overrides': JSON.stringify({ [list]: own === undefined ? [] : [own] }),
    [appArmorKey]: 'runtime/default',
  };
  return asNewPod({ metadata: { name: 'a', annotations }, spec }, 'b') as Pod;
}

for (const list of ['containers', 'initContainers'] as const) {
  test(`a dry run leaves out the proxy that was injected into ${list}`, () => {
    const { metadata, spec } = dryRun(list);
    assert.deepEqual(spec, { containers: [app], initContainers: [init] });
    assert.doesNotMatch(JSON.stringify(metadata), /istio-proxy/);
  });

  test(`a dry run has the workload's own proxy in the place of the one in ${list}`, () => {
    assert.deepEqual(dryRun(list, { name, env: [] }).spec.containers, [app, { name, image: 'auto', env: [] }]);
    assert.deepEqual(dryRun(list, { name, image: 'own' }).spec.containers, [app, { name, image: 'own' }]);
  });
}

test("a dry run keeps the workload's own native sidecar native", () => {
  const own = { name, image: 'own', restartPolicy: 'Always' };
  assert.deepEqual(dryRun('initContainers', own).spec, { containers: [app], initContainers: [init, own] });
});

test('a dry run keeps a proxy that no injector added', () => {
  const spec = { containers: [app, proxy] };
  assert.deepEqual((asNewPod({ metadata: { name: 'a' }, spec }, 'b') as Pod).spec, spec);
});
