import assert from 'node:assert/strict';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { afterEach, describe, test } from 'node:test';
import { defaultTiming } from '../../core/admission/lease/index.ts';
import type { ClusterRequest, ClusterResponse } from '../../ports/cluster.ts';
import { createLeaderElector } from './leader-elector.ts';
import { type OwnAuthority, startAuthority } from './own-authority.ts';
import { fakeCluster } from './testing/fake-cluster.ts';

/** A minimal API server: objects by path, resource versions, conflicts, and merge patches of webhooks. */
function store() {
  const objects = new Map<string, { resourceVersion: number; body: Record<string, unknown> }>();
  let version = 1;
  const put = (path: string, body: object): ClusterResponse => {
    const stored = {
      ...body,
      metadata: { uid: path, ...(body as { metadata?: object }).metadata, resourceVersion: String(++version) },
    };
    objects.set(path, { resourceVersion: version, body: stored });
    return { status: 200, body: stored };
  };
  const answer = ({ method, path, body }: ClusterRequest): ClusterResponse => {
    const objectPath = method === 'POST' ? `${path}/${(body as { metadata: { name: string } }).metadata.name}` : path;
    const found = objects.get(objectPath);
    if (method === 'POST')
      return found === undefined ? { ...put(objectPath, body as object), status: 201 } : { status: 409, body: {} };
    if (found === undefined) return { status: 404, body: {} };
    if (method === 'GET') return { status: 200, body: found.body };
    if (method === 'PATCH' && Array.isArray(body))
      return put(objectPath, { ...found.body, webhooks: (body as readonly { value: unknown }[]).at(-1)?.value });
    if (method === 'PATCH') return put(objectPath, merged(found.body, body as { webhooks: Webhook[] }));
    const requestedVersion = (body as { metadata: { resourceVersion: string } }).metadata.resourceVersion;
    return requestedVersion === String(found.resourceVersion)
      ? put(objectPath, body as object)
      : { status: 409, body: {} };
  };
  return { put, answer, get: (path: string) => objects.get(path)?.body };
}

interface Webhook {
  readonly name: string;
  readonly clientConfig: { readonly caBundle?: string; readonly service?: object };
}

function merged(body: Record<string, unknown>, patch: { readonly webhooks: readonly Webhook[] }): object {
  const webhooks = (body['webhooks'] as readonly Webhook[]).map((webhook) => {
    const change = patch.webhooks.find(({ name }) => name === webhook.name);
    return { ...webhook, clientConfig: { ...webhook.clientConfig, ...change?.clientConfig } };
  });
  return { ...body, webhooks };
}

const configurationPath = '/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations/fairway-1-krispr';
const service = { name: 'fairway-admission', namespace: 'fairway-system' };
const quiet = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };
const started: OwnAuthority[] = [];

const minute = 60_000;

/** Replicas that share a store, and a clock that the test sets. */
function replicas(...names: readonly string[]) {
  const objects = store();
  objects.put(configurationPath, {
    webhooks: [
      { name: 'krispr.fairway.dev', clientConfig: { service } },
      { name: 'of.another.service', clientConfig: { service: { name: 'other', namespace: 'x' }, caBundle: 'theirs' } },
    ],
  });
  let nowMs = Date.UTC(2026, 10, 30);
  let reads = 0;
  const [unserved, readOnly] = [new Set<string>(), new Set<string>()];
  const runs = async (count: number): Promise<void> => {
    const expected = reads + count + 1;
    await until(() => reads >= expected);
  };
  const warnings: object[] = [];
  const answer = (request: ClusterRequest): ClusterResponse => {
    if (
      request.path.endsWith('/forbidden') ||
      (request.method !== 'GET' && readOnly.has(request.path.split('/').at(-1) ?? ''))
    )
      return { status: 403, body: {} };
    if (request.path.endsWith('/secrets/fairway-admission-ca') && request.method === 'GET') reads++;
    return objects.answer(request);
  };
  const start = (name: string, configuration = 'istio-fairway-inject-not-applied', skewMs = 0): OwnAuthority => {
    const cluster = fakeCluster((request) => ({
      ...answer(request),
      ...(skewMs !== 0 && request.readsDate && { dateMs: nowMs }),
    }));
    const elector = createLeaderElector({
      cluster,
      namespace: service.namespace,
      lease: 'lease',
      candidate: { name, timing: defaultTiming },
      nowMs: () => nowMs,
      wallMs: () => nowMs,
    });
    const authority = startAuthority({
      cluster,
      elector,
      namespace: service.namespace,
      secret: 'fairway-admission-ca',
      service: service.name,
      configurations: ['fairway-1-krispr', configuration],
      isServed: (each) => !unserved.has(each),
      policy: { rootLifeMs: 600 * minute, leafLifeMs: 60 * minute, settleMs: 5 * minute },
      intervalMs: 1,
      nowMs: () => nowMs + skewMs,
      log: { ...quiet, warn: (fields) => warnings.push(fields) },
    });
    started.push(authority);
    return authority;
  };
  return {
    unserved,
    readOnly,
    kept: objects,
    all: names.map((name) => start(name)),
    start,
    warnings,
    advance: (ms: number) => (nowMs += ms),
    runs,
  };
}

function webhooksOf(kept: ReturnType<typeof store>): readonly Webhook[] {
  return (kept.get(configurationPath)?.['webhooks'] ?? []) as readonly Webhook[];
}

const bundle = (kept: ReturnType<typeof store>): readonly X509Certificate[] => {
  const [webhook] = webhooksOf(kept);
  const text = Buffer.from(webhook?.clientConfig.caBundle ?? '', 'base64').toString('utf8');
  return text
    .split(/(?<=-----END CERTIFICATE-----\n)/)
    .filter((each) => each !== '')
    .map((each) => new X509Certificate(each));
};

async function until(holds: () => boolean | Promise<boolean>): Promise<void> {
  for (let i = 0; i < 1000; i++) {
    if (await holds()) return;
    await new Promise((resolve) => setTimeout(resolve, 1));
  }
  assert.fail('timed out');
}

describe('the authority', () => {
  /** Unit tests share a process, so an authority that goes on would slow down all later tests. */
  afterEach(async () => {
    await Promise.all(started.splice(0).map((authority) => authority.stop()));
  });

  test('two replicas serve the same leaf, the configurations trust it, and other webhooks are not changed', async () => {
    const { kept, all } = replicas('a', 'b');
    const [first, second] = await Promise.all(all.map((authority) => authority.certificate()));
    assert.deepEqual(first, second);
    await until(() => bundle(kept).length === 1);
    const [root] = bundle(kept);
    const leaf = new X509Certificate(first?.cert ?? '');
    assert.ok(root !== undefined && leaf.verify(root.publicKey) && leaf.checkIssued(root) && root.ca);
    assert.equal(leaf.checkHost('fairway-admission.fairway-system.svc'), 'fairway-admission.fairway-system.svc');
    const [, other] = webhooksOf(kept);
    assert.equal(other?.clientConfig.caBundle, 'theirs');
  });

  test('an overwritten caBundle is restored', async () => {
    const { kept, all } = replicas('a');
    await all[0]?.certificate();
    await until(() => bundle(kept).length === 1);
    kept.put(configurationPath, {
      webhooks: [{ name: 'krispr.fairway.dev', clientConfig: { service, caBundle: 'wrong' } }],
    });
    await until(() => webhooksOf(kept)[0]?.clientConfig.caBundle !== 'wrong');
    assert.equal(bundle(kept).length, 1);
  });

  test('a leader that cannot write the Secret serves the stored certificate, and restores the caBundle', async () => {
    const { all, start, kept, readOnly, advance, warnings } = replicas('a');
    const before = await all[0]?.certificate();
    await all[0]?.stop();
    readOnly.add('fairway-admission-ca');
    advance(45 * minute);
    kept.put(configurationPath, { webhooks: [{ name: 'krispr.fairway.dev', clientConfig: { service } }] });
    const leader = start('b');
    await until(() => bundle(kept).length === 1);
    assert.deepEqual(await leader.certificate(), before);
    assert.match(JSON.stringify(warnings), /writing the Secret: HTTP 403/);
  });

  test('a leader that can neither read the root nor write the Secret leaves the caBundle as it is', async () => {
    const { all, kept, readOnly, runs } = replicas('a');
    await all[0]?.certificate();
    readOnly.add('fairway-admission-ca');
    const path = '/api/v1/namespaces/fairway-system/secrets/fairway-admission-ca';
    const secret = kept.get(path) ?? {};
    kept.put(path, { ...secret, data: { ...(secret['data'] as object), 'root.crt': '' } });
    await runs(2);
    assert.equal(bundle(kept).length, 1);
  });

  for (const skewMs of [10 * minute, -100 * minute])
    test(`a leader whose clock is wrong by ${skewMs / minute} minutes uses the API server's, and warns once`, async () => {
      const { start, advance, runs, warnings } = replicas();
      const { cert } = await start('a', undefined, skewMs).certificate();
      await runs(3);
      assert.equal(Date.parse(new X509Certificate(cert).validTo), advance(0) + 60 * minute);
      assert.equal(warnings.length, 1);
    });

  test('a root that replaces a leaked one signs no leaf before the configurations trust it', async () => {
    const { all, kept, readOnly, runs } = replicas('a');
    const before = await all[0]?.certificate();
    await runs(2);
    readOnly.add('fairway-1-krispr');
    const path = '/api/v1/namespaces/fairway-system/secrets/fairway-admission-ca';
    const secret = kept.get(path) ?? {};
    kept.put(path, { ...secret, data: { ...(secret['data'] as object), 'root.key': '' } });
    await runs(4);
    assert.deepEqual(await all[0]?.certificate(), before);
    readOnly.clear();
    await runs(4);
    assert.notDeepEqual(await all[0]?.certificate(), before);
  });

  test('if the next root replaces a leaked one, the configurations go on trusting the served leaf', async () => {
    const { all, kept, advance, runs } = replicas('a');
    await all[0]?.certificate();
    while (bundle(kept).length < 2) {
      advance(3 * minute);
      await runs(2);
    }
    const before = bundle(kept).map(({ fingerprint }) => fingerprint);
    const path = '/api/v1/namespaces/fairway-system/secrets/fairway-admission-ca';
    const secret = kept.get(path) ?? {};
    kept.put(path, { ...secret, data: { ...(secret['data'] as object), 'root.key': '' } });
    await runs(4);
    assert.deepEqual(
      bundle(kept).map(({ fingerprint }) => fingerprint),
      before,
    );
  });

  test('after a new install, the caBundle is there before a replica serves, although the old Lease is held', async () => {
    const { kept, all, start } = replicas('a');
    await all[0]?.certificate();
    const leasePath = '/apis/coordination.k8s.io/v1/namespaces/fairway-system/leases/lease';
    const held = kept.get(leasePath) ?? {};
    await all[0]?.stop();
    kept.put(leasePath, held);
    kept.put(configurationPath, { webhooks: [{ name: 'krispr.fairway.dev', clientConfig: { service } }] });
    await start('b').certificate();
    assert.equal(bundle(kept).length, 1);
  });

  test('while a root is replaced, leaves are renewed, and the configurations always trust the served leaf', async () => {
    const { kept, all, advance, runs } = replicas('a');
    const [authority] = all;
    assert.ok(authority !== undefined);
    const sizes: number[] = [];
    const serials = new Set<string>();
    for (let i = 0; i < 150; i++) {
      const leaf = new X509Certificate((await authority.certificate()).cert);
      await until(() => bundle(kept).some((root) => leaf.verify(root.publicKey)));
      serials.add(leaf.serialNumber);
      if (sizes.at(-1) !== bundle(kept).length) sizes.push(bundle(kept).length);
      advance(3 * minute);
      await runs(2);
    }
    assert.deepEqual(sizes, [1, 2, 1]);
    assert.ok(serials.size > 8, String(serials.size));
  });

  test('webhooks of a Helm release are added when the Deployment is rolled out and has their templates, and restored', async () => {
    const { kept, all, runs, unserved } = replicas('a');
    await all[0]?.certificate();
    const path = configurationPath.replace('fairway-1-krispr', 'istio-fairway-inject-not-applied');
    const declared = JSON.stringify([{ name: 'rev', clientConfig: { service } }]);
    kept.put(path, { metadata: { annotations: { 'fairway.dev/webhooks': declared } } });
    const webhooks = (): readonly Webhook[] => (kept.get(path)?.['webhooks'] ?? []) as readonly Webhook[];
    const counts = { replicas: 2, updatedReplicas: 2, availableReplicas: 2 };
    const setStatus = (status: object): unknown =>
      kept.put('/apis/apps/v1/namespaces/fairway-system/deployments?fieldSelector=metadata.name%3Dfairway-admission', {
        items: [{ metadata: {}, spec: { replicas: 2 }, status }],
      });
    setStatus({ ...counts, availableReplicas: 1 });
    await runs(3);
    assert.deepEqual(webhooks(), []);
    unserved.add('istio-fairway-inject-not-applied');
    setStatus(counts);
    await runs(4);
    assert.deepEqual(webhooks(), []);
    unserved.clear();
    await until(() => webhooks().length === 1);
    assert.equal(webhooks()[0]?.clientConfig.caBundle, webhooksOf(kept)[0]?.clientConfig.caBundle);
    // As `helm upgrade --force` does.
    setStatus({ ...counts, updatedReplicas: 1 });
    await runs(3);
    kept.put(path, { ...kept.get(path), webhooks: [] });
    await until(() => webhooks().length === 1);
    // As `helm rollback` does after an upgrade that has removed the injector.
    const active = kept.get(path) ?? {};
    kept.put(path, { metadata: { uid: 'another', annotations: { 'fairway.dev/webhooks': declared } } });
    await runs(3);
    assert.deepEqual(webhooks(), []);
    kept.put(path, active);
    // The webhook goes to another configuration, which the server cannot answer yet.
    setStatus(counts);
    unserved.add('fairway-1-krispr');
    kept.put(configurationPath, { metadata: { annotations: { 'fairway.dev/webhooks': declared } } });
    kept.put(path, { ...kept.get(path), metadata: { annotations: { 'fairway.dev/webhooks': '[]' } } });
    await runs(4);
    assert.deepEqual([webhooks().length, webhooksOf(kept).length], [1, 0]);
    unserved.clear();
    await until(() => webhooks().length === 0);
    assert.equal(webhooksOf(kept).length, 1);
  });

  test('a configuration that the leader may not change is reported once, and the others always trust the served leaf', async () => {
    const { kept, start, advance, runs, warnings } = replicas();
    const authority = start('a', 'forbidden');
    const roots = new Set<string>();
    for (let i = 0; i < 33; i++) {
      const trusted = bundle(kept);
      advance(20 * minute);
      await runs(2);
      const leaf = new X509Certificate((await authority.certificate()).cert);
      assert.ok(i === 0 || trusted.some((root) => leaf.verify(root.publicKey)), `after ${20 * i} minutes`);
      for (const { serialNumber } of trusted) roots.add(serialNumber);
    }
    assert.equal(roots.size, 2);
    assert.equal(authority.outdatedConfigurations(), 1);
    assert.deepEqual(warnings, [{ problems: ['forbidden: reading it: HTTP 403'] }]);
  });

  test('when the leader stops, another replica takes over', async () => {
    const { kept, all, start, advance } = replicas('a');
    await all[0]?.certificate();
    await until(() => bundle(kept).length === 1);
    await all[0]?.stop();
    const { spec = {} } = kept.get('/apis/coordination.k8s.io/v1/namespaces/fairway-system/leases/lease') ?? {};
    assert.equal((spec as { holderIdentity?: string }).holderIdentity, '', 'the Lease is released');
    const successor = start('b');
    advance(50 * minute);
    const leaf = new X509Certificate((await successor.certificate()).cert);
    await until(() => bundle(kept).some((root) => leaf.verify(root.publicKey)));
  });

  const damages: readonly (readonly [what: string, keys: Readonly<Record<string, string>>])[] = [
    ['root.crt is invalid', { 'root.crt': 'x' }],
    ['root.key is missing', { 'root.key': '' }],
    ['tls.crt is invalid', { 'tls.crt': 'x' }],
    ['tls.key is missing', { 'tls.key': '' }],
    ['previous.crt is invalid', { 'previous.crt': 'x' }],
  ];
  for (const [what, keys] of damages)
    test(`a damaged Secret is repaired: ${what}`, async () => {
      const { kept, all, start } = replicas('a');
      await all[0]?.certificate();
      await all[0]?.stop();
      const path = '/api/v1/namespaces/fairway-system/secrets/fairway-admission-ca';
      const secret = kept.get(path);
      assert.ok(secret !== undefined);
      const damaged = Object.entries(keys).map(([key, text]) => [key, Buffer.from(text).toString('base64')]);
      kept.put(path, { ...secret, data: { ...(secret['data'] as object), ...Object.fromEntries(damaged) } });
      const { cert, key } = await start('b').certificate();
      const leaf = new X509Certificate(cert);
      assert.ok(leaf.checkPrivateKey(createPrivateKey(key)));
      await until(() => bundle(kept).some((root) => leaf.verify(root.publicKey)));
    });
});
