import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clone, type JsonObject, nameOf, objectAt, objectsAt } from '../../std/json.ts';
import { defaultProxyResources } from '../../std/proxy-resources.ts';
import { addEnv, containersOf, findProxy, setContainers } from './container.ts';
import { defaultConfigText, defaultValuesText, inject, injectReview, ownerOf, parseInjector } from './index.ts';
import { annotationsOf } from './previous-injection.ts';

const values = defaultValuesText({ image: 'proxy:1.26.0', discovery: 'istiod:15012', revision: 'new' });
const config = parseInjector({ config: defaultConfigText(), values, mesh: '' });
const context = { config, revision: 'new', nativeSidecars: true, proxyEnv: {}, compat: 'fairway' } as const;

/** A pod after the injector and a later webhook. `sent` has the annotations of its creator. */
function changedPod({ sent = {}, revision = 'new' } = {}): JsonObject {
  const metadata = { name: 'web', namespace: 'shop' };
  const plain = { metadata, spec: { containers: [{ name: 'app', image: 'app' }] } };
  const pod = clone(inject({ ...context, revision, pod: plain, namespace: 'shop', owner: ownerOf(plain) }).pod);
  objectAt(pod, 'metadata')['managedFields'] = [{ fieldsV1: { 'f:metadata': { 'f:annotations': sent } } }];
  for (const container of containersOf(pod, 'initContainers'))
    Object.assign(container, { image: `mirror/${nameOf(container)}`, resources: { requests: { cpu: '7m' } } });
  const proxy = findProxy(pod) ?? {};
  addEnv(proxy, 'ROLE', 'reader');
  proxy['imagePullPolicy'] = 'Always';
  proxy['volumeMounts'] = [...objectsAt(proxy, 'volumeMounts'), { name: 'token', mountPath: '/token' }];
  objectAt(proxy, 'securityContext')['seccompProfile'] = { type: 'RuntimeDefault' };
  return pod;
}

/** The template's resources, with a default of a LimitRange. */
function setUsualResources(pod: JsonObject): void {
  const resources = {
    ...defaultProxyResources,
    limits: { ...defaultProxyResources.limits, 'ephemeral-storage': '1Gi' },
  };
  for (const container of containersOf(pod, 'initContainers')) container['resources'] = resources;
}

function patchOf(object: JsonObject): string {
  const result = injectReview({ object, namespace: 'shop' }, context);
  assert.ok(result.kind === 'injected');
  return JSON.stringify(result.patch);
}

test('a reinvocation keeps what other webhooks changed in the injected containers', () =>
  assert.equal(patchOf(changedPod()), '[]'));

test('a reinvocation follows the containers and annotations that other webhooks added', () => {
  const pod = changedPod();
  const added = { name: 'late', image: 'late', readinessProbe: { httpGet: { port: 81 } } };
  setContainers(pod, 'containers', [...containersOf(pod, 'containers'), added]);
  setUsualResources(pod);
  annotationsOf(pod)['sidecar.istio.io/proxyCPU'] = '321m';
  const patch = patchOf(pod);
  assert.match(patch, /ISTIO_KUBE_APP_PROBERS/);
  assert.match(patch, /321m/);
  assert.doesNotMatch(patch, /proxy:1\.26\.0/);
});

test('a proxy from the manifest or from another revision is replaced', () => {
  assert.match(patchOf(changedPod({ sent: { 'f:sidecar.istio.io/status': {} } })), /proxy:1\.26\.0/);
  assert.match(patchOf(changedPod({ revision: 'old' })), /proxy:1\.26\.0/);
});

test('a reinvocation keeps the arguments of a command that a webhook put before the proxy', () => {
  const pod = changedPod();
  Object.assign(findProxy(pod) ?? {}, { command: ['/vault/vault-env'], args: ['pilot-agent', 'proxy', 'sidecar'] });
  assert.equal(patchOf(pod), '[]');
});

test('a reinvocation keeps a hook that a webhook added to those of the proxy', () => {
  const pod = changedPod();
  objectAt(findProxy(pod) ?? {}, 'lifecycle')['postStart'] = { sleep: { seconds: 3 } };
  assert.equal(patchOf(pod), '[]');
});

test('a reinvocation keeps what a webhook changed in the injected volumes', () => {
  const pod = changedPod();
  for (const volume of objectsAt(objectAt(pod, 'spec'), 'volumes')) objectAt(volume, 'emptyDir')['sizeLimit'] = '100Mi';
  assert.equal(patchOf(pod), '[]');
});

test('a reinvocation keeps the image of a mirror if a webhook chose another kind of sidecar', () => {
  const pod = changedPod();
  annotationsOf(pod)['sidecar.istio.io/nativeSidecar'] = 'false';
  assert.doesNotMatch(patchOf(pod), /proxy:1\.26\.0|"restartPolicy":"Always"/);
});

test('a reinvocation keeps an init container that a webhook put before a native proxy', () => {
  const pod = changedPod();
  setContainers(pod, 'initContainers', [
    { name: 'copy-wrapper', image: 'copy' },
    ...containersOf(pod, 'initContainers'),
  ]);
  assert.equal(patchOf(pod), '[]');
});

test('a reinvocation does not rewrite the startup probe and postStart hook of a sidecar before a native proxy', () => {
  const pod = changedPod();
  const action = { httpGet: { path: '/h', port: 3501 } };
  const sidecar = { name: 'db', image: 'db', restartPolicy: 'Always', startupProbe: action, livenessProbe: action };
  setContainers(pod, 'initContainers', [
    { ...sidecar, lifecycle: { postStart: action } },
    ...containersOf(pod, 'initContainers'),
  ]);
  assert.match(patchOf(pod), /initContainers\/0\/livenessProbe/);
  assert.doesNotMatch(patchOf(pod), /initContainers\/0\/(?:startupProbe|lifecycle)/);
});

test("a reinvocation restores the pod's own resources that istiod has reset, and keeps those of another webhook", () => {
  const own = { name: 'istio-proxy', image: 'auto', resources: { limits: { memory: '8Gi' } } };
  const overrides = JSON.stringify({ initContainers: [own] });
  const [reset, changed] = [changedPod(), changedPod()];
  setUsualResources(reset);
  for (const pod of [reset, changed]) annotationsOf(pod)['proxy.istio.io/overrides'] = overrides;
  assert.match(patchOf(reset), /resources\/limits\/memory","value":"8Gi"/);
  assert.doesNotMatch(patchOf(changed), /\/resources/);
  annotationsOf(reset)['sidecar.istio.io/proxyCPU'] = '9m';
  assert.match(patchOf(reset), /resources\/limits\/memory","value":"8Gi"/);
});

const [sentStatus, mark] = [{ 'f:sidecar.istio.io/status': {} }, 'fairway.dev/reinjected'];

test('a pod that arrives injected is marked, so that a reinvocation keeps the changes', () => {
  const pod = changedPod({ sent: sentStatus });
  assert.match(patchOf(pod), /"add","path":"[^"]*reinjected"/);
  annotationsOf(pod)[mark] = 'true';
  assert.equal(patchOf(pod), '[]');
});

test('a pod that arrives with the mark loses it, and its proxy is replaced once', () => {
  const pod = changedPod({ sent: { ...sentStatus, [`f:${mark}`]: {} } });
  assert.equal(patchOf(pod), '[]');
  annotationsOf(pod)[mark] = 'true';
  assert.match(patchOf(pod), /"remove","path":"[^"]*reinjected".*proxy:1\.26\.0/);
});

test('a reinvocation keeps the pull policy of AlwaysPullImages', () => {
  const pod = changedPod();
  const own = { name: 'istio-proxy', image: 'auto', imagePullPolicy: 'IfNotPresent' };
  annotationsOf(pod)['proxy.istio.io/overrides'] = JSON.stringify({ initContainers: [own] });
  assert.doesNotMatch(patchOf(pod), /\/imagePullPolicy/);
});

for (const [setting, value, removed] of [
  ['proxyCPU', '200m', undefined],
  ['proxyCPU', '3', 'limits/cpu'],
  ['proxyCPULimit', '50m', 'requests/cpu'],
])
  test(`with ${setting}=${value} from a webhook, a reinvocation removes ${removed ?? 'none'} of the resources`, () => {
    const pod = changedPod();
    setUsualResources(pod);
    annotationsOf(pod)[`sidecar.istio.io/${setting}`] = value ?? '';
    assert.equal(/"remove","path":"[^"]*resources\/([^"]*)/.exec(patchOf(pod))?.[1], removed);
  });

test('a pod from a backup does not get back the mount of its removed token', () => {
  const pod = changedPod({ sent: sentStatus });
  const own = { name: 'istio-proxy', image: 'auto', volumeMounts: [{ name: 'kube-api-access-a', mountPath: '/sa' }] };
  annotationsOf(pod)['proxy.istio.io/overrides'] = JSON.stringify({ initContainers: [own] });
  assert.doesNotMatch(patchOf(pod), /kube-api-access-a/);
});

test('the annotations of an earlier webhook do not undo the changes of a later one', () => {
  const pod = changedPod();
  Object.assign(annotationsOf(pod), { 'sidecar.istio.io/proxyImage': 'r/other', 'sidecar.istio.io/proxyCPU': '9m' });
  assert.doesNotMatch(patchOf(pod), /\/image"|\/resources/);
});
