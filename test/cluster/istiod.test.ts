// Sends random pods to a real istiod and to Fairway's server with `--compat istio`, over TLS and with the same
// ConfigMaps and nodes, and compares the results. Every difference is a bug.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { Agent, request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import * as fc from 'fast-check';
import type { Connection } from '../../src/adapters/kube/connect.ts';
import { asNewPod, type Pod } from '../../src/core/sidecar/handover/index.ts';
import { applyPatch, type JsonObject, type PatchOperation } from '../../src/core/sidecar/inject/index.ts';
import { normalize } from '../../src/core/sidecar/inject/schema/normalize.ts';
import { wholePod } from '../../src/core/sidecar/inject/schema/schema.ts';
import { clone } from '../../src/core/std/json.ts';
import { podOf } from '../istio/golden.ts';
import { workload } from '../istio/pods.ts';
import { install } from './install.ts';
import { apply, clusterDown, clusterUp, fairway, kubectl, runRig, until } from './kube.ts';
import { startReplica, stopReplicas } from './replica.ts';

const revision = '1-25-2';
const folder = mkdtempSync(join(tmpdir(), 'fairway-istiod-'));
let connection: Connection;
/** That of istiod, then that of Fairway. */
const webhooks: Webhook[] = [];

interface Webhook {
  readonly review: (pod: JsonObject) => Promise<Verdict>;
  readonly close: () => void;
}

interface Verdict {
  readonly allowed: boolean;
  readonly message: string;
  readonly patch: readonly PatchOperation[];
}

before(async () => {
  connection = await clusterUp();
  runRig('istio', revision);
  writeFileSync(join(folder, 'rollouts.yml'), `production: {${revision}: 100}\n`);
  const served = ['--config', folder, '--inject', revision];
  await install(...served);
  const { port } = await startReplica(...served, '--compat', 'istio');
  const istiod = runRig('istiod', revision).trim();
  webhooks.push(await connectTo(`https://${istiod}:15017/inject`, `istio-sidecar-injector-${revision}`));
  webhooks.push(await connectTo(`https://127.0.0.1:${port}/inject/${revision}`, `istio-fairway-inject-${revision}`));
});
after(async () => {
  for (const { close } of webhooks) close();
  await stopReplicas();
  clusterDown(connection);
  rmSync(folder, { recursive: true });
});

/** Connects as the API server does, with the caBundle of the configuration and the name of the Service. */
async function connectTo(url: string, configuration: string): Promise<Webhook> {
  let found: Called | undefined;
  await until(`${configuration} can be called`, () => (found = called(configuration)) !== undefined);
  const { service, caBundle } = found as Called;
  const agent = new Agent({ keepAlive: true, ca: caBundle, servername: `${service.name}.${service.namespace}.svc` });
  return { review: (pod) => review(url, agent, pod), close: () => agent.destroy() };
}

interface Called {
  readonly service: { readonly name: string; readonly namespace: string };
  readonly caBundle: Buffer;
}

function called(configuration: string): Called | undefined {
  const object = JSON.parse(kubectl(['get', 'mutatingwebhookconfiguration', configuration, '-o', 'json'])) as {
    webhooks: readonly [{ clientConfig: { service: Called['service']; caBundle?: string } }];
  };
  const { service, caBundle } = object.webhooks[0].clientConfig;
  return caBundle === undefined ? undefined : { service, caBundle: Buffer.from(caBundle, 'base64') };
}

async function review(url: string, agent: Agent, object: JsonObject): Promise<Verdict> {
  const kind = { group: '', version: 'v1', kind: 'Pod' };
  const resource = { group: '', version: 'v1', resource: 'pods' };
  const reviewRequest = { uid: 'u', kind, resource, operation: 'CREATE', namespace: 'team-a', object, dryRun: false };
  const sent = request(url, { method: 'POST', agent, headers: { 'content-type': 'application/json' } });
  const answered = new Promise<unknown>((resolve, reject) => {
    sent.on('response', (response) => void json(response).then(resolve, reject)).on('error', reject);
  });
  sent.end(JSON.stringify({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request: reviewRequest }));
  const { response } = (await answered) as {
    response: { allowed: boolean; patch?: string; status?: { message?: string } };
  };
  const patch = JSON.parse(Buffer.from(response.patch ?? 'W10=', 'base64').toString('utf8')) as PatchOperation[];
  return { allowed: response.allowed, message: response.status?.message ?? '', patch };
}

async function pods(seed: number): Promise<readonly JsonObject[]> {
  return (await fc.sample(workload, { seed, numRuns: 300 })).map((object) => encoded(podOf(object) ?? object));
}

/** The pod as an API server encodes it: containers always have `resources`, which istiod's patches require. */
function encoded(pod: JsonObject): JsonObject {
  const spec = { ...(pod['spec'] as JsonObject) };
  for (const list of ['initContainers', 'containers'])
    if (spec[list] !== undefined)
      spec[list] = (spec[list] as JsonObject[]).map((container) => ({
        ...container,
        resources: container['resources'] ?? {},
      }));
  return { ...pod, spec };
}

test('300 random pods with native sidecars are injected as by istiod', async () => compare(await pods(3)));

test('a pod with its own status port keeps its metrics if istiod injects it after Fairway', async () => {
  const annotations = { 'status.sidecar.istio.io/port': '16020', 'prometheus.io/port': '9090' };
  const spec = { containers: [{ name: 'app', image: 'app:1' }] };
  const file = join(folder, 'pod.json');
  writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'own', annotations }, spec }));
  const { stdout, stderr } = await fairway('inject', '--proxy-image', 'proxyv2:1.25.2', '--revision', revision, file);
  const pod = encoded(
    JSON.parse(kubectl(['create', '--dry-run=client', '-o', 'json', '-f', '-'], stdout)) as JsonObject,
  );
  const verdict = await webhooks[0]?.review(pod);
  assert.ok(verdict?.allowed, stderr + verdict?.message);
  const scraped = JSON.stringify(result(pod, verdict)).match(/(?<=ISTIO_PROMETHEUS_ANNOTATIONS[^}]*)\d{4,}/g);
  assert.deepEqual(scraped, ['9090']);
});

for (const wasNative of [false, true])
  test(`the dry run of a move from a ${wasNative ? 'native' : 'classic'} sidecar to the other kind gets one proxy, with the new image`, async () => {
    const key = 'sidecar.istio.io/nativeSidecar';
    const inject = async (pod: object): Promise<Pod> => {
      const sent = encoded(JSON.parse(JSON.stringify(pod)) as JsonObject);
      return result(sent, await (webhooks[0] as Webhook).review(sent)) as unknown as Pod;
    };
    const proxiesOf = ({ spec }: Pod) =>
      [...spec.containers, ...(spec.initContainers ?? [])].filter(({ name }) => name === 'istio-proxy');
    const metadata = { name: 'web', annotations: { [key]: String(wasNative) } };
    const running = await inject({ metadata, spec: { containers: [{ name: 'app', image: 'app:1' }] } });
    const images = proxiesOf(running).map(({ image }) => image);
    Object.assign(proxiesOf(running)[0] ?? {}, { image: 'proxyv2:old' });
    Object.assign(running.metadata.annotations ?? {}, { [key]: String(!wasNative) });
    const next = proxiesOf(await inject(asNewPod(running, revision)));
    assert.deepEqual(
      next.map(({ image }) => image),
      images,
    );
  });

test('300 random pods with classic sidecars, because of an old node, are injected as by istiod', async () => {
  apply({ apiVersion: 'v1', kind: 'Node', metadata: { name: 'old' } });
  const status = JSON.stringify({ status: { nodeInfo: { kubeletVersion: 'v1.32.4' } } });
  kubectl(['patch', 'node', 'old', '--subresource', 'status', '--type', 'merge', '-p', status]);
  const plain = { metadata: { name: 'plain' }, spec: { containers: [{ name: 'app', image: 'app:1' }] } };
  for (const { review: ask } of webhooks)
    await until('a classic sidecar', async () => !isNative(result(plain, await ask(plain))));
  await compare(await pods(4));
});

function isNative(pod: JsonObject): boolean {
  const { initContainers = [] } = pod['spec'] as { initContainers?: readonly { name: string }[] };
  return initContainers.some(({ name }) => name === 'istio-proxy');
}

async function compare(objects: readonly JsonObject[]): Promise<void> {
  const different: string[] = [];
  let rejected = 0;
  for (const pod of objects) {
    const [theirs, ours] = await Promise.all(webhooks.map(({ review: ask }) => ask(pod)));
    if (theirs?.allowed === false) rejected++;
    const problem = theirs && ours ? difference(pod, theirs, ours) : 'a webhook is missing';
    if (problem !== undefined) different.push(`${JSON.stringify(pod)}\n${problem}`);
  }
  assert.equal(
    different.length,
    0,
    `${different.length} of ${objects.length} differ\n${different.slice(0, 3).join('\n')}`,
  );
  assert.ok(rejected > 0 && rejected < objects.length / 2, `${rejected} rejected`);
}

function difference(pod: JsonObject, theirs: Verdict, ours: Verdict): string | undefined {
  if (!theirs.allowed || !ours.allowed)
    return theirs.allowed === ours.allowed ? undefined : `istiod: ${theirs.message}\nours: ${ours.message}`;
  try {
    assert.deepEqual(result(pod, ours), result(pod, theirs));
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

/**
 * The pod after the patch, in the form of the API's schema, so that differences between encoders do not count.
 * The random pods use one object in several places, which `structuredClone` would keep.
 */
function result(pod: JsonObject, { patch }: Verdict): JsonObject {
  return normalize(wholePod(), applyPatch(clone(pod), patch), '');
}
