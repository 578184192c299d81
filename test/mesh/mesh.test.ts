// Fairway's admission server replaces istiod's injectors on a real node with Istio's control planes of two revisions. Pods run, use mutual
// TLS, and move from one revision to the other and back, through CI and through Krispr.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Connection } from '../../src/adapters/kube/connect.ts';
import { apply, clusterDown, fairway, kubectl, until } from '../cluster/kube.ts';
import { stopReplicas } from '../cluster/replica.ts';
import { type Cell, cellName, ciCells } from './support/cells.ts';
import {
  client,
  namespace,
  type Pod,
  podsOf,
  proxyOf,
  type Revision,
  revisions,
  rolledOut,
  startClient,
  startMesh,
  useAgent,
} from './support/cluster.ts';
import { type Loss, rollOutUnderLoad } from './support/drain.ts';
import { dryRun, installFairwayInjectors, knownRevisions, setExitOnZero } from './support/injectors.ts';
import { application, newRepository } from './support/repository.ts';

const names = ['web', 'cart', 'stock'] as const;
const repository = newRepository(names.map((name) => application({ name })));
const [older, newer] = revisions;
// A long guard and a low load, because on a busy machine proxies remove endpoints late.
const guardSeconds = 15;
const light = { pace: 0.3, replicas: 2 };
let connection: Connection;

before(async () => {
  connection = await startMesh();
  setRevision(older);
  repository.write('fairway.yml', knownRevisions);
  await installFairwayInjectors(repository.folder);
});
after(async () => {
  await stopReplicas();
  clusterDown(connection);
  repository.remove();
});

/** Edits rollouts.yml so that all namespaces use the revision. */
function setRevision(revision: Revision): void {
  repository.write('rollouts.yml', `production: {${revision}: 100}\n`);
}

/** A pod's revision label, the tag of its proxy's image, and which injector added it. */
function revisionOf(pod: Pod): readonly [label: string | undefined, image: string | undefined, by: string] {
  const proxy = proxyOf(pod);
  const isFairwayAgent = proxy?.env?.some(({ name }) => name === 'FAIRWAY_DRAIN_DEADLINE') ?? false;
  return [pod.metadata.labels['istio.io/rev'], proxy?.image.split(':')[1], isFairwayAgent ? 'fairway' : 'istiod'];
}

/** Checks that each of the three workloads has one pod on the revision, which answers the client. */
async function expectAllOn(revision: Revision, by = 'fairway'): Promise<void> {
  rolledOut(...names);
  for (const name of names) {
    assert.deepEqual(podsOf(name).map(revisionOf), [[revision, revision, by]], name);
    await until(`${name} answers`, async () => (await greet(name)).pod.startsWith(`${name}-`));
  }
}

interface Greeting {
  readonly pod: string;
  readonly headers: Readonly<Record<string, string>>;
}

async function greet(name: string): Promise<Greeting> {
  const { status, body } = await client<{ status: number; body: string }>(`/fetch?url=http://${name}/`);
  return status === 200 ? (JSON.parse(body) as Greeting) : { pod: '', headers: {} };
}

test('pods start with the sidecar of their revision, and accept only mutual TLS', async () => {
  apply({
    apiVersion: 'security.istio.io/v1',
    kind: 'PeerAuthentication',
    metadata: { name: 'default', namespace },
    spec: { mtls: { mode: 'STRICT' } },
  });
  await repository.deploy();
  await startClient(newer);
  await expectAllOn(older);
  const { headers } = await greet('web');
  assert.match(headers['x-forwarded-client-cert'] ?? '', /URI=spiffe:\/\/cluster\.local\/ns\/shop\/sa\/default/);
  await until('plain text is refused', async () => {
    const address = podsOf('web')[0]?.status.podIP;
    return await fetch(`http://${address}:8080/`).then(
      () => false,
      () => true,
    );
  });
});

test('an edit of rollouts.yml moves three Deployments through CI, and its revert moves them back', async () => {
  for (const revision of [newer, older]) {
    setRevision(revision);
    await repository.deploy();
    await expectAllOn(revision);
  }
});

test('with the shutdown guard, a roll-out under load loses no request', async () => {
  await startClient(older);
  await expectNoLoss([{ application: 'exit', sidecar: 'native' }], guardSeconds);
});

async function expectNoLoss(cells: readonly Cell[], guard: number | undefined): Promise<void> {
  const losses = await rollOut(cells, guard, light);
  assert.deepEqual(
    losses.map(({ lost }) => lost),
    cells.map(() => []),
  );
}

async function rollOut(
  cells: readonly Cell[],
  guard: number | undefined,
  { pace, replicas }: typeof light,
): Promise<readonly Loss[]> {
  const share = { least: 0.1, pace };
  const [losses = []] = await rollOutUnderLoad({ cells, share, replicas, guardSeconds: guard, rounds: 1 });
  return losses;
}

test('a roll-out loses requests without the guard, and none once Krispr adds it at admission', async () => {
  const unguardedCell: Cell = { application: 'exit', sidecar: 'classic' }; // manifests and CI do not add the guard here
  const [without] = await rollOut([unguardedCell], undefined, { pace: 1, replicas: 3 });
  assert.notDeepEqual(without?.lost, [], `${without?.sent} were sent`);
  repository.write('fairway.yml', `${knownRevisions}mutators: {shutdown-guard: {seconds: ${guardSeconds}}}\n`);
  await until('the server uses the new fairway.yml', () => isGuarded(dryRun()));
  const pods = (): readonly Pod[] => podsOf(cellName(unguardedCell));
  const guarded = until('guarded pods', () => pods().length > 0 && pods().every(isGuarded));
  await Promise.all([expectNoLoss([unguardedCell], undefined), guarded]);
  repository.write('fairway.yml', knownRevisions);
  await until('the server uses the old fairway.yml again', () => !isGuarded(dryRun()));
});

interface Guarded {
  readonly containers: readonly {
    readonly lifecycle?: { readonly preStop?: { readonly sleep?: { seconds: number } } };
  }[];
  readonly terminationGracePeriodSeconds?: number;
}

/** The application's preStop hook sleeps, and the grace period is longer by the same time. */
function isGuarded(pod: Pod): boolean {
  const { containers, terminationGracePeriodSeconds } = pod.spec as Guarded;
  const sleeps = containers.some(({ lifecycle }) => lifecycle?.preStop?.sleep?.seconds === guardSeconds);
  return sleeps && terminationGracePeriodSeconds === 30 + guardSeconds;
}

test("Fairway's agent replaces Istio's (also in the following tests): certificates and mutual TLS work", async () => {
  useAgent('fairway', ...revisions);
  await startClient(older);
  kubectl(['-n', namespace, 'rollout', 'restart', ...names.map((name) => `deployment/${name}`)]);
  await expectAllOn(older);
  const log = kubectl(['-n', namespace, 'logs', podsOf('web')[0]?.metadata.name ?? '', '-c', 'istio-proxy']);
  assert.match(log, /workload certificate issued/);
});

test('with guard and agent, roll-outs lose no long requests, HTTP/2 requests, WebSockets or calls during shutdown', async () => {
  await setExitOnZero(repository, { exitOnZero: true });
  await expectNoLoss(ciCells, guardSeconds);
  await setExitOnZero(repository, { exitOnZero: false });
});

test('with remutateAfter: 0 a restart moves pods to the new revision and back', async () => {
  repository.write('fairway.yml', `remutateAfter: 0\n${knownRevisions}`);
  for (const revision of [newer, older]) {
    setRevision(revision);
    await until(`the server uses ${revision}`, () => dryRun().metadata.labels['istio.io/rev'] === revision);
    kubectl(['-n', namespace, 'rollout', 'restart', ...names.map((name) => `deployment/${name}`)]);
    await expectAllOn(revision);
  }
});

test("after give-back, istiod's own injectors inject again", async () => {
  for (const revision of revisions) {
    const { status, stderr } = await fairway('admission', 'give-back', revision);
    assert.equal(status, 0, stderr);
    kubectl(['delete', 'mutatingwebhookconfiguration', `istio-fairway-inject-${revision}`]);
  }
  kubectl(['-n', namespace, 'rollout', 'restart', ...names.map((name) => `deployment/${name}`)]);
  await expectAllOn(older, 'istiod');
});
