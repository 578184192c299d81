import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { recordKey } from '../../core/sidecar/handover/index.ts';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import { capture } from '../testing/capture.ts';
import { serveCluster } from '../testing/serve-cluster.ts';

const { metadata, ...rest } = injectedPod('old');
const record = { revision: 'new', image: 'proxyv2:new', from: { revision: 'old', image: 'proxyv2:old' } };
const annotations = { ...metadata.annotations, [recordKey]: JSON.stringify(record) };

/** Each of the namespaces a to d has a moved pod. Requests whose path matches `forbidden` fail. */
async function move(t: TestContext, forbidden: RegExp, flags: readonly string[], { files = {}, throttled = 0 } = {}) {
  let patches = 0;
  const pods = ['a', 'b', 'c', 'd'].map((namespace) => ({
    ...rest,
    metadata: { ...metadata, namespace, annotations },
  }));
  const { cwd } = await serveCluster(
    t,
    ({ url = '', method }, response) => {
      if (method === 'PATCH' && patches++ < throttled)
        return void response.writeHead(429, { 'retry-after': '1' }).end();
      const listed = /(?:namespaces\/(\w))?\/pods\?/.exec(url);
      const items = listed && pods.filter((pod) => (listed[1] ?? pod.metadata.namespace) === pod.metadata.namespace);
      response.statusCode = forbidden.test(url) ? 403 : method === 'POST' ? 404 : 200;
      response.end(JSON.stringify({ items: items ?? [], message: 'denied' }));
    },
    files,
  );
  return await capture(['move', '--kubeconfig', 'kubeconfig', ...flags], { cwd });
}

function moveBack(t: TestContext, forbidden: RegExp, ...flags: readonly string[]) {
  return move(t, forbidden, ['--back', ...flags]);
}

test('--all-namespaces leaves out excluded namespaces, except on the way back', async (t) => {
  const files = { 'rollouts.yml': 'production: {next: 100}', 'fairway.yml': 'exclude: [b]' };
  const run = (...flags: readonly string[]) => move(t, /^$/, ['--dry-run', ...flags], { files });
  const { stdout, stderr } = await run('-A');
  assert.match(stderr, /^note: rollouts.yml does not apply to b, so these pods move only with -n$/m);
  assert.deepEqual(stdout.match(/^\w(?=\/)/gm), ['a', 'c', 'd']);
  assert.match((await run('-A', '--back')).stdout, /^total of 4 namespaces/m);
  assert.match((await run('-n', 'b')).stderr, /does not apply to b, so its pods get the revision that new pods would/);
});

test('a move repeats a request that the API server throttles', async (t) => {
  const { stdout } = await move(t, /^$/, ['--back', '-A', '--dry-run'], { throttled: 1 });
  assert.match(stdout, /^total of 4 namespaces: 4 pods would move/m);
});

test('a move repeats its first list of Services if the API server throttles it', async (t) => {
  let lists = 0;
  const { cwd } = await serveCluster(t, ({ url = '' }, response) => {
    if (url.includes('/a/services') && lists++ === 0) response.writeHead(429, { 'retry-after': '1' });
    response.end(JSON.stringify({ items: [] }));
  });
  const { stderr } = await capture(['move', '--kubeconfig', 'kubeconfig', '--back', '-n', 'a'], { cwd });
  assert.match(stderr, /^error: no pod with a proxy was found/m);
  assert.equal(lists, 2);
});

test('--all-namespaces reports the error of a namespace, and continues', async (t) => {
  const { code, stdout, stderr } = await moveBack(t, /namespaces\/b\//, '-A', '--dry-run');
  assert.match(stderr, /^error: namespace b: .*HTTP 403: denied\n {2}hint: /m);
  assert.match(stdout, /^total of 4 namespaces: 3 pods would move, .*, errors in 1 namespace \(b\)$/m);
  assert.equal(code, 1);
});

test('an error in the only namespace ends the command', async (t) => {
  assert.equal((await moveBack(t, /namespaces\/b\//, '-n', 'b')).code, 69);
});

test('failed pods do not stop the way back of other namespaces', async (t) => {
  const { code, stdout, stderr } = await moveBack(t, /pods\/[^/?]+$/, '-A');
  assert.deepEqual([code, stdout.match(/has not finished its move/g)?.length], [1, 4], stdout + stderr);
});

test('the hint of an error names the cluster of the call', async (t) => {
  const { stderr } = await moveBack(t, /^$/, '-n', 'a', 'pod/none', '--context', 'a');
  assert.match(stderr, /hint: kubectl --kubeconfig kubeconfig --context a -n a get pods$/m);
});

test('no pod begins after its namespace has got a hold on another revision', async (t) => {
  const data = { revision: 'new', until: '2999-01-01', because: 'INC-1' };
  const hold = { metadata: { namespace: 'a', name: 'fairway-hold', creationTimestamp: '2999-01-01T00:00:00Z' }, data };
  const pod = { ...rest, metadata: { ...metadata, namespace: 'a', annotations } };
  let reads = 0;
  const { cwd } = await serveCluster(t, ({ url = '', method }, response) => {
    const holds = url.includes('fairway-hold') && reads++ > 0 ? [hold] : [];
    response.statusCode = method === 'POST' ? 404 : 200;
    response.end(JSON.stringify({ items: url.includes('/pods?') ? [pod] : holds }));
  });
  const { code, stdout } = await capture(['move', '--kubeconfig', 'kubeconfig', '--back', '-n', 'a'], { cwd });
  assert.match(stdout, /not moved: .*held on new/);
  assert.equal(code, 1);
});

test('only a flag or a hold decides the revision in a cluster that fairway.yml does not list', async (t) => {
  const shares = 'production: {next: 100}';
  const files = { 'rollouts.yml': shares, 'eu.yml': shares, 'fairway.yml': 'clusters: {eu: {rollouts: eu.yml}}' };
  const about = { namespace: 'held', name: 'fairway-hold', creationTimestamp: '2999-01-01T00:00:00Z' };
  const hold = { metadata: about, data: { revision: 'old', until: '2999-01-01', because: 'INC-1' } };
  const { cwd } = await serveCluster(
    t,
    ({ url = '' }, response) => response.end(JSON.stringify({ items: /held.*fairway-hold/.test(url) ? [hold] : [] })),
    files,
  );
  const run = (flags: string) => capture(`move --kubeconfig kubeconfig ${flags}`.split(' '), { cwd });
  const { code, stderr } = await run('-n a');
  assert.deepEqual([code, /^error: the revision is not known/m.test(stderr)], [2, true], stderr);
  for (const flags of ['-n a --cluster eu', '-n a --to next', '-n a --back', '-n held'])
    assert.doesNotMatch((await run(flags)).stderr, /revision is not known/, flags);
});

test('a call without rules says so, unless it names the revision', async (t) => {
  const hasNote = async (...flags: readonly string[]) =>
    /^note: there is no rollouts\.yml/m.test((await move(t, /^$/, ['-n', 'a', '--dry-run', ...flags])).stderr);
  assert.deepEqual([await hasNote(), await hasNote('--to', 'b'), await hasNote('--back')], [true, false, false]);
});

test('a pod that is not ready moves only to a lower version, and has no move to undo', async (t) => {
  const created = injectedPod('1-26-0');
  const pod = { ...created, status: { ...created.status, conditions: [{ type: 'Ready', status: 'False' }] } };
  const { cwd } = await serveCluster(t, ({ url = '', method }, response) => {
    response.statusCode = method === 'POST' ? 404 : 200;
    response.end(JSON.stringify({ items: url.includes('/pods?') ? [pod] : [] }));
  });
  const run = async (flags: string) =>
    (await capture(`move --kubeconfig kubeconfig -n a --dry-run ${flags}`.split(' '), { cwd })).stdout;
  assert.match(await run('--to 1-27-0'), /it is not ready/);
  assert.match(await run('--to 1-25-2'), /no injector serves the revision 1-25-2/);
  assert.match(await run('--back'), /^1 pod has no move to undo$/m);
});

for (const [flags, first, isRefused] of [
  ['-A', '1-26-0', true],
  ['-A', '1-24-0', false],
  ['-n a', '1-26-0', false],
] as const)
  test(`move ${flags} --back from 1-25-2 to ${first} is ${isRefused ? 'refused' : 'allowed'}`, async (t) => {
    const moved = JSON.stringify({ revision: '1-25-2', image: 'b', from: { revision: first, image: 'a' } });
    const pod = {
      ...rest,
      metadata: { ...metadata, namespace: 'a', annotations: { ...annotations, [recordKey]: moved } },
    };
    const { cwd } = await serveCluster(t, ({ url = '', method }, response) => {
      response.statusCode = method === 'POST' ? 404 : 200;
      response.end(JSON.stringify({ items: url.includes('/pods?') ? [pod] : [] }));
    });
    const { stdout } = await capture(`move --kubeconfig kubeconfig --dry-run --back ${flags}`.split(' '), { cwd });
    assert.equal(stdout.includes('it was rolled back'), isRefused, stdout);
  });

test('a dry run and a move name the unready replica that stops a pod, with a hint', async (t) => {
  const ownerReferences = [{ kind: 'ReplicaSet', name: 'web', uid: 'u', controller: true }];
  const pods = [
    injectedPod('old', { metadata: { name: 'web-1', ownerReferences } }),
    injectedPod('new', { metadata: { name: 'web-2', ownerReferences }, status: { conditions: [] } }),
  ];
  const { cwd } = await serveCluster(t, ({ url = '', method }, response) =>
    response.end(
      JSON.stringify(method === 'POST' ? injectedPod('new') : { items: /\/pods(?:\?|$)/.test(url) ? pods : [] }),
    ),
  );
  for (const flags of ['', ' --dry-run']) {
    const { stdout, stderr } = await capture(`move --kubeconfig kubeconfig -n a --to new${flags}`.split(' '), { cwd });
    assert.match(stdout, /^web-1: .*web-2 was created with new and is not ready\n {2}hint: /m, stdout + stderr);
  }
});

test('the error of a webhook names the pod for which it has failed', async (t) => {
  const pod = injectedPod('old', { metadata: { name: 'web-1' } });
  const { cwd } = await serveCluster(t, ({ url = '', method }, response) => {
    response.statusCode = method === 'POST' ? 500 : 200;
    response.end(
      JSON.stringify({ items: url.includes('/pods?') ? [pod] : [], message: 'failed calling webhook "i": EOF' }),
    );
  });
  const { code, stderr } = await capture('move --kubeconfig kubeconfig -n a --to new --dry-run'.split(' '), { cwd });
  assert.match(stderr, /^error: web-1: failed calling webhook/m);
  assert.equal(code, 69);
});
