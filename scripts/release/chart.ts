// The Helm chart of the admission server and the mover. Its templates are the objects of their commands `manifests`, made with
// placeholders that are then replaced by template expressions. So the chart and the commands cannot differ.
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Document, visit } from 'yaml';
import packageJson from '../../package.json' with { type: 'json' };
import { type MoverOptions, moverObjects } from '../../src/cli/mover/manifests/objects.ts';
import {
  declaredWebhooksKey,
  type InjectedRevision,
  type InstallOptions,
  installManifests,
  type KubeObject,
  priorityClass,
} from '../../src/core/admission/install/index.ts';
import { ways } from '../../src/core/rollout/fleet/index.ts';
import { writeTarGz } from './tar.ts';

interface Placeholder {
  readonly text: string;
  /** A template expression. Absent: the text stays. */
  readonly value?: string;
  /** The action around lines with this placeholder. */
  readonly around?: string;
}

/** Fields of a pod's spec that only the chart has. */
const podValues = ['imagePullSecrets', 'nodeSelector', 'tolerations'];
const everyRevision = 'range $.Values.inject';
const placeholders: readonly Placeholder[] = [
  { text: 'NAMESPACE', value: '$.Release.Namespace' },
  { text: 'REPOSITORY', value: '$.Values.image.repository' },
  { text: 'TAG', value: '$.Values.image.tag | default $.Chart.AppVersion' },
  { text: '999', value: '$.Values.replicaCount' },
  { text: 'fairway-config', value: 'include "fairway.configMap" $' },
  { text: 'ROLLOUTS_NAME', value: 'include "fairway.rollouts" $' },
  { text: 'ROLLOUTS', value: '$.Values.rollouts' },
  { text: 'FLEET', value: '$.Values.fairway', around: 'if $.Values.fairway' },
  { text: 'LOCK_NAME', value: 'include "fairway.rollouts" $ | trimSuffix ".yml" | trimSuffix ".yaml"' },
  { text: 'LOCK', value: '$.Values.lock', around: 'if $.Values.lock' },
  { text: 'CLUSTER', value: '$.Values.cluster', around: 'if $.Values.cluster' },
  {
    text: 'GROUP',
    value: 'toString .apiVersion | splitList "/" | first | toJson',
    around: 'range (fromYaml $.Values.fairway).kinds',
  },
  { text: 'CONTROL_PLANES', value: '$.Values.mover.istioNamespace | default "istio-system"' },
  { text: 'MOVER_RESOURCES', value: '$.Values.mover.resources' },
  { text: 'ACCOUNT_ANNOTATIONS', value: '.', around: 'with $.Values.mover.serviceAccountAnnotations' },
  // Older API servers ignore the policy for good once it has been removed (kubernetes/kubernetes#130887).
  {
    text: 'KEEP',
    value: 'dict "helm.sh/resource-policy" "keep"',
    around: 'if semverCompare "<1.34.0-0" $.Capabilities.KubeVersion.Version',
  },
  { text: 'IMAGES/', value: 'include "fairway.proxyImages" $' },
  { text: 'MACHINES', value: '.', around: 'range $.Values.mover.machines' },
  ...['--dry-run', '--watch'].map((text) => ({ text, around: 'if $.Values.mover.dryRun' })),
  { text: 'RESOURCES', value: '$.Values.resources' },
  { text: 'RESOURCE', value: 'include "fairway.resource" .kind | toJson' },
  { text: 'PRIORITY', value: JSON.stringify(priorityClass), around: 'if $.Values.inject' },
  { text: 'REVISION', value: '.', around: everyRevision },
  ...podValues.map((name) => ({
    text: `POD_${name}`,
    value: `$.Values.${name}`,
    around: `if $.Values.${name}`,
  })),
];

const withoutInjectors: InstallOptions = {
  mode: 'webhook',
  namespace: 'NAMESPACE',
  image: 'REPOSITORY:TAG',
  replicas: 999,
  caBundle: '',
  tlsSecret: undefined,
  apiServers: [],
  clientCa: undefined,
  inject: [],
  cluster: 'CLUSTER',
  files: { ROLLOUTS_NAME: 'ROLLOUTS', 'fairway.yml': 'FLEET', 'LOCK_NAME.lock': 'LOCK' },
  kinds: [{ group: 'GROUP', resource: 'RESOURCE' }],
};

/** Writes fairway-chart.tgz, which Helm installs or pushes to a registry. */
export function buildChart(folder: string): void {
  const work = mkdtempSync(join(tmpdir(), 'fairway-chart-'));
  try {
    writeChart(join(work, 'fairway'));
    mkdirSync(folder, { recursive: true });
    writeTarGz(work, join(folder, 'fairway-chart.tgz'));
  } finally {
    rmSync(work, { recursive: true });
  }
}

function writeChart(folder: string): void {
  cpSync('deploy/helm-chart', folder, { recursive: true });
  rmSync(join(folder, 'README.md'));
  const { name, version, description } = packageJson;
  const chart = { apiVersion: 'v2', name, version, appVersion: version, description, kubeVersion: '>=1.30.0-0' };
  writeFileSync(join(folder, 'Chart.yaml'), new Document(chart).toString({ lineWidth: 0 }));
  for (const [file, text] of templates()) writeFileSync(join(folder, 'templates', file), text);
  writeFileSync(join(folder, 'templates', 'mover.yaml'), enclose('if $.Values.mover.enabled', moverTemplate()));
}

/** One file for each kind. Helm creates the namespace itself. */
function templates(): ReadonlyMap<string, string> {
  const always = new Set(installManifests(withoutInjectors).map(nameOf));
  const objects = installManifests({ ...withoutInjectors, inject: [revision()] }).filter(
    ({ kind }) => kind !== 'Namespace',
  );
  const files = Map.groupBy(objects, ({ kind }) => `${String(kind).toLowerCase()}.yaml`);
  const text = (object: KubeObject): string => {
    if (nameOf(object).includes('REVISION')) return enclose(everyRevision, injectorTemplate(object));
    const template = `---\n${templateOf(withPodValues(object, 'RESOURCES'))}`;
    if (nameOf(object) === 'ConfigMap fairway-config') return enclose('if not $.Values.existingConfigMap', template);
    return always.has(nameOf(object)) ? template : enclose('if $.Values.inject', template);
  };
  return new Map(Array.from(files, ([file, list]) => [file, list.map(text).join('')]));
}

const revision = (settings: Partial<InjectedRevision> = {}): InjectedRevision => ({
  name: 'REVISION',
  isDefault: false,
  everyNamespace: false,
  ...settings,
});

const nameOf = ({ kind, metadata }: KubeObject): string => `${String(kind)} ${(metadata as { name: string }).name}`;

/** An injector's configuration for one revision, with its webhooks in an annotation, from which the server adds them. */
function injectorTemplate({ metadata, ...object }: KubeObject): string {
  const { webhooks: _, ...rest } = object;
  const annotations = { ...(metadata as { annotations: object }).annotations, [declaredWebhooksKey]: 'WEBHOOKS' };
  const text = webhooksTemplate().replace(/^(?!\{\{)(?=.)/gm, ' '.repeat(6));
  return `---\n${fill(yaml({ ...rest, metadata: { ...(metadata as object), annotations } }))}`.replace(
    'WEBHOOKS\n',
    () => `|\n${text}`,
  );
}

function webhooksTemplate(): string {
  const [named = 0, byDefault = 0] = [webhooksOf({}), webhooksOf({ isDefault: true })].map(({ length }) => length);
  const isDefault = 'eq . $.Values.defaultRevision';
  return webhooksOf({ isDefault: true, everyNamespace: true })
    .map((webhook, i) => {
      const text = fill(yaml([webhook]));
      if (i < named) return text;
      return enclose(i < byDefault ? `if ${isDefault}` : `if and $.Values.everyNamespace (${isDefault})`, text);
    })
    .join('');
}

function webhooksOf(settings: Partial<InjectedRevision>): readonly unknown[] {
  const last = installManifests({ ...withoutInjectors, inject: [revision(settings)] }).at(-1);
  return last?.['webhooks'] as readonly unknown[];
}

const moverWithoutWays: MoverOptions = {
  ...withoutInjectors,
  istioNamespace: 'CONTROL_PLANES',
  ways: [],
  proxyImages: ['IMAGES/'],
  machines: ['MACHINES'],
  accountAnnotations: {},
  dryRun: true,
};

/** The objects that every mover has, and then the policy and the rights for each choice of ways. */
function moverTemplate(): string {
  const always = moverObjects(moverWithoutWays);
  const names = new Set(always.map(nameOf));
  const choices = [...ways.map((way) => [way]), ways].map((chosen) => {
    const added = moverObjects({ ...moverWithoutWays, ways: chosen }).filter((object) => !names.has(nameOf(object)));
    return enclose(`if eq (include "fairway.ways" $) "${chosen.join()}"`, added.map(moverObjectTemplate).join(''));
  });
  return [...always.map(moverObjectTemplate), ...choices].join('');
}

function moverObjectTemplate(object: KubeObject): string {
  const ofPolicy = nameOf(object).endsWith('-roll-outs') ? 'KEEP' : undefined;
  const annotations = object['kind'] === 'ServiceAccount' ? 'ACCOUNT_ANNOTATIONS' : ofPolicy;
  const metadata = { ...(object['metadata'] as object), ...(annotations && { annotations }) };
  return `---\n${templateOf(withPodValues({ ...object, metadata }, 'MOVER_RESOURCES'))}`;
}

interface PodSpec {
  readonly priorityClassName?: string;
  readonly containers: readonly object[];
}

/** Adds the values that only a chart has to the pods of the Deployment, and the priority class that only injectors need. */
function withPodValues(object: KubeObject, resources: string): KubeObject {
  if (object['kind'] !== 'Deployment') return object;
  const deployment = structuredClone(object) as { spec: { template: { spec: PodSpec } } };
  const { template } = deployment.spec;
  template.spec = {
    ...template.spec,
    ...(template.spec.priorityClassName === undefined ? {} : { priorityClassName: 'PRIORITY' }),
    ...Object.fromEntries(podValues.map((name) => [name, `POD_${name}`])),
    containers: template.spec.containers.map((container) => ({ ...container, resources })),
  };
  return deployment;
}

/** Lines with a placeholder for something optional are enclosed by its action. */
function templateOf(object: KubeObject): string {
  const lines = yaml(object).split(/(?<=\n)/);
  const actions = lines.map((line) => placeholders.find(({ text, around }) => around && line.includes(text))?.around);
  return lines
    .map((line, i) => {
      const action = actions[i];
      if (action === undefined) return fill(line);
      const start = actions[i - 1] === action ? '' : `{{- ${action} }}\n`;
      return `${start}${fill(line)}${actions[i + 1] === action ? '' : '{{- end }}\n'}`;
    })
    .join('');
}

const enclose = (action: string, text: string): string => `{{- ${action} }}\n${text}{{- end }}\n`;

/** Replaces placeholders. A whole value is written as JSON, so that YAML reads back the same text. */
function fill(text: string): string {
  // Istio's names for the revision `default` do not contain it.
  const named = text.replace(/(istio(?:-sidecar-injector)?)-REVISION/g, '$1{{ if ne . "default" }}-{{ . }}{{ end }}');
  return placeholders
    .filter(({ value }) => value !== undefined)
    .reduce(
      (filled, { text: name, value }) =>
        filled
          .replace(new RegExp(`(?<=: |- )${name}$`, 'gm'), () => `{{ ${value} | toJson }}`)
          .replaceAll(name, () => `{{ ${value} }}`),
      named,
    );
}

/** A rule for a kind of fairway.yml is in one line, so that it can be repeated. A block with images needs no escapes of YAML. */
function yaml(value: unknown): string {
  const document = new Document(value, { aliasDuplicateObjects: false });
  visit(document, {
    Scalar(_key, scalar) {
      if (String(scalar.value).includes('IMAGES/')) scalar.type = 'BLOCK_LITERAL';
    },
    Map(_key, rule) {
      if (JSON.stringify(rule.get('apiGroups')) === '["GROUP"]') rule.flow = true;
    },
  });
  return document.toString({ lineWidth: 0 });
}
