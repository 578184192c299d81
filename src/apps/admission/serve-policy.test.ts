import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultTiming } from '../../core/admission/lease/index.ts';
import type { RuleFiles } from '../../core/admission/review/index.ts';
import { SpecError } from '../../core/std/errors.ts';
import type { ClusterResponse } from '../../ports/cluster.ts';
import { createLeaderElector, type LeaderElector } from './leader-elector.ts';
import { servePolicy } from './serve-policy.ts';
import { fakeCluster } from './testing/fake-cluster.ts';

const injector = (revision: string): object => ({
  metadata: { uid: revision, name: revision },
  webhooks: [
    {
      rules: [{ operations: ['CREATE'], resources: ['pods'] }],
      objectSelector: { matchLabels: { 'istio.io/rev': revision } },
    },
  ],
});
const namespace = (name: string): object => ({ metadata: { uid: name, name, labels: {} } });

async function until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  for (let i = 0; i < 2000; i++) {
    if (await holds()) return;
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
  assert.fail(`timed out: ${what}`);
}

const none = (): void => {};
const silent = { debug: none, info: none, warn: none, error: none };
const electorOf = (isLeader: () => boolean): LeaderElector => ({
  renew: () => Promise.resolve(isLeader()),
  isLeader,
  release: () => Promise.resolve(),
});

/** So long that only changes start a run. */
const neverMs = 1_000_000_000;

test('a cluster without MutatingAdmissionPolicies is an error, and no watch starts', async () => {
  const resources = [{ name: 'mutatingwebhookconfigurations' }, { name: 'validatingadmissionpolicies' }];
  const cluster = fakeCluster(() => ({ status: 200, body: { resources } }));
  const ports = {
    cluster,
    elector: electorOf(() => true),
    ruleFiles: () => Promise.resolve({}),
    nowMs: () => 0,
    log: silent,
  };
  await assert.rejects(
    servePolicy({ metrics: { host: '127.0.0.1', port: 0 }, pollMs: 5, schedule: { intervalMs: 5 } }, ports),
    /does not support MutatingAdmissionPolicies/,
  );
  assert.deepEqual(cluster.followed, []);
});

test('invalid rules stop the controller, and no watch remains', async () => {
  const cluster = fakeCluster();
  const ruleFiles = () => Promise.resolve({ 'rollouts.yml': 'production: {b-2: 99}\n' });
  const ports = { cluster, elector: electorOf(() => true), ruleFiles, nowMs: () => 0, log: silent };
  const settings = { metrics: { host: '127.0.0.1', port: 0 }, pollMs: 5, schedule: { intervalMs: 5 } };
  await assert.rejects(servePolicy(settings, ports), SpecError);
  assert.deepEqual(cluster.followed, []);
});

test('a Lease that cannot be used counts as an error of the policy', async (t) => {
  const cluster = fakeCluster(() => ({ status: 403, body: {} }));
  const candidate = { name: 'a', timing: defaultTiming };
  const elector = createLeaderElector({
    cluster,
    namespace: 'b',
    lease: 'c',
    candidate,
    nowMs: () => 0,
    wallMs: () => 0,
  });
  const ruleFiles = () => Promise.resolve({ 'rollouts.yml': 'production: {b-2: 100}\n' });
  const settings = { metrics: { host: '127.0.0.1', port: 0 }, pollMs: 5, schedule: { intervalMs: 5 } };
  const { metricsPort, stop } = await servePolicy(settings, {
    cluster,
    elector,
    ruleFiles,
    nowMs: () => 0,
    log: silent,
  });
  t.after(stop);
  const scrape = async (): Promise<string> => (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
  await until('the error', async () => /^fairway_admission_policy_errors_total [1-9]/m.test(await scrape()));
});

/** Starts the controller with a cluster that stores tables and passes them to the watch. */
async function start(isLeader: () => boolean = () => true, intervalMs = neverMs) {
  let files: RuleFiles = { 'rollouts.yml': 'production: {b-2: 100}\n' };
  let failure: number | undefined;
  const tables = new Map<string, { readonly spec: { readonly revisions: object } }>();
  const answer = ({ method, path, body }: { method: string; path: string; body?: unknown }): ClusterResponse => {
    if (!path.includes('revisiontables')) return { status: 404, body: {} };
    if (failure !== undefined) return { status: failure, body: {} };
    const name =
      method === 'POST' ? (body as { metadata: { name: string } }).metadata.name : (path.split('/').at(-1) ?? '');
    if (method === 'DELETE') {
      tables.delete(name);
      cluster.remove('revisiontables', name);
      return { status: 200, body: {} };
    }
    const { metadata, spec } = body as { metadata: object; spec: { revisions: object } };
    tables.set(name, { spec });
    cluster.put('revisiontables', { metadata: { ...metadata, uid: name, resourceVersion: '1' }, spec });
    return { status: 200, body: {} };
  };
  const cluster = fakeCluster(answer);
  const logged: string[] = [];
  const line = (_: object, message: string): void => void logged.push(message);
  const running = await servePolicy(
    { metrics: { host: '127.0.0.1', port: 0 }, pollMs: 5, schedule: { intervalMs } },
    {
      cluster,
      elector: electorOf(isLeader),
      ruleFiles: () => Promise.resolve(files),
      nowMs: () => 0,
      log: { debug: line, info: line, warn: line, error: line },
    },
  );
  const revisions = (): object =>
    Object.assign({}, ...Array.from(tables.values(), ({ spec }) => spec.revisions)) as object;
  const hasRevisions = (wanted: object): boolean => JSON.stringify(revisions()) === JSON.stringify(wanted);
  return {
    cluster,
    running,
    tables,
    logged,
    hasRevisions,
    setFiles: (next: RuleFiles) => (files = next),
    setFailing: (status?: number) => (failure = status),
  };
}

test('the controller does not replace a server whose injector API servers still call', async (t) => {
  const { cluster, running } = await start();
  t.after(running.stop);
  cluster.put('mutatingwebhookconfigurations', injector('istio-fairway-inject-a-1'));
  cluster.sync();
  assert.equal(running.isReady(), false);
  cluster.remove('mutatingwebhookconfigurations', 'istio-fairway-inject-a-1');
  assert.equal(running.isReady(), true);
});

test('tables are written when the caches are complete, and after each change of rules, namespaces and injectors', async () => {
  const { cluster, running, tables, hasRevisions, setFiles } = await start();
  try {
    cluster.put('namespaces', namespace('shop'));
    for (const revision of ['a-1', 'b-2']) cluster.put('mutatingwebhookconfigurations', injector(revision));
    assert.deepEqual([running.isReady(), tables.size], [false, 0]);
    cluster.sync();
    assert.equal(running.isReady(), true);
    cluster.put('namespaces', namespace('shop'));
    await until('the first table', () => hasRevisions({ shop: 'b-2' }));
    cluster.put('namespaces', namespace('zoo'));
    await until('a new namespace', () => hasRevisions({ shop: 'b-2', zoo: 'b-2' }));
    const selector = { 'istio.io/rev': 'a-1' };
    cluster.put('services', { metadata: { uid: 's', namespace: 'shop', name: 'front' }, spec: { selector } });
    await until('a Service', () => JSON.stringify([...tables]).includes('"shop/a-1":"istio.io/rev=a-1"'));
    setFiles({ 'rollouts.yml': 'production: {a-1: 100}\n' });
    await until('an edit of the rules', () => hasRevisions({ shop: 'a-1', zoo: 'a-1' }));
    setFiles({ 'rollouts.yml': 'production: {a-1: 1}\n' });
    cluster.remove('mutatingwebhookconfigurations', 'a-1');
    await until('a revision without an injector', () => hasRevisions({}));
    cluster.put('revisiontables', {
      metadata: { uid: 'krispr-9-9', name: 'krispr-9-9', resourceVersion: '1' },
      spec: {},
    });
    await until('the deletion of an old table', () => cluster.sent.some(({ method }) => method === 'DELETE'));
    const scrape = async (): Promise<string> => (await fetch(`http://127.0.0.1:${running.metricsPort}/metrics`)).text();
    await until('the metric', async () => /^fairway_admission_policy_tables 1$/m.test(await scrape()));
  } finally {
    await running.stop();
  }
});

for (const status of [500, 404])
  test(`only the leader writes, and it repeats writes that fail with HTTP ${status}`, async () => {
    let isLeader = false;
    const { cluster, running, tables, logged, hasRevisions, setFailing } = await start(() => isLeader, 5);
    try {
      cluster.put('namespaces', namespace('shop'));
      cluster.put('mutatingwebhookconfigurations', injector('b-2'));
      setFailing(status);
      cluster.sync();
      isLeader = true;
      await until('the warning', () => logged.includes('cannot write the tables of the policy'));
      assert.equal(tables.size, 0);
      setFailing();
      await until('the table', () => hasRevisions({ shop: 'b-2' }));
      const scrape = async (): Promise<string> =>
        (await fetch(`http://127.0.0.1:${running.metricsPort}/metrics`)).text();
      assert.match(await scrape(), /^fairway_admission_policy_errors_total [1-9]/m);
      for (const count of [1, 0, 1]) {
        isLeader = count === 1;
        await until('the metric', async () =>
          (await scrape()).includes(`\nfairway_admission_policy_tables ${count}\n`),
        );
      }
    } finally {
      await running.stop();
    }
  });
