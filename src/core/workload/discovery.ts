// `discoverySelectors` of a revision. Its istiod ignores the Services and the configuration of other namespaces, but still injects their pods.
import { type JsonObject, nameOf, objectAt, objectsAt, textAt } from '../std/json.ts';
import { versionOfRevision } from './istio-version.ts';
import { type Labels, revisionKey } from './labels.ts';
import { meshConfigOf, rootNamespaceOf } from './mesh-config.ts';
import { selectableLabels, withoutOverriding } from './namespace-label.ts';
import { discoveryKind, rootSuffix, type Selecting } from './selecting.ts';
import { type Selector, selects, workloadSelector } from './selector.ts';

/** Empty: all namespaces. */
export function discoverySelectorsOf(configMap: JsonObject): readonly Selector[] {
  return objectsAt(meshConfigOf(configMap) ?? {}, discoveryKind).map(workloadSelector);
}

/** The warning for a result of `undiscovered` with this name or key. `pods` names the pods that lose it, in these namespaces. */
export function discoveryText(name: string, { namespaces, pods }: Readonly<Record<'namespaces' | 'pods', string>>) {
  const hidden = name.endsWith(rootSuffix) ? "Istio's root namespace" : namespaces;
  return {
    code: 'config-loses-pods',
    message: `the ${discoveryKind} in this ConfigMap do not select ${hidden}, so the Services and policies there do not apply to ${pods}`,
    hint: `label that namespace so that the ${discoveryKind} select it, or change them`,
  };
}

/** What happens to the revision label of a namespace. It is kept for machines, and `adopt` removes it. */
export type LabelChange = 'replaced' | 'kept' | 'removed';

/**
 * For each set of revisions that ignore the same namespaces: the configuration that pods lose when they get one of these revisions.
 * @param configMaps those of the control planes
 */
export function undiscovered(
  configMaps: readonly JsonObject[],
  namespaces: readonly { readonly name: string; readonly labels: Labels }[],
  label: LabelChange = 'replaced',
): readonly Selecting[] {
  const meshes = configMaps.map(meshOf);
  const limited = meshes.filter(({ selectors }) => selectors.length > 0);
  const revisions = meshes.map(({ revision }) => revision);
  const ignored = namespaces.flatMap((each) => {
    const now = label === 'removed' ? withoutOverriding(selectableLabels(each)) : selectableLabels(each);
    const isRelabelled = label === 'replaced' && namesRevision(now, revisions);
    const by = limited.filter((mesh) => ignores(mesh, isRelabelled ? { ...now, [revisionKey]: mesh.revision } : now));
    return by.length === 0 ? [] : [{ namespace: each.name, by }];
  });
  const groups = Map.groupBy(ignored, ({ by }) => by.map(({ name }) => name).join(','));
  const ofGroups = Array.from(groups, ([name, some]) => ({
    ...lostWith(name, some[0]?.by ?? []),
    namespaces: some.map(({ namespace }) => namespace),
  }));
  return [...ofGroups, ...lostRoot(meshes, namespaces)];
}

type Mesh = ReturnType<typeof meshOf>;

/** The root namespace has the policies of all pods. istiod does not discover it by itself: pkg/kube/namespace/filter.go. */
function lostRoot(all: readonly Mesh[], namespaces: Parameters<typeof undiscovered>[1]): readonly Selecting[] {
  const rootless = all.filter((mesh) =>
    namespaces.some((each) => each.name === mesh.root && ignores(mesh, selectableLabels(each))),
  );
  const allIgnoreRoot = all.every(({ revision }) => rootless.some((each) => each.revision === revision));
  if (rootless.length === 0 || allIgnoreRoot) return [];
  return [lostWith(rootless.map(({ name }) => name).join(',') + rootSuffix, rootless)];
}

function lostWith(name: string, by: readonly Mesh[]): Selecting {
  const others = { key: revisionKey, operator: 'NotIn', values: by.map(({ revision }) => revision) };
  const place = { kind: discoveryKind, namespace: by[0]?.namespace, name, path: [] };
  return { ...place, selector: { matchExpressions: [others] }, crossesNamespaces: true };
}

/** The namespaces that `from` discovers with their present labels, but `to` does not. */
export function hiddenNamespaces(
  configMaps: readonly JsonObject[],
  { from, to }: Readonly<Record<'from' | 'to', string>>,
  namespaces: readonly { readonly name: string; readonly labels: Labels }[],
): readonly string[] {
  const limited = configMaps.map(meshOf).filter(({ selectors }) => selectors.length > 0);
  return namespaces.flatMap((each) => {
    const ignoring = limited.filter((mesh) => ignores(mesh, selectableLabels(each))).map(({ revision }) => revision);
    return ignoring.includes(to) && !ignoring.includes(from) ? [each.name] : [];
  });
}

function ignores({ selectors }: Mesh, labels: Labels): boolean {
  return selectors.length > 0 && !selectors.some((one) => selects(one, labels));
}

/** Then pods get another revision only with another label. A label that names a revision tag need not change. */
function namesRevision({ [revisionKey]: label }: Labels, installed: readonly string[]): boolean {
  return label !== undefined && (installed.includes(label) || versionOfRevision(label) !== undefined);
}

function meshOf(configMap: JsonObject) {
  const metadata = objectAt(configMap, 'metadata');
  const revision = textAt(objectAt(metadata, 'labels'), revisionKey) ?? '';
  const [name, namespace] = [nameOf(metadata), textAt(metadata, 'namespace')];
  return {
    name,
    namespace,
    revision,
    root: rootNamespaceOf(configMap) ?? namespace,
    selectors: discoverySelectorsOf(configMap),
  };
}
