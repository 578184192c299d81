// The installation of the mover. install-pages.test.ts runs these tests, so that they need no cluster and no build of their own.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { meshPath, meshStatus, newMesh } from '../../src/core/progress/index.ts';
import { lateUpgrade } from '../../src/core/progress/testing/late-upgrade.ts';
import { commandBlocks, file, run, runLines } from './follow-page.ts';
import { objectsIn, withHelm } from './helm.ts';
import { apply, kubeconfigOf, kubectl, until } from './kube.ts';

export function testMoverInstallation(): void {
  test('the chart has the same mover as fairway mover manifests', compareWithChart);
  test('Helm keeps the policy for roll-outs on Kubernetes 1.33', keepPolicy);
  test('Helm installs a mover whose pods are allowed in a restricted namespace', installWithHelm);
  test('the Mesh keeps every field that the mover writes, and kubectl shows it', writeMesh);
  test('the mover reads no Secret, and changes no template', checkRights);
  test('a mover that only replaces pods cannot change their containers', checkReplacing);
  test('the mover runs with the arguments and the rights of its Deployment, and can be paused and removed', runMover);
}

const [enable = [], install = [], remove = []] = commandBlocks('install-the-mover.md');
const release =
  'fairway RELEASE/fairway-chart.tgz -n fairway-system --set image.repository=a,image.tag=v1 --set-file rollouts=rollouts.yml';
const asMover = '--as=system:serviceaccount:fairway-system:fairway-mover';
const helm = (...lines: readonly string[]) => runLines(lines.map((line) => withHelm('Helm 4', line)));
const setFleet = (text: string): void => writeFileSync(file('fairway.yml'), `${text}\n`);

const sameObjects: readonly (readonly [fleet: string, flags: string, values: string])[] = [
  ['mover: {pace: off}', '', 'mover.dryRun=false'],
  [
    'mover: {pace: 7d}',
    '--proxy-image a.b/c d/ e:5/f:1.2 g/h:1@sha256:0 i:5',
    'mover.proxyImages={a.b/c,d/,e:5/f:1.2,g/h:1@sha256:0,i:5}',
  ],
  [
    'mover: {pace: now, ways: [replace]}',
    '--dry-run --istio-namespace mesh',
    'mover.dryRun=true,mover.istioNamespace=mesh',
  ],
  [
    'mover: {ways: [replace, in-place]}\nclusters: {eu: {}}\nkinds: [{apiVersion: a.b/v1, kind: Policy, template: /spec/template}]',
    '--proxy-image a --cluster eu --machines ec2:a gce:b --account-annotation role=a:b',
    'mover.proxyImages={a},cluster=eu,mover.machines={ec2:a,gce:b},mover.serviceAccountAnnotations.role=a:b',
  ],
];

async function compareWithChart(): Promise<void> {
  const template = `helm template ${release} -s templates/mover.yaml --set-file fairway=fairway.yml --set mover.enabled=true`;
  for (const [fleet, flags, values] of sameObjects) {
    setFleet(fleet);
    const printed = await runLines([`fairway mover manifests --image a:v1 ${flags}`]);
    for (const version of ['Helm 3', 'Helm 4'] as const) {
      const rendered = await runLines([withHelm(version, `${template} --set '${values}'`)]);
      assert.deepEqual(objectsIn(rendered.stdout), objectsIn(printed.stdout));
    }
  }
  setFleet('mover: {pace: 7d}');
  assert.match(
    (await run(withHelm('Helm 4', template))).stderr,
    /list the images of your proxies in mover\.proxyImages/,
  );
}

async function keepPolicy(): Promise<void> {
  setFleet('mover: {pace: 7d}');
  const flags =
    "--kube-version 1.33.4-eks-1 --set-file fairway=fairway.yml --set 'mover.enabled=true,mover.proxyImages={a}'";
  const { stdout } = await helm(`helm template ${release} ${flags}`);
  const kept = Object.entries(objectsIn(stdout)).filter(([, object]) =>
    JSON.stringify(object).includes('resource-policy":"keep'),
  );
  assert.deepEqual(
    kept.map(([name]) => name),
    ['ValidatingAdmissionPolicy', 'ValidatingAdmissionPolicyBinding'].map((kind) => `${kind} fairway-mover-roll-outs`),
  );
}

async function installWithHelm(): Promise<void> {
  const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
  apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'fairway-system', labels } });
  kubectl(['-n', 'shop', 'run', 'web', '--image=a', '--labels=pod-template-hash=1']);
  setFleet('mover: {pace: 7d, ways: [in-place, replace]}');
  await helm(`helm install ${release}`, ...enable);
  const pods = () => kubectl(['-n', 'fairway-system', 'get', 'pods']).match(/fairway-mover/g);
  await until('the pods of the mover', () => pods()?.length === 2);
}

function writeMesh(): void {
  kubectl(['wait', 'crd/meshes.upgrades.fairway.dev', '--for=condition=Established']);
  const send = (args: readonly string[], body: object) =>
    JSON.parse(kubectl([asMover, ...args, '-f', '-'], JSON.stringify(body))) as Record<string, unknown>;
  const mesh = send(['create', '-o', 'json'], newMesh);
  assert.throws(() => send(['create'], { ...newMesh, metadata: { name: 'other' } }), /a cluster has one Mesh/);
  const write = (status: object) => send(['replace', '--raw', `${meshPath}/status`], { ...mesh, status });
  const valid = meshStatus(lateUpgrade);
  const revisions = { a: { ...valid.clusters[''], moved: 11 } };
  assert.throws(() => write({ ...valid, revisions }), /more moved pods than pods/);
  const dryRun = ['replace', '--raw', `${meshPath}/status?dryRun=All`];
  assert.deepEqual(send(dryRun, { ...mesh, status: { mover: valid.mover } })['status'], { mover: valid.mover });
  assert.deepEqual(write(valid)['status'], valid);
  assert.match(kubectl(['get', 'mesh']), /^default +1-26-0 +5\/10 +late +2027-01-09T00:00:00Z +2 +false /m);
}

async function checkRights(): Promise<void> {
  const allowed = ['create events.events.k8s.io', 'list configmaps -n istio-system', evict, addContainer];
  const reads = ['get secrets', 'list secrets', 'list configmaps'];
  const writes = ['patch deployments', 'update statefulsets', 'patch meshes/default'];
  assert.deepEqual(await allowedOf([...allowed, ...reads, ...writes]), allowed);
  await checkPolicy();
}

async function checkReplacing(): Promise<void> {
  await helm('helm uninstall fairway -n fairway-system');
  kubectl(['wait', 'crd/meshes.upgrades.fairway.dev', '--for=delete']);
  setFleet('mover: {pace: 7d, ways: [replace]}');
  await runLines(install);
  assert.deepEqual(await allowedOf([evict, addContainer, 'patch services']), [evict]);
  await until('the new policy', () => isRejected({ metadata: { labels: { 'istio.io/rev': 'a' } } }));
  await checkPolicy();
  const create = [asMover, '-n', 'shop', 'run', 'other', '--image=a'];
  kubectl([...create, '--dry-run=server']);
  assert.throws(() => kubectl(create), /only by dry runs/);
}

async function runMover(t: TestContext): Promise<void> {
  // With such a label, `fairway status` reads more than the mover may.
  kubectl(['label', 'namespace', 'shop', 'istio.io/rev=1-26-0']);
  const config = (rollouts: string) => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'fairway-config', namespace: 'fairway-system' },
    data: { 'rollouts.yml': rollouts },
  });
  apply(config('production: {1-26-0: 100}'));
  const args = kubectl(['-n', 'fairway-system', 'get', 'deployment/fairway-mover', '-o', 'jsonpath={..args[*]}']);
  const local = ['--metrics-port=0', `--kubeconfig=${kubeconfigOf('fairway-system', 'fairway-mover')}`];
  const child = spawn(file('bin', 'fairway'), [...args.split(' '), ...local]);
  t.after(() => child.kill('SIGKILL'));
  let log = '';
  child.stderr.on('data', (chunk: Buffer) => (log += String(chunk)));
  const failure = /"level":[45]0|error/;
  await until('the status', () => failure.test(log) || kubectl(['get', 'mesh']).includes('finished'), 500);
  assert.doesNotMatch(log, failure);
  apply(config('production: {1-26-0: 90}'));
  await until('the mover has the edit', () => log.includes('cannot read the rules'));
  await runLines(commandBlocks('../reference/mesh.md').flat());
  await runLines(remove);
}

const evict = 'create pods --subresource=eviction';
const addContainer = 'patch pods --subresource=ephemeralcontainers';

async function allowedOf(requests: readonly string[]): Promise<readonly string[]> {
  const answers = await Promise.all(
    requests.map((each) => run(`kubectl ${asMover} -n fairway-system auth can-i ${each}`)),
  );
  return requests.filter((_, i) => answers[i]?.stdout.trim() !== 'no');
}

async function checkPolicy(): Promise<void> {
  await until('the policy', () => isRejected({ metadata: { labels: { app: 'other' } } }));
  assert.ok(await isRejected({ spec: { containers: [{ name: 'web', image: 'docker.io/istio/proxyv2' }] } }));
  const annotations = { 'fairway.dev/replaced': '{}', 'argocd.argoproj.io/sync-options': 'Prune=false' };
  const metadata = { labels: { 'pod-template-hash': null }, annotations };
  await runLines([patchLine({ metadata })]);
}

const patchLine = (patch: object): string =>
  `kubectl ${asMover} -n shop patch pod web --dry-run=server -p '${JSON.stringify(patch)}'`;

async function isRejected(patch: object): Promise<boolean> {
  return /ValidatingAdmissionPolicy.*may change/.test((await run(patchLine(patch))).stderr);
}
