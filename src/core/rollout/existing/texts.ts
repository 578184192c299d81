// The texts of the first rollouts.yml and fairway.yml, with comments for their readers.
import { controlPlaneNamespace } from '../../workload/index.ts';
import type { InstalledRevision } from '../inventory/index.ts';
import { usualDefaultBucket } from '../spec/index.ts';

/** Most namespaces use the default bucket; the others are listed by name. */
export function rolloutsText(
  revisions: ReadonlyMap<string, string>,
  { defaultBucket, usual }: { readonly defaultBucket: string; readonly usual: string },
): string {
  // A namespace of the control plane has a revision only by its name.
  const pins = [...revisions]
    .filter(([name, revision]) => revision !== usual || name === controlPlaneNamespace)
    .map(([name, revision]) => `${scalar(name)}: {${scalar(revision)}: 100}`);
  return [
    '# The Istio revision of each namespace, in percent of the namespaces that a key matches.',
    '# `fairway plan` shows what an edit moves.',
    '',
    '# All namespaces that have no key of their own.',
    `${defaultBucket}:`,
    `  ${scalar(usual)}: 100`,
    ...(pins.length === 0 ? [] : ['', ...pins.sort()]),
    '',
  ].join('\n');
}

export interface FleetContent {
  readonly revisions: ReadonlyMap<string, InstalledRevision>;
  readonly defaultBucket: string;
  /** Namespaces without sidecars. */
  readonly exclude: readonly string[];
  /** Namespaces in which each pod has a sidecar, because of the label of the namespace. */
  readonly unlabelled: readonly string[];
  readonly clusters: readonly {
    readonly cluster: string;
    readonly rollouts: string | undefined;
    readonly exclude: readonly string[];
  }[];
}

export function fleetText({ revisions, defaultBucket, exclude, unlabelled, clusters }: FleetContent): string {
  const labelled =
    unlabelled.length === 0 ? [] : ['unlabelled:', ...unlabelled.map((name) => `  ${scalar(name)}: label`)];
  return [
    '# Settings of the fleet.\n',
    defaultBucket === usualDefaultBucket ? '' : `defaultBucket: ${defaultBucket}\n`,
    section('revisions', 'The revisions that rollouts.yml may use.', Array.from(revisions, revisionLine)),
    section(
      'exclude',
      'These namespaces have no sidecars.',
      exclude.map((name) => `- ${scalar(name)}`),
    ),
    section(
      'admission',
      'Here each pod has a sidecar because of the label of its namespace. Krispr labels pods that have no label of their own.',
      labelled,
    ),
    section('clusters', 'The settings of clusters that differ.', clusters.map(clusterLine)),
  ]
    .filter((part) => part !== '')
    .join('\n');
}

function section(key: string, comment: string, lines: readonly string[]): string {
  return lines.length === 0 ? '' : `# ${comment}\n${key}:\n${lines.map((line) => `  ${line}\n`).join('')}`;
}

function clusterLine({ cluster, rollouts, exclude }: FleetContent['clusters'][number]): string {
  const settings = [
    ...(rollouts === undefined ? [] : [`rollouts: ${scalar(rollouts)}`]),
    ...(exclude.length === 0 ? [] : [`exclude: [${exclude.map(scalar).join(', ')}]`]),
  ];
  return `${scalar(cluster)}: {${settings.join(', ')}}`;
}

function revisionLine([name, { discoveryAddress }]: readonly [string, InstalledRevision]): string {
  return `${scalar(name)}: {${discoveryAddress === undefined ? '' : `discoveryAddress: "${discoveryAddress}"`}}`;
}

/** Texts that YAML would read as something else than a string. */
const special = /^(?:true|false|null|yes|no|on|off|y|n|\d{4}-\d\d?-\d\d?)$/;

function scalar(text: string): string {
  return /^\d*[a-z-][a-z0-9-]*$/.test(text) && !/^[\d-]+e|^-/.test(text) && !special.test(text)
    ? text
    : JSON.stringify(text);
}
