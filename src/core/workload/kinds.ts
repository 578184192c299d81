// Which kinds own a pod template, and where: the built-in ones and those that fairway.yml lists.
import { pointerSegments } from '../std/json-pointer.ts';

/** A kind whose objects hold a pod template. */
export interface KindRule {
  /** As in the objects (`argoproj.io/v1alpha1`), or the API group alone for every version ('' for core). */
  readonly apiVersion: string;
  readonly kind: string;
  /** JSON pointer to the template; '' means that the object is the pod itself. */
  readonly template: string;
}

/** Where most kinds keep their pod template. */
export const usualTemplate = '/spec/template';

/** The kinds of Kubernetes, Argo's Rollout and OpenShift's DeploymentConfig. */
const builtInKinds: readonly KindRule[] = [
  ...rules('apps', ['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet']),
  ...rules('extensions', ['Deployment', 'DaemonSet', 'ReplicaSet']),
  ...rules('', ['ReplicationController']),
  ...rules('', ['Pod'], ''),
  ...rules('', ['PodTemplate'], '/template'),
  ...rules('batch', ['Job']),
  ...rules('batch', ['CronJob'], '/spec/jobTemplate/spec/template'),
  ...rules('argoproj.io', ['Rollout']),
  ...rules('apps.openshift.io', ['DeploymentConfig']),
  // As OpenShift 3 wrote it.
  ...rules('', ['DeploymentConfig']),
];

function rules(apiVersion: string, kinds: readonly string[], template = usualTemplate): readonly KindRule[] {
  return kinds.map((kind) => ({ apiVersion, kind, template }));
}

/** Rules by kind. */
export type KindTable = ReadonlyMap<string, readonly KindRule[]>;

/** The built-in kinds and, with precedence, those of fairway.yml. */
export function kindTable(custom: readonly KindRule[] = []): KindTable {
  return Map.groupBy([...custom.toReversed(), ...builtInKinds], ({ kind }) => kind);
}

interface Type {
  readonly apiVersion: string | undefined;
  readonly kind: string | undefined;
}

/** The rule for an apiVersion and kind, or undefined. A rule for the version wins over one for its group. */
export function ruleFor(table: KindTable, { apiVersion, kind }: Type): KindRule | undefined {
  const found = kind === undefined || apiVersion === undefined ? undefined : table.get(kind);
  if (found === undefined || apiVersion === undefined) return undefined;
  const group = apiVersion.slice(0, Math.max(0, apiVersion.indexOf('/')));
  return found.find((rule) => rule.apiVersion === apiVersion) ?? found.find((rule) => rule.apiVersion === group);
}

/** The path of keys to an object's pod template, [] for a pod; undefined if its kind has none. */
export function templatePath(
  table: KindTable,
  object: Readonly<Record<string, unknown>>,
): readonly string[] | undefined {
  const { apiVersion, kind } = object;
  const rule =
    typeof apiVersion === 'string' && typeof kind === 'string' ? ruleFor(table, { apiVersion, kind }) : undefined;
  return rule === undefined ? undefined : pointerSegments(rule.template);
}

const builtInTable = kindTable();

/** `StatefulSet.apps.kruise.io`, as kubectl writes it, for a custom kind with the name of a built-in one. Otherwise undefined. */
export function qualifiedKind({ apiVersion, kind = '' }: Partial<Type>): string | undefined {
  if (
    typeof apiVersion !== 'string' ||
    apiVersion === '' ||
    !builtInTable.has(kind) ||
    ruleFor(builtInTable, { apiVersion, kind })
  )
    return undefined;
  return `${kind}.${apiVersion.split('/')[0]}`;
}
