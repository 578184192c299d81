import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ApiServer } from '../../../ports/cluster.ts';
import { readSidecarRejections } from './sidecar-rejections.ts';
import { newTrials } from './trials.ts';

const tooLarge = 'maximum cpu usage per Container is 1, but limit is 2';
const privileged = 'violates PodSecurity "baseline:latest": container "istio-proxy"';
const namespaces = [
  { name: 'default', labels: {} },
  { name: 'shop', labels: { 'istio.io/rev': 'a-1', 'pod-security.kubernetes.io/enforce': 'restricted' } },
];

/** The problems of a change from a-1 to b-2. `reject` gets the JSON of each pod that is sent to shop. */
async function problemsWith(
  reject: (spec: string) => string | undefined,
  podSpec: object | 'no pod' = {},
): Promise<readonly string[]> {
  const send: ApiServer['send'] = ({ method, path, body }) => {
    const running = { metadata: { name: 'web', annotations: { 'sidecar.istio.io/status': '{}' } }, spec: podSpec };
    if (method === 'GET')
      return Promise.resolve({ status: 200, body: { items: podSpec === 'no pod' ? [] : [running] } });
    const { metadata, spec } = body as { metadata: { labels: Record<string, string> }; spec: { containers: object[] } };
    const message = path.includes('/shop/') ? reject(JSON.stringify({ spec, metadata })) : undefined;
    if (message !== undefined) return Promise.resolve({ status: 403, body: { message } });
    const revision = metadata.labels['istio.io/rev'];
    const proxy = { name: 'istio-proxy', image: revision, resources: { limits: { cpu: '2' } } };
    const annotations = { 'sidecar.istio.io/status': JSON.stringify({ revision }) };
    const pod = { metadata: { ...metadata, annotations }, spec: { containers: [...spec.containers, proxy] } };
    return Promise.resolve({ status: 201, body: pod });
  };
  const { problems } = await readSidecarRejections(
    { send },
    [{ namespace: 'shop', from: 'a-1', to: 'b-2' }],
    newTrials({ send }, namespaces),
  );
  return problems.map(({ severity, message }) => `${severity}: ${message}`);
}

test('Pod Security is also tried if a LimitRange rejects the usual size of both sidecars', async () => {
  const sized = (spec: string) => (spec.includes('"cpu":"2"') ? tooLarge : undefined);
  assert.deepEqual(await problemsWith(sized), []);
  const strict = (spec: string) => sized(spec) ?? (spec.includes('b-2') ? privileged : undefined);
  assert.deepEqual(await problemsWith(strict), [
    `error: the namespace rejects pods with the sidecar of b-2: ${privileged}`,
  ]);
});

test('a namespace that rejects every dry run gets a warning', async () => {
  assert.match((await problemsWith(() => tooLarge)).join(), /^warning: it is not known .* in shop, .* but limit is 2$/);
  const forbidden = 'User "ci" cannot create resource "pods"';
  assert.match((await problemsWith(() => forbidden)).join(), /^warning: it is not known whether Pod Security in shop/);
});

for (const [cause, severity] of [
  ["ValidatingAdmissionPolicy 'no-net-admin' denied request", 'error'],
  ['admission webhook "validate.kyverno.svc-fail" denied the request', 'error'],
  ['resources.requests: Invalid value: "250m": must be less than or equal to cpu limit of 200m', 'error'],
  ['failed calling webhook "validate.kyverno.svc-fail": EOF', 'warning'],
  ['exceeded quota: compute, requested: limits.cpu=2100m', 'warning'],
] as const)
  test(`a rejection of only the next sidecar is reported as ${severity}: ${cause}`, async () => {
    const problems = await problemsWith((spec) => (spec.includes('b-2') ? cause : undefined));
    assert.deepEqual(
      problems.map((each) => [each.split(':')[0], each.endsWith(cause)]),
      [[severity, true]],
    );
  });

test('a sidecar that has lost its seccomp profile is rejected, unless the workloads have one for the whole pod', async () => {
  const reject = (spec: string) =>
    spec.includes('"securityContext":{}') && spec.includes('b-2') ? privileged : undefined;
  assert.match((await problemsWith(reject)).join(), /^error: .* sidecar of b-2/);
  assert.match((await problemsWith(reject, 'no pod')).join(), /^error: .* sidecar of b-2/);
  assert.deepEqual(await problemsWith(reject, { securityContext: { seccompProfile: { type: 'RuntimeDefault' } } }), []);
});

test('without running pods, a sidecar is also tried with a profile for the whole pod', async () => {
  const reject = (spec: string) =>
    spec.includes('"securityContext":{}') || spec.includes('b-2') ? privileged : undefined;
  assert.match((await problemsWith(reject, 'no pod')).join(), /^error: .* sidecar of b-2/);
});

for (const [status, message, severity] of [
  [500, 'failed calling webhook "rev.object.sidecar-injector.istio.io": connection refused', 'error'],
  [422, 'Pod "fairway-doctor-x" is invalid: spec.containers[1].resources.requests: Invalid value: "2Gi"', 'error'],
  [403, privileged, 'warning'],
] as const)
  test(`a revision whose pods are rejected in other namespaces too is reported as ${severity}: ${message}`, async () => {
    const send: ApiServer['send'] = ({ method }) =>
      Promise.resolve(method === 'GET' ? { status: 200, body: { items: [] } } : { status, body: { message } });
    const found = await readSidecarRejections(
      { send },
      [{ namespace: 'shop', from: 'a-1', to: 'b-2' }],
      newTrials({ send }, namespaces),
    );
    assert.deepEqual([found.problems[0]?.severity, found.namespaces.length], [severity, Number(severity === 'error')]);
  });

test('a policy that exempts injected pods does not reject the next sidecar', async () => {
  const reject = (pod: string) =>
    pod.includes('b-2') && !pod.includes('sidecar.istio.io/status') ? 'denied' : undefined;
  assert.deepEqual(await problemsWith(reject), []);
});
