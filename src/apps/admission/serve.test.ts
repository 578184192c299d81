import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { Agent, request as httpsRequest } from 'node:https';
import { after, before, test } from 'node:test';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import { promisify } from 'node:util';
import type { RuleFiles } from '../../core/admission/review/index.ts';
import type { Log } from '../../ports/log.ts';
import { issue, newAuthority } from './authority.ts';
import { type AdmissionPorts, type RunningAdmission, serveAdmission } from './serve.ts';
import type { Certificate } from './server.ts';
import { fakeCluster } from './testing/fake-cluster.ts';

const day = 86_400_000;
const now = Date.UTC(2026, 10, 30);
const lifetime = { nowMs: Date.now(), lifetimeMs: 3_600_000 };

let authority: Certificate;
const agents: Agent[] = [];
const running: RunningAdmission[] = [];
before(async () => {
  authority = await newAuthority(lifetime);
});
after(async () => {
  for (const agent of agents) agent.destroy();
  await Promise.all(running.map((server) => server.drain()));
});

interface Running {
  readonly server: RunningAdmission;
  readonly cluster: ReturnType<typeof fakeCluster>;
  readonly collections: () => number;
  readonly lines: { readonly level: string; readonly message: string; readonly fields: Record<string, unknown> }[];
  readonly setFiles: (files: RuleFiles) => void;
  readonly setCertificate: (certificate: Certificate) => void;
  readonly post: (path: string, body: unknown, headers?: Readonly<Record<string, string>>) => Promise<Reply>;
}

interface Reply {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly text: string;
  readonly response?: Readonly<Record<string, unknown>>;
}

/** Starts a server whose cluster has injectors for a-1 and b-2. */
async function start(
  rollouts = 'production: {b-2: 100}\n',
  pause = Promise.resolve(),
  more: Partial<AdmissionPorts> = {},
): Promise<Running> {
  let files: RuleFiles = { 'rollouts.yml': rollouts };
  let certificate = await issue(authority, ['localhost'], lifetime);
  const cluster = fakeCluster(({ path }) => ({ status: path in served ? 200 : 404, body: served[path] ?? {} }));
  let collections = 0;
  const lines: Running['lines'] = [];
  const line = (level: string) => (fields: object, message: string) =>
    void lines.push({ level, message, fields: fields as Record<string, unknown> });
  const log: Log = { debug: line('debug'), info: line('info'), warn: line('warn'), error: line('error') };
  const ports: AdmissionPorts = {
    ruleFiles: () => Promise.resolve(files),
    certificate: () => Promise.resolve(certificate),
    cluster,
    nowMs: () => now,
    pause: () => pause,
    collectGarbage: () => void collections++,
    log,
    ...more,
  };
  const at = { host: '127.0.0.1', port: 0 };
  const server = await serveAdmission(
    { listen: at, metrics: at, instance: 'test', pollMs: 5, drainDelayMs: 20, drainDeadlineMs: 1000 },
    ports,
  );
  running.push(server);
  for (const revision of ['a-1', 'b-2']) cluster.put('mutatingwebhookconfigurations', injector(revision));
  const agent = new Agent({ keepAlive: true, ca: authority.cert });
  agents.push(agent);
  return {
    server,
    cluster,
    collections: () => collections,
    lines,
    setFiles: (next) => (files = next),
    setCertificate: (next) => (certificate = next),
    post: (path, body, headers = {}) => send(agent, server.port, { path, body, headers }),
  };
}

interface Sent {
  readonly path: string;
  readonly body: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  readonly method?: string;
}

async function send(agent: Agent, port: number, { path, body, headers = {}, method = 'POST' }: Sent): Promise<Reply> {
  const { promise, resolve, reject } = Promise.withResolvers<Reply>();
  const sent = httpsRequest(
    { host: 'localhost', port, path, method, agent, headers: { 'content-type': 'application/json', ...headers } },
    (response) => {
      const chunks: Buffer[] = [];
      response.on('data', (chunk: Buffer) => chunks.push(chunk));
      response.on('end', () => {
        const text = Buffer.concat(chunks).toString('utf8');
        const parsed =
          response.statusCode === 200 ? (JSON.parse(text) as { response: Record<string, unknown> }) : undefined;
        resolve({
          status: response.statusCode ?? 0,
          headers: response.headers,
          text,
          ...(parsed === undefined ? {} : { response: parsed.response }),
        });
      });
    },
  );
  sent.on('error', reject);
  sent.end(typeof body === 'string' || body instanceof Uint8Array ? body : JSON.stringify(body));
  return promise;
}

function review(metadata: object, request: object = {}): object {
  return {
    apiVersion: 'admission.k8s.io/v1',
    kind: 'AdmissionReview',
    request: {
      uid: 'u-1',
      operation: 'CREATE',
      resource: { group: '', resource: 'pods' },
      namespace: 'shop',
      object: { metadata },
      ...request,
    },
  };
}

const injector = (revision: string): object => ({
  metadata: { uid: revision, name: revision },
  webhooks: [
    {
      rules: [{ operations: ['CREATE'], resources: ['pods'] }],
      objectSelector: { matchLabels: { 'istio.io/rev': revision } },
    },
  ],
});
const owned = (uid: string, days: number, owner?: object): object => ({
  metadata: {
    uid,
    name: uid,
    namespace: 'shop',
    creationTimestamp: new Date(now - days * day).toISOString(),
    ...(owner === undefined ? {} : { ownerReferences: [owner] }),
  },
});
const served: Readonly<Record<string, object>> = {
  '/apis/apps/v1/namespaces/shop/replicasets/clear': owned('clear', 90),
  '/apis/apps/v1/namespaces/shop/replicasets/picky': {
    ...owned('picky', 90),
    spec: { selector: { matchLabels: { 'istio.io/rev': 'a-1' } } },
  },
  '/apis/argoproj.io': { preferredVersion: { version: 'v1alpha1' } },
  '/apis/argoproj.io/v1alpha1': {
    resources: [
      { name: 'rollouts/status', kind: 'Rollout' },
      { name: 'rollouts', kind: 'Rollout' },
    ],
  },
};

const reference = (kind: string, uid: string) => ({ apiVersion: 'apps/v1', kind, name: uid, uid, controller: true });
const labelled = (revision: string, replicaSet?: string) => ({
  generateName: 'web-',
  labels: { 'istio.io/rev': revision },
  ...(replicaSet === undefined ? {} : { ownerReferences: [reference('ReplicaSet', replicaSet)] }),
});

function patchIn({ response }: Reply): unknown {
  const patch = response?.['patch'];
  return typeof patch === 'string' ? JSON.parse(Buffer.from(patch, 'base64').toString('utf8')) : undefined;
}

async function until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  for (let i = 0; i < 400; i++) {
    if (await holds()) return;
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
  assert.fail(`timed out: ${what}`);
}

async function metric(server: RunningAdmission, line: string): Promise<boolean> {
  return (await (await fetch(`http://127.0.0.1:${server.metricsPort}/metrics`)).text()).split('\n').includes(line);
}

test('a pod of an old workload gets the new revision, one of a young workload does not', async () => {
  const { server, cluster, post } = await start();
  cluster.sync();
  cluster.put('deployments', owned('web', 900));
  cluster.put('replicasets', owned('old', 30, reference('Deployment', 'web')));
  assert.deepEqual(patchIn(await post('/krispr', review(labelled('a-1', 'old')))), [
    { op: 'replace', path: '/metadata/labels/istio.io~1rev', value: 'b-2' },
  ]);
  cluster.put('replicasets', owned('young', 2, reference('Deployment', 'web')));
  assert.equal(patchIn(await post('/krispr?timeout=2s', review(labelled('a-1', 'old')))), undefined);
  cluster.remove('replicasets', 'young');
  assert.notEqual(patchIn(await post('/krispr', review(labelled('a-1', 'old')))), undefined);
  assert.ok(await metric(server, 'fairway_admission_labels_total{revision="b-2",because="age"} 2'));
  assert.ok(
    await metric(
      server,
      'fairway_admission_reviews_total{path="/krispr",verdict="leave",because="young",dry_run="false"} 1',
    ),
  );
});

test('the server is ready when all caches are complete, and not while it drains; it answers during the drain delay', async () => {
  const { promise: pause, resolve: endPause } = Promise.withResolvers<void>();
  const { server, cluster, post } = await start(undefined, pause);
  const ready = async () => (await fetch(`http://127.0.0.1:${server.metricsPort}/readyz`)).status;
  assert.equal(await ready(), 503);
  cluster.sync();
  assert.equal(await ready(), 200);
  assert.ok(
    cluster.followed.includes('controllerrevisions') &&
      cluster.followed.includes('cronjobs') &&
      cluster.followed.includes('namespaces'),
  );
  assert.equal((await post('/krispr', review(labelled('b-2')))).headers['connection'], 'keep-alive');
  const drained = server.drain();
  assert.equal(await ready(), 503);
  const last = await post('/krispr', review(labelled('b-2')));
  assert.deepEqual([last.status, last.headers['connection']], [200, 'close']);
  endPause();
  await drained;
  await assert.rejects(post('/krispr', review(labelled('b-2'))));
});

for (const resource of ['gateways', 'pods', 'meshes/default'])
  test(`the server waits for the ${resource}, but not for a list that it cannot get`, async () => {
    const { server, cluster } = await start();
    const ready = async () => (await fetch(`http://127.0.0.1:${server.metricsPort}/readyz`)).status;
    cluster.sync(resource, 'events');
    assert.equal(await ready(), 503);
    cluster.fail(resource);
    assert.equal(await ready(), 200);
  });

test('events that the API server did not send are a metric', async () => {
  const { server } = await start();
  const line = 'fairway_admission_cache_missed_total{resource="replicasets.apps"} 2';
  assert.deepEqual([await metric(server, line), await metric(server, line)], [true, true]);
});

test('a new server is not ready while API servers call an injector that it does not have, and logs that once', async () => {
  let nowMs = now;
  const { server, cluster, lines } = await start(undefined, undefined, { nowMs: () => nowMs });
  const name = 'istio-fairway-inject-gone';
  cluster.put('mutatingwebhookconfigurations', injector(name));
  cluster.sync();
  assert.equal(server.isReady(), false);
  nowMs += 3_600_000;
  assert.equal(server.isReady(), false);
  assert.deepEqual(
    lines.filter(({ level }) => level === 'error').map(({ fields }) => fields),
    [{ configuration: name }],
  );
  cluster.remove('mutatingwebhookconfigurations', name);
  assert.equal(server.isReady(), true);
  cluster.put('mutatingwebhookconfigurations', injector(name));
  assert.equal(server.isReady(), true);
});

test('garbage is collected once, before the server is ready', async () => {
  const { server, cluster, collections } = await start();
  assert.deepEqual([server.isReady(), collections()], [false, 0]);
  cluster.sync();
  assert.deepEqual([server.isReady(), server.isReady(), collections()], [true, true, 1]);
});

test('a warning becomes one Event of the workload, and none in a dry run', async () => {
  const { cluster, post, lines } = await start();
  cluster.sync();
  const pod = labelled('a-0', 'unknown');
  const posted = () => cluster.sent.filter(({ method }) => method === 'POST');
  const dry = await post('/krispr', review(pod, { dryRun: true }));
  assert.equal(posted().length, 0);
  for (let i = 0; i < 3; i++) await post('/krispr', review(pod));
  assert.deepEqual(dry.response?.['warnings'], ['krispr: no injector serves revision a-0: using b-2']);
  assert.equal(posted().length, 1);
  const [event] = posted();
  assert.equal(event?.path, '/apis/events.k8s.io/v1/namespaces/shop/events');
  const { reason, regarding, note } = event.body as Record<string, unknown>;
  assert.deepEqual(
    { reason, regarding, note },
    {
      reason: 'KrisprUnserved',
      regarding: { kind: 'ReplicaSet', namespace: 'shop', name: 'unknown' },
      note: 'no injector serves revision a-0: using b-2',
    },
  );
  assert.equal(lines.filter(({ message }) => message === 'pod labelled').length, 4);
});

test('until the caches are complete, no workload is treated as old and no revision as unserved', async () => {
  const { cluster, post } = await start();
  cluster.put('statefulsets', owned('old', 30));
  const verdict = async (revision: string) =>
    (await post('/krispr', review(labelled(revision, 'old')))).response?.['auditAnnotations'];
  assert.deepEqual(await verdict('a-1'), { verdict: 'leave owner-unknown' });
  assert.deepEqual(await verdict('gone'), { verdict: 'leave owner-unknown' });
  cluster.sync();
  assert.deepEqual(await verdict('a-1'), { verdict: 'label age', revision: 'a-1 -> b-2' });
  assert.deepEqual(await verdict('gone'), { verdict: 'label unserved', revision: 'gone -> b-2' });
});

test('a ReplicaSet without an owner is known after its selector was read', async () => {
  const { cluster, post } = await start();
  cluster.sync();
  for (const name of ['clear', 'picky', 'lost']) cluster.put('replicasets', owned(name, 90));
  const verdict = async (name: string) =>
    (await post('/krispr', review(labelled('a-1', name)))).response?.['auditAnnotations'];
  assert.deepEqual(await verdict('clear'), { verdict: 'label age', revision: 'a-1 -> b-2' });
  assert.deepEqual(await verdict('picky'), { verdict: 'leave selector' });
  assert.deepEqual(await verdict('lost'), { verdict: 'leave owner-unknown' });
});

test('a pod keeps its label while a Service selects it by that label', async () => {
  const { cluster, post } = await start();
  cluster.sync();
  const verdict = async () => (await post('/krispr', review(labelled('a-0')))).response?.['warnings'];
  cluster.put('services', { ...owned('front', 1), spec: { selector: { 'istio.io/rev': 'a-0' } } });
  assert.deepEqual(await verdict(), ['krispr: label not changed: Service/front selects its pods by it']);
  cluster.put('services', { ...owned('front', 1), spec: { selector: { app: 'web' } } });
  assert.deepEqual(await verdict(), ['krispr: no injector serves revision a-0: using b-2']);
});

test('kinds of fairway.yml are watched; a kind that the cluster does not serve is logged', async () => {
  const { cluster, setFiles, post, lines } = await start();
  cluster.sync();
  const kinds = ['Rollout', 'Gone'].map((kind) => `{apiVersion: argoproj.io, kind: ${kind}, template: /spec/template}`);
  const owner = { apiVersion: 'argoproj.io/v1alpha1', kind: 'Rollout', name: 'web', uid: 'web', controller: true };
  const pod = review({ ...labelled('a-1'), ownerReferences: [owner] });
  assert.deepEqual((await post('/krispr', pod)).response?.['auditAnnotations'], { verdict: 'leave young' });
  setFiles({ 'rollouts.yml': 'production: {b-2: 100}\n', 'fairway.yml': `kinds: [${kinds.join(', ')}]\n` });
  await until('the kinds', () => lines.some(({ fields }) => fields['kind'] === 'Gone'));
  assert.ok(cluster.followed.includes('rollouts'));
  cluster.put('rollouts', owned('web', 90));
  assert.deepEqual((await post('/krispr', pod)).response?.['auditAnnotations'], {
    verdict: 'label age',
    revision: 'a-1 -> b-2',
  });
});

test('the shutdown guard is in the same patch if an injector selects the pod', async () => {
  const { server, cluster, setFiles, post } = await start();
  setFiles({ 'rollouts.yml': 'production: {b-2: 100}\n', 'fairway.yml': 'mutators: {shutdown-guard: {seconds: 6}}\n' });
  cluster.put('namespaces', { metadata: { uid: 'n', name: 'shop', labels: {} } });
  cluster.sync();
  const spec = { containers: [{ name: 'app' }], terminationGracePeriodSeconds: 30 };
  const sent = (revision: string) => post('/krispr', review({}, { object: { metadata: labelled(revision), spec } }));
  const paths = async (revision: string) =>
    ((patchIn(await sent(revision)) as { path: string }[] | undefined) ?? []).map(({ path }) => path);
  const guarded = ['/spec/containers/0/lifecycle', '/spec/terminationGracePeriodSeconds', '/metadata/annotations'];
  await until('the rules', async () => (await paths('b-2')).length > 0);
  assert.deepEqual(await paths('b-2'), guarded);
  assert.deepEqual(await paths('gone'), ['/metadata/labels/istio.io~1rev', ...guarded]);
  assert.ok(await metric(server, 'fairway_admission_guarded_total 3'));
  cluster.remove('mutatingwebhookconfigurations', 'b-2');
  assert.deepEqual(await paths('b-2'), []);
});

test('pods in an ambient namespace, on the host network or opted out stay unchanged', async () => {
  const { cluster, post } = await start();
  cluster.put('namespaces', { metadata: { uid: 'n', name: 'mist', labels: { 'istio.io/dataplane-mode': 'ambient' } } });
  const spec = { hostNetwork: true };
  const outside = [
    review(labelled('gone'), { namespace: 'mist' }),
    review({}, { object: { metadata: labelled('gone'), spec } }),
    review({ ...labelled('gone'), annotations: { 'sidecar.istio.io/inject': 'false' } }),
  ];
  for (const body of outside)
    assert.deepEqual((await post('/krispr', body)).response?.['auditAnnotations'], { verdict: 'leave outside' });
});

test('an edit of the files is applied at once; after an invalid edit the last valid rules stay in use', async () => {
  const { server, setFiles, post } = await start('production: {a-1: 100}\n');
  const audit = async () => (await post('/krispr', review(labelled('c-9')))).response?.['auditAnnotations'];
  setFiles({
    'rollouts.yml': 'production: {b-2: 100}\n',
    'fairway.yml': 'revisions: {b-2: {}, c-9: {retired: true}}\n',
  });
  await until('the edit', async () => JSON.stringify(await audit()).includes('c-9 -> b-2'));
  setFiles({ 'rollouts.yml': 'production: {b-2: 99}\n' });
  await until('the broken edit', () => metric(server, 'fairway_admission_rules_broken 1'));
  assert.deepEqual(await audit(), { verdict: 'label retired', revision: 'c-9 -> b-2' });
});

test('a server without --cluster raises its alert when a cluster gets its own rules', async () => {
  const { server, setFiles } = await start('production: {a-1: 100}\n');
  setFiles({ 'rollouts.yml': 'production: {b-2: 100}\n', 'fairway.yml': 'clusters: {eu: {exclude: [shop]}}\n' });
  await until('the alert', () => metric(server, 'fairway_admission_rules_broken 1'));
  setFiles({ 'rollouts.yml': 'production: {b-2: 100}\n', 'fairway.yml': 'clusters: {eu: {}}\n' });
  await until('its end', () => metric(server, 'fairway_admission_rules_broken 0'));
});

test('an injector starts with invalid rules; Krispr changes no pod until they are valid', async () => {
  const inject = { revisions: ['b-2'], compat: 'fairway' } as const;
  const { server, setFiles, post } = await start('production: {a-1: 99}\n', undefined, { inject });
  const audit = async () => (await post('/krispr', review(labelled('b-2')))).response?.['auditAnnotations'];
  assert.deepEqual(await audit(), { verdict: 'leave outside' });
  assert.ok(await metric(server, 'fairway_admission_rules_broken 1'));
  setFiles({ 'rollouts.yml': 'production: {b-2: 100}\n' });
  await until('the valid files', async () => JSON.stringify(await audit()).includes('leave current'));
});

test('the server does not start with invalid rules', async () => {
  await assert.rejects(start('production: {a-1: 99}\n'), /99/);
});

const refusals: readonly (readonly [what: string, sent: Partial<Sent>, status: number])[] = [
  ['another method', { method: 'GET', body: '' }, 405],
  ['another path', { path: '/other' }, 404],
  ['a path below', { path: '/krispr/x' }, 404],
  ['another content type', { headers: { 'content-type': 'application/yaml' } }, 415],
  ['no body', { body: '' }, 400],
  ['half a body', { body: '{"kind":' }, 400],
  ['a body with too many levels', { body: `${'['.repeat(100_000)}${']'.repeat(100_000)}` }, 400],
  ['a body beyond the limit', { body: Buffer.alloc(7 * 2 ** 20 + 1, 0x20) }, 413],
  ['no review', { body: '{"kind":"Pod"}' }, 400],
  ['no uid', { body: review({}, { uid: undefined }) }, 400],
];
test('requests that are not reviews are rejected, and the server keeps running', async () => {
  const { server, post } = await start();
  for (const [what, sent, status] of refusals) {
    const agent = new Agent({ ca: authority.cert });
    const reply = await send(agent, server.port, { path: '/krispr', body: review(labelled('b-2')), ...sent }).catch(
      (error: Error) => error,
    );
    // The server may answer and close the connection before it has read the whole body.
    if (reply instanceof Error) assert.equal(status, 413, `${what}: ${reply.message}`);
    else assert.deepEqual([what, reply.status], [what, status]);
  }
  assert.equal(
    (await post('/krispr', review({ ...labelled('b-2'), annotations: { big: 'x'.repeat(4 * 2 ** 20) } }))).status,
    200,
  );
  assert.ok(await metric(server, 'fairway_admission_in_flight 0'));
});

test('a new certificate is used for new connections, open ones continue, and an invalid certificate is not used', async () => {
  const { server, setCertificate, post, lines } = await start(undefined, undefined, { nowMs: () => lifetime.nowMs });
  const serial = async (): Promise<string> => {
    const socket: TLSSocket = connectTls({
      host: 'localhost',
      port: server.port,
      ca: authority.cert,
      servername: 'localhost',
    });
    await new Promise((resolve) => socket.once('secureConnect', resolve));
    const { serialNumber } = socket.getPeerCertificate();
    socket.destroy();
    return serialNumber;
  };
  await post('/krispr', review(labelled('b-2')));
  const first = await serial();
  setCertificate(await issue(authority, ['localhost'], lifetime));
  await until('the new certificate', async () => (await serial()) !== first);
  const second = await serial();
  assert.equal((await post('/krispr', review(labelled('b-2')))).status, 200);
  const [one, other] = [
    await issue(authority, ['localhost'], lifetime),
    await issue(authority, ['localhost'], lifetime),
  ];
  for (const broken of [
    { cert: 'broken', key: 'broken' },
    { cert: '', key: one.key },
    { cert: one.cert, key: '' },
    { cert: one.cert, key: other.key },
    await issue(authority, ['localhost'], { ...lifetime, nowMs: lifetime.nowMs - 2 * lifetime.lifetimeMs }),
  ]) {
    const errors = (): number =>
      lines.filter(({ level, message }) => level === 'error' && message.includes('certificate')).length;
    const errorsBefore = errors();
    setCertificate(broken);
    await until('the error', () => errors() > errorsBefore);
    assert.equal(await serial(), second);
  }
});

test('a client that sends each review right after the last answer keeps its connection', async () => {
  const { server } = await start();
  // Another process, so that it can answer before this one has handled the end of its write.
  const client = `const https = require('node:https');
    const agent = new https.Agent({ keepAlive: true, maxSockets: 1, rejectUnauthorized: false });
    const options = { port: ${server.port}, host: '127.0.0.1', path: '/krispr', method: 'POST', agent, headers: { 'content-type': 'application/json' } };
    const send = (left) => left === 0 ? agent.destroy() : https.request(options, (r) => r.resume().on('end', () => setImmediate(send, left - 1))).end(process.argv[1]);
    send(500);`;
  await promisify(execFile)(process.execPath, [
    '-e',
    client,
    JSON.stringify(review({ labels: { 'istio.io/rev': 'b-2' } })),
  ]);
});

test("the warnings about a pod's own values are in the Event too", async () => {
  const { cluster, post } = await start();
  cluster.sync();
  await post('/krispr', review({ ...labelled('a-0', 'unknown'), annotations: { 'sidecar.istio.io/inject': 'yes' } }));
  const event = cluster.sent.find(({ method }) => method === 'POST');
  assert.match(JSON.stringify(event?.body), /using b-2; sidecar.istio.io\/inject is /);
});
