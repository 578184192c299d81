// Runs the commands of the how-to pages that install Fairway in a cluster, one after the other: with kubectl, and with
// both versions of Helm.
import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import {
  commandBlocks,
  fairwayObjects,
  file,
  installCommand,
  type Result,
  run,
  runLines,
  work,
} from './follow-page.ts';
import { type HelmVersion, helms, objectsIn, prepareHelm, withHelm } from './helm.ts';
import { applyInjectorConfigMaps } from './install.ts';
import { kubectl, newNamespace, until } from './kube.ts';
import { testMoverInstallation } from './mover-install.ts';
import { stopReplicas } from './replica.ts';
import { type ClusterSetup, setUpCluster } from './setup.ts';

const revision = '1-26-0';

let setup: ClusterSetup | undefined;
before(async () => {
  installCommand();
  prepareHelm();
  writeFileSync(file('rollouts.yml'), `production: {${revision}: 100}\n`);
  setup = await setUpCluster(revision);
  applyInjectorConfigMaps(revision);
  await newNamespace('shop');
});
after(async () => {
  await setup?.tearDown();
  rmSync(work, { recursive: true, force: true });
});

const istiodSelectors = (): string =>
  kubectl([
    'get',
    'mutatingwebhookconfiguration',
    `istio-sidecar-injector-${revision}`,
    '-o',
    'jsonpath={.webhooks[*].namespaceSelector}{.metadata.annotations}',
  ]);

test('the commands of try-admission.md work, and nothing remains at the end', async () => {
  const blocks = commandBlocks('try-admission.md');
  const runBlock = (index: number) => runLines(blocks[index] ?? []);
  assert.equal(blocks.length, 6);
  const [objects, selectors] = [fairwayObjects(), istiodSelectors()];
  assert.equal(objects, '');
  await runBlock(0);
  await runBlock(1);
  const bundled = 'jsonpath={.webhooks[*].clientConfig.caBundle}';
  await until(
    'the caBundle',
    () => kubectl(['get', 'mutatingwebhookconfiguration', 'fairway-1-krispr', '-o', bundled]) !== '',
  );
  assert.doesNotMatch((await runBlock(2)).stdout, /krispr-missing|krispr-silent|order-broken|ca-bundle/);
  const [server = '', wait = '', webhooks = '', take = ''] = blocks[3] ?? [];
  await runLines([server, wait, webhooks]);
  await until('the take-over', async () => (await run(take)).status === 0);
  assert.notEqual(istiodSelectors(), selectors);
  assert.doesNotMatch((await run('fairway doctor --config .')).stdout, /order-broken|double-injection/);
  await runBlock(4);
  assert.equal(istiodSelectors(), selectors);
  await runBlock(5);
  await stopReplicas();
  await until('the removal', () => fairwayObjects() === '').catch(() => assert.equal(fairwayObjects(), ''));
});

const versions = Object.keys(helms) as readonly HelmVersion[];
const injectors = (): string =>
  kubectl([
    'get',
    'mutatingwebhookconfigurations',
    '-l',
    'app.kubernetes.io/component=injector',
    '-o',
    'jsonpath={range .items[*]}{.metadata.name}:{.webhooks[*].name} {end}',
  ]).trim();

/** Uninstalls the release. The injector's webhooks must be deleted before its server. */
async function uninstall(version: HelmVersion, line: string): Promise<void> {
  const { stderr } = await runHelm(version, `HELM_DEBUG=true ${line}`);
  const [first] = stderr.split('\n').filter((each) => /starting delete/i.test(each));
  assert.ok(first?.includes(`istio-fairway-inject-${revision}`), stderr);
  assert.equal(injectors(), '');
}

/** Runs lines with this Helm. They must succeed. */
async function runHelm(version: HelmVersion, ...lines: readonly string[]): Promise<Result> {
  return runLines(lines.map((line) => withHelm(version, line)));
}

test('the commands of install-with-helm.md work, and an injector has no webhooks before its server answers', async (t) => {
  const [install = [], edit = [], inject = [], back = [], remove = []] = commandBlocks('install-with-helm.md');
  const selectors = istiodSelectors();
  await runHelm('Helm 4', ...install);
  // The other tests have only rollouts.yml.
  t.after(() => run('rm -f fairway.yml rollouts.lock'));
  writeFileSync(file('fairway.yml'), 'maxNodeLifetime: 14d\n');
  await run('echo shop | fairway plan --from none --namespaces - --write-lock');
  await runHelm('Helm 4', ...edit);
  const config = kubectl(['-n', 'fairway-system', 'get', 'configmap', 'fairway-config', '-o', 'jsonpath={.data}']);
  assert.deepEqual(Object.keys(JSON.parse(config) as object), ['fairway.yml', 'rollouts.lock', 'rollouts.yml']);
  const [upgrade = '', wait = '', take = ''] = inject;
  await runHelm('Helm 4', upgrade);
  assert.equal(injectors(), `istio-fairway-inject-${revision}:`);
  await runHelm('Helm 4', wait);
  await until('the take-over', async () => (await run(take)).status === 0);
  await runHelm('Helm 4', ...edit);
  assert.match(injectors(), /:rev\.namespace\.inject\.fairway\.dev rev\.object\.inject\.fairway\.dev$/);
  const without = await run(withHelm('Helm 4', `helm upgrade fairway ${chart} --reuse-values --set 'inject={1-27-0}'`));
  assert.match(
    without.stderr,
    /new pods would start without a sidecar: run `fairway admission give-back 1-26-0` first/,
  );
  assert.doesNotMatch((await runLines(back.slice(0, 1))).stderr, /would start without a sidecar/);
  await runHelm('Helm 4', ...back.slice(1));
  assert.deepEqual([injectors(), istiodSelectors()], ['', selectors]);
  await runHelm('Helm 4', 'helm rollback fairway 4 --namespace fairway-system');
  const [uninstallation = '', ...rest] = remove;
  await uninstall('Helm 4', uninstallation);
  await runLines(rest);
  await stopReplicas();
  await until('the removal', () => fairwayObjects() === '').catch(() => assert.equal(fairwayObjects(), ''));
});

const chart = 'RELEASE/fairway-chart.tgz --namespace fairway-system';
const required = '--set image.repository=registry.example/fairway --set-file rollouts=rollouts.yml';

test('Helm 3: an upgrade and a rollback keep the webhooks of the server', async () => {
  const name = `istio-fairway-inject-${revision}`;
  await runHelm('Helm 3', `helm install fairway ${chart} --create-namespace ${required} --set 'inject={${revision}}'`);
  assert.equal(injectors(), `${name}:`);
  const service = { namespace: 'fairway-system', name: 'fairway-admission' };
  const webhook = { name: 'a.b.c', clientConfig: { service }, sideEffects: 'None', admissionReviewVersions: ['v1'] };
  const patch = JSON.stringify([{ op: 'add', path: '/webhooks', value: [webhook] }]);
  kubectl(['patch', 'mutatingwebhookconfiguration', name, '--type=json', '-p', patch]);
  await runHelm('Helm 3', `helm upgrade fairway ${chart} --reuse-values --set replicaCount=3`);
  assert.equal(injectors(), `${name}:a.b.c`);
  await runHelm('Helm 3', 'helm rollback fairway 1 --namespace fairway-system');
  assert.equal(injectors(), `${name}:a.b.c`);
  await keepsDefault(name);
  await keepsRules();
  await uninstall('Helm 3', 'helm uninstall fairway --namespace fairway-system');
  kubectl(['delete', 'namespace', 'fairway-system']);
});

test('an upgrade does not leave the injector or the mover of a failed release behind', async () => {
  const version = 'Helm 3';
  const upgrade = `helm upgrade fairway ${chart} --reuse-values`;
  const [add, remove] = [`${upgrade} --set 'inject={${revision}}'`, `${upgrade} --set-json 'inject=[]'`];
  const timeOut = async (line: string) =>
    assert.equal((await run(withHelm(version, `${line} --wait --timeout 1s`))).status, 1);
  const rollBack = async (): Promise<void> => {
    const { stderr } = await run(withHelm(version, upgrade));
    await runHelm(version, /leave it behind.*`(helm rollback .*)`/.exec(stderr)?.[1] ?? assert.fail(stderr));
    assert.doesNotMatch(fairwayObjects(), /inject-|mover/);
  };
  await runHelm(version, `helm install fairway ${chart} --create-namespace ${required}`);
  await timeOut(`${upgrade} --set mover.enabled=true`);
  await rollBack();
  await timeOut(add);
  await runHelm(version, add);
  // A deployed release has the injector now, so a later failure does not prevent its removal.
  await timeOut(add);
  await runHelm(version, remove);
  assert.equal(injectors(), '');
  await timeOut('helm rollback fairway 5 --namespace fairway-system');
  assert.match((await run(withHelm(version, upgrade))).stderr, /leave it behind/);
  await timeOut(`${add} --history-max 2`);
  await rollBack();
  await runHelm(version, 'helm uninstall fairway --namespace fairway-system');
  kubectl(['delete', 'namespace', 'fairway-system']);
  assert.equal(fairwayObjects(), '');
});

test('an uninstallation also deletes an injector that Helm has forgotten', async () => {
  const upgrade = `helm upgrade fairway ${chart} --reuse-values`;
  await runHelm('Helm 4', `helm install fairway ${chart} --create-namespace ${required}`);
  const { status } = await run(withHelm('Helm 4', `${upgrade} --set 'inject={${revision}}' --wait --timeout 2s`));
  kubectl(['-n', 'fairway-system', 'delete', 'secret', 'sh.helm.release.v1.fairway.v2']);
  await runHelm('Helm 4', `${upgrade} --set replicaCount=3`);
  assert.deepEqual([status, injectors()], [1, `istio-fairway-inject-${revision}:`]);
  await uninstall('Helm 4', 'helm uninstall fairway --namespace fairway-system');
  kubectl(['delete', 'namespace', 'fairway-system']);
  kubectl([
    'delete',
    'roles,rolebindings,clusterroles,clusterrolebindings',
    '-A',
    '-l',
    'app.kubernetes.io/part-of=fairway',
  ]);
});

test('Helm does not delete an injector with the earlier name', async () => {
  const name = `fairway-2-inject-${revision}`;
  const url = 'https://127.0.0.1:1';
  const webhooks = [{ name: 'a.b.c', clientConfig: { url }, sideEffects: 'None', admissionReviewVersions: ['v1'] }];
  const earlier = { apiVersion: 'admissionregistration.k8s.io/v1', kind: 'MutatingWebhookConfiguration', webhooks };
  await run('mkdir -p earlier/templates');
  writeFileSync(file('earlier/Chart.yaml'), '{apiVersion: v2, name: fairway, version: 0.0.1}');
  writeFileSync(file('earlier/templates/injector.yaml'), JSON.stringify({ ...earlier, metadata: { name } }));
  await runHelm('Helm 4', 'helm install fairway ./earlier --namespace fairway-system --create-namespace');
  const upgrade = `helm upgrade fairway ${chart} ${required} --set 'inject={${revision}}'`;
  const { stderr } = await run(withHelm('Helm 4', upgrade));
  await runHelm('Helm 4', /gets a new name.*`(kubectl annotate .*)`/.exec(stderr)?.[1] ?? assert.fail(stderr), upgrade);
  kubectl(['delete', 'mutatingwebhookconfiguration', name]);
  await uninstall('Helm 4', 'helm uninstall fairway --namespace fairway-system');
  kubectl(['delete', 'namespace', 'fairway-system']);
});

/** Hands the ConfigMap of the chart over to another tool. */
async function keepsRules(): Promise<void> {
  const upgrade = `helm upgrade fairway ${chart} --reuse-values --set rollouts=,existingConfigMap=`;
  assert.match((await run(withHelm('Helm 3', `${upgrade}typo`))).stderr, /there is no ConfigMap typo/);
  const { stderr } = await run(withHelm('Helm 3', `${upgrade}fairway-config`));
  await runHelm(
    'Helm 3',
    /would delete.*`(kubectl .*)`/.exec(stderr)?.[1] ?? assert.fail(stderr),
    `${upgrade}fairway-config`,
  );
  kubectl(['-n', 'fairway-system', 'get', 'configmap', 'fairway-config']);
}

/** Makes the injector look like the only default one. */
async function keepsDefault(name: string): Promise<void> {
  const rename = [{ op: 'replace', path: '/webhooks/0/name', value: 'namespace.inject.fairway.dev' }];
  kubectl(['patch', 'mutatingwebhookconfiguration', name, '--type=json', '-p', JSON.stringify(rename)]);
  const errorOf = async (values: string): Promise<string> =>
    (await run(withHelm('Helm 3', `helm upgrade fairway ${chart} --reuse-values --set '${values}'`))).stderr;
  assert.match(
    await errorOf(`inject={${revision},1-27-0},defaultRevision=1-27-0`),
    /defaultRevision 1-27-0 is not installed/,
  );
  kubectl(['-n', 'istio-system', 'create', 'configmap', 'istio-sidecar-injector-1-27-0']);
  assert.match(await errorOf('inject={1-27-0},defaultRevision=1-27-0'), /1-26-0 is still the default revision/);
  assert.equal(await errorOf(`inject={${revision},1-27-0},defaultRevision=1-27-0`), '');
  kubectl(['label', 'namespace', 'istio-system', 'istio-injection=enabled']);
  assert.match(
    await errorOf('defaultRevision='),
    /new pods of the namespace istio-system would start without a sidecar/,
  );
  kubectl(['label', 'namespace', 'istio-system', 'istio-injection-']);
}

const sameObjects: readonly (readonly [flags: string, values: string])[] = [
  ['--config .', ''],
  [
    '--config fleet --cluster eu --inject default 1-26-0 --default-revision default --every-namespace --replicas 3',
    `--set-file rollouts=fleet/eu.yml,fairway=fleet/fairway.yml,lock=fleet/eu.lock --set 'cluster=eu,inject={default,1-26-0},defaultRevision=default,everyNamespace=true,replicaCount=3'`,
  ],
  ['--config . --inject a-1 b-2 --default-revision b-2', `--set 'inject={a-1,b-2},defaultRevision=b-2'`],
];
for (const [flags, values] of sameObjects)
  test(`the chart has the same objects as fairway admission manifests ${flags}`, async () => {
    const printed = await runLines([`fairway admission manifests --image registry.example/fairway:v1 ${flags}`]);
    for (const version of versions) {
      const template = `helm template fairway ${chart} ${required} --set image.tag=v1 ${values}`;
      const rendered = await runHelm(version, template);
      assert.deepEqual(objectsIn(rendered.stdout), objectsIn(printed.stdout));
    }
  });

const invalid: readonly (readonly [values: string, message: RegExp])[] = [
  ['--set-file rollouts=rollouts.yml', /repository/],
  ['--set image.repository=x', /needs either a rollouts\.yml/],
  [`${required} --set defaultRevision=a-1`, /defaultRevision a-1 is not in inject/],
  [`${required} --set everyNamespace=true`, /needs a defaultRevision/],
  [`${required} --namespace istio-system`, /istio-system is used by others/],
  [`${required} --set 'cluster=a,fairway=clusters: {a: {rollouts: b/a.yml}}'`, /cannot be a key of a ConfigMap/],
  [`${required} --set 'fairway=clusters: {a: {rollouts: a.yml}}'`, /name this cluster/],
  [`${required} --set mover.enabled=true --set 'fairway=clusters: {a: {proxiesPerMinute: 9}}'`, /name this cluster/],
  [`${required} --set 'cluster=no,fairway=clusters: {no: {}}'`, /has no cluster no, only false/],
  [`${required} --set 'fairway=exclude: [legacy(-.*)?]'`, /Helm cannot read fairway\.yml/],
  [`${required} --set 'mover.enabled=true,mover.machines={ec2:a}'`, /tag mesh-cluster/],
  [`${required} --set-literal 'fairway=kinds: [{apiVersion: /v1, kind: Secret}]'`, /not a valid entry of kinds/],
  [`${required} --set-literal 'fairway=kinds: [{apiVersion: "a]}\\n---", kind: A}]'`, /not a valid entry of kinds/],
  [`${required} --set-literal 'fairway=kinds: [{apiVersion: a, kind: Y}]'`, /not a valid entry of kinds/],
  [`${required} --set replicas=3`, /replicas/],
];
test('without hooks for the uninstallation, the chart has each injector once', async () => {
  const values = `${required} --set 'inject={a-1},uninstallHooks=false'`;
  const { stdout } = await run(withHelm('Helm 4', `helm template fairway ${chart} ${values}`));
  assert.equal(stdout.match(/^ {2}name: istio-fairway-inject-a-1$/gm)?.length, 1);
});

test('the chart reports invalid values', async () => {
  for (const [values, message] of invalid) {
    const { status, stderr } = await run(withHelm('Helm 4', `helm template fairway ${chart} ${values}`));
    assert.notEqual(status, 0, values);
    assert.match(stderr, message);
  }
});

test('the server can read an existing ConfigMap', async () => {
  const values = '--set image.repository=x,existingConfigMap=mine';
  const { stdout } = await runHelm('Helm 4', `helm template fairway ${chart} ${values}`);
  assert.doesNotMatch(stdout, /kind: ConfigMap/);
  assert.match(stdout, /--config-map=mine\n/);
  assert.match(stdout, /resourceNames:\n +- "mine"\n/);
});

const postRenderers: Readonly<Record<HelmVersion, string>> = {
  'Helm 3':
    '--post-renderer fairway --post-renderer-args mutate --post-renderer-args --post-renderer --post-renderer-args --strict',
  'Helm 4': '--post-renderer fairway',
};
test('fairway mutate is a post-renderer of both versions, and its messages are visible', async () => {
  for (const version of versions) {
    if (version === 'Helm 4')
      await runHelm(version, 'helm plugin install RELEASE/fairway-helm-plugin.tgz --verify=false');
    const template = `helm template web web ${postRenderers[version]}`;
    const { stdout } = await runHelm(version, `HELM_NAMESPACE=shop ${template}`);
    assert.match(stdout, new RegExp(`"istio\\.io/rev": ?"${revision}"`));
    const failed = await run(withHelm(version, `${template} 2>&1 | cat`));
    assert.match(failed.stdout, /namespace-missing.*\n.*HELM_NAMESPACE/);
  }
});

testMoverInstallation();
