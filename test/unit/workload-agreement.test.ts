// Commands must agree which workloads are in the mesh, and where a kind keeps its pod template. Each row goes through all of them.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import type { Workload } from '../../src/cli/shared/lean-workload.ts';
import { workloadFacts } from '../../src/cli/shared/workloads.ts';
import { capture } from '../../src/cli/testing/capture.ts';
import { unlabelledFindings } from '../../src/core/admission/injectors/aging.ts';
import { reviewKrispr } from '../../src/core/admission/review/index.ts';
import { assigned } from '../../src/core/rollout/spec/testing/assigned.ts';
import type { JsonObject } from '../../src/core/std/json.ts';
import { affinityFor } from '../cluster/affinity-for.ts';

const folder = mkdtempSync(join(tmpdir(), 'fairway-workloads-'));
after(() => rmSync(folder, { recursive: true }));
const write = (name: string, ...objects: readonly object[]): void =>
  writeFileSync(join(folder, name), objects.map((object) => `${JSON.stringify(object)}\n`).join('---\n'));
const fairway = (command: string) => capture(command.split(' '), { cwd: folder });

const revision = '1-25-2';
write('rollouts.yml', { production: { [revision]: 100 }, 'istio-system': { [revision]: 100 } });
write('fairway.yml', {
  kinds: [
    { apiVersion: 'apps.kruise.io', kind: 'CloneSet', template: '/spec/template' },
    { apiVersion: 'example.test/v1', kind: 'Site', template: '/spec/web/pod' },
  ],
});

interface Row {
  readonly pod?: { readonly labels?: object; readonly annotations?: object; readonly spec?: object };
  readonly namespace?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly expected: 'in' | 'out';
  /** The answer of `inject`, which injects the files that it is given whatever selects their namespace. */
  readonly inject?: 'in';
}

const inject = 'sidecar.istio.io/inject';
const rows: Readonly<Record<string, Row>> = {
  'a plain workload': { expected: 'in' },
  'label true, annotation false': {
    pod: { labels: { [inject]: 'true' }, annotations: { [inject]: 'false' } },
    expected: 'in',
  },
  'label false, annotation true': {
    pod: { labels: { [inject]: 'false' }, annotations: { [inject]: 'true' } },
    expected: 'out',
  },
  'label false': { pod: { labels: { [inject]: 'false' } }, expected: 'out' },
  'annotation false': { pod: { annotations: { [inject]: 'false' } }, expected: 'out' },
  'a label that is neither true nor false': { pod: { labels: { [inject]: 'yes' } }, expected: 'in' },
  hostNetwork: { pod: { spec: { hostNetwork: true } }, expected: 'out' },
  'os windows': { pod: { spec: { os: { name: 'windows' } } }, expected: 'out' },
  'a node selector for Windows': {
    pod: { spec: { nodeSelector: { 'kubernetes.io/os': 'windows' } } },
    expected: 'out',
  },
  'an affinity for Windows': { pod: { spec: affinityFor('windows') }, expected: 'out' },
  'the beta label for Windows': {
    pod: { spec: { nodeSelector: { 'beta.kubernetes.io/os': 'windows' } } },
    expected: 'out',
  },
  'kube-system': { namespace: 'kube-system', expected: 'out' },
  'local-path-storage': { namespace: 'local-path-storage', expected: 'out' },
  'istio-system': { namespace: 'istio-system', expected: 'out', inject: 'in' },
  'a gateway in istio-system': { namespace: 'istio-system', pod: { labels: { [inject]: 'true' } }, expected: 'in' },
  istiod: {
    namespace: 'istio-system',
    pod: { labels: { 'istio.io/rev': '1-24-5', [inject]: 'false' } },
    expected: 'out',
  },
  'an ambient namespace': { labels: { 'istio.io/dataplane-mode': 'ambient' }, expected: 'out', inject: 'in' },
  'an ambient pod': { pod: { labels: { 'istio.io/dataplane-mode': 'ambient' } }, expected: 'out', inject: 'in' },
  'injection switched off': { labels: { 'istio-injection': 'disabled' }, expected: 'out', inject: 'in' },
};

for (const [name, row] of Object.entries(rows))
  test(`all commands agree: ${name} is ${row.expected}`, async () => {
    const { expected } = row;
    assert.deepEqual(await answersTo(row), {
      mutate: expected,
      inject: row.inject ?? expected,
      plan: expected,
      admission: expected,
      doctor: expected,
    });
  });

async function answersTo({ pod = {}, namespace = 'shop', labels = {} }: Row) {
  const { spec = {}, ...metadata } = pod;
  const template = { metadata, spec: { containers: [{ name: 'app', image: 'example.test/app:1' }], ...spec } };
  const deployment = {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web', namespace },
    spec: { template },
  };
  write('web.json', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace, labels } }, deployment);
  const mutated = await fairway('mutate --revision 1-25-2 web.json');
  const injected = await fairway('inject --revision 1-25-2 --proxy-image example.test/proxy:1 web.json');
  const planned = await fairway('plan --from none --manifests web.json -o json');
  const { moves } = JSON.parse(planned.stdout) as { moves: readonly { readonly workloads: number }[] };
  const answer = (isIn: boolean) => (isIn ? 'in' : 'out');
  return {
    mutate: answer(/"istio\.io\/rev":\s*"1-25-2"/.test(mutated.stdout)),
    inject: answer(injected.stdout.includes('"istio-proxy"')),
    plan: answer(moves.some(({ workloads }) => workloads > 0)),
    admission: answer(isLabelled(template, namespace, labels)),
    doctor: answer(isMissed(deployment, labels)),
  };
}

/** Whether Krispr gives the pod the revision of its namespace. */
function isLabelled(object: object, namespace: string, labels: Readonly<Record<string, string>>): boolean {
  const request = { uid: 'u', operation: 'CREATE', resource: { resource: 'pods' }, namespace, object };
  const rules = {
    assignmentOf: (name: string) => assigned(name, revision),
    remutateAfterMs: () => 0,
    isRetired: () => false,
    versionOf: () => undefined,
    unlabelled: () => 'label' as const,
    isNewer: () => false,
  };
  const ownersOf = () => ({ chain: [], end: { kind: 'top' } }) as const;
  const review = { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request };
  const outcome = reviewKrispr(review, { rules, served: undefined, ownersOf, namespaceLabels: () => labels }, 0);
  return outcome.kind === 'decided' && outcome.verdict.kind === 'label' && outcome.answer.patch.length > 0;
}

/** Whether `doctor` reports that the workload has no revision label. */
function isMissed(deployment: JsonObject | object, labels: Readonly<Record<string, string>>): boolean {
  const workload = workloadFacts(deployment as Workload);
  const { namespace: name } = workload;
  const rules = {
    revisionOf: () => revision,
    isUnassigned: () => false,
    isRetired: () => false,
    versionOf: () => undefined,
    ageLimitMs: () => 0,
    labelsUnlabelled: () => false,
  };
  const facts = { workloads: [workload], namespaces: [{ name, labels }], unwatched: [], barePods: [], rules, nowMs: 0 };
  return unlabelledFindings(facts).length > 0;
}

const kinds: readonly (readonly [apiVersion: string, kind: string, template: string])[] = [
  ['v1', 'Pod', ''],
  ['apps/v1', 'Deployment', 'spec.template'],
  ['batch/v1', 'CronJob', 'spec.jobTemplate.spec.template'],
  ['v1', 'PodTemplate', 'template'],
  ['argoproj.io/v1alpha1', 'Rollout', 'spec.template'],
  ['apps.openshift.io/v1', 'DeploymentConfig', 'spec.template'],
  ['apps.kruise.io/v1alpha1', 'CloneSet', 'spec.template'],
  ['example.test/v1', 'Site', 'spec.web.pod'],
];
for (const [apiVersion, kind, path] of kinds)
  test(`mutate, inject and pod explain find the pod template of a ${kind}`, async () => {
    const pod = {
      metadata: { name: 'web', namespace: 'shop', labels: { app: 'web' } },
      spec: {
        containers: [{ name: 'app', image: 'example.test/app:1' }],
        restartPolicy: kind === 'CronJob' ? 'Never' : 'Always',
      },
    };
    const keys = path === '' ? [] : path.split('.');
    // Without a selector, a DeploymentConfig would select the revision label too.
    const selector = kind === 'DeploymentConfig' ? { selector: pod.metadata.labels } : {};
    const body = keys.reduceRight<object>((inner, key) => ({ [key]: inner, ...(inner === pod ? selector : {}) }), pod);
    write('kind.json', { apiVersion, kind, metadata: { name: 'web', namespace: 'shop' }, ...body });
    const mutated = await fairway('mutate kind.json');
    const injected = await fairway('inject --revision 1-25-2 --proxy-image example.test/proxy:1 kind.json');
    const explained = await fairway('pod explain kind.json');
    assert.match(mutated.stdout, /"istio\.io\/rev":\s*"1-25-2"/, mutated.stderr);
    assert.match(injected.stdout, /"istio-proxy"/, injected.stderr);
    assert.match(explained.stdout, /web/, explained.stderr);
  });
