// `discoverySelectors` of a revision. Its istiod ignores the Services and the configuration of other namespaces, but still injects their pods.
import { type JsonObject, nameOf, objectAt, objectsAt, textAt } from '../std/json.ts';
import { type Labels, revisionKey } from './labels.ts';
import { meshConfigOf } from './mesh-config.ts';
import { selectableLabels } from './namespace-label.ts';
import { discoveryKind, type Selecting } from './selecting.ts';
import { type Selector, selects, workloadSelector } from './selector.ts';

/** Empty: all namespaces. */
export function discoverySelectorsOf(configMap: JsonObject): readonly Selector[] {
  return objectsAt(meshConfigOf(configMap) ?? {}, discoveryKind).map(workloadSelector);
}

/** The warning for namespaces that a revision does not discover. `pods` names the pods with that revision. */
export function discoveryText(namespaces: string, pods: string): Readonly<Record<'code' | 'message' | 'hint', string>> {
  return {
    code: 'config-loses-pods',
    message: `the ${discoveryKind} in this ConfigMap do not select ${namespaces}, so the Services and policies there do not apply to ${pods}`,
    hint: `label the namespace so that the ${discoveryKind} select it, or change them`,
  };
}

/**
 * For each set of revisions that ignore the same namespaces: the configuration that pods lose when they get one of these revisions.
 * @param configMaps those of the control planes
 * @param isForMachines machines change their revision while their namespace keeps its labels
 */
export function undiscovered(
  configMaps: readonly JsonObject[],
  namespaces: readonly { readonly name: string; readonly labels: Labels }[],
  isForMachines = false,
): readonly Selecting[] {
  const meshes = configMaps.map(meshOf);
  const limited = meshes.filter(({ selectors }) => selectors.length > 0);
  const replaced = isForMachines ? [] : meshes.map(({ revision }) => revision);
  const ignored = namespaces.flatMap((each) => {
    const now = selectableLabels(each);
    const by = limited.filter((mesh) => ignores(mesh, each.name, labelsWith(now, mesh.revision, replaced)));
    return by.length === 0 ? [] : [{ namespace: each.name, by }];
  });
  const groups = Map.groupBy(ignored, ({ by }) => by.map(({ name }) => name).join(','));
  return Array.from(groups, ([name, some]) => {
    const by = some[0]?.by ?? [];
    const others = { key: revisionKey, operator: 'NotIn', values: by.map(({ revision }) => revision) };
    const scope = { crossesNamespaces: true, namespaces: some.map(({ namespace }) => namespace) };
    const place = { kind: discoveryKind, namespace: by[0]?.namespace, name, path: [] };
    return { ...place, selector: { matchExpressions: [others] }, ...scope };
  });
}

/** The namespaces that `from` discovers with their present labels, but `to` does not. */
export function hiddenNamespaces(
  configMaps: readonly JsonObject[],
  { from, to }: Readonly<Record<'from' | 'to', string>>,
  namespaces: readonly { readonly name: string; readonly labels: Labels }[],
): readonly string[] {
  const limited = configMaps.map(meshOf).filter(({ selectors }) => selectors.length > 0);
  return namespaces.flatMap((each) => {
    const ignoring = limited
      .filter((mesh) => ignores(mesh, each.name, selectableLabels(each)))
      .map(({ revision }) => revision);
    return ignoring.includes(to) && !ignoring.includes(from) ? [each.name] : [];
  });
}

/** istiod always discovers its own namespace. */
function ignores({ namespace, selectors }: ReturnType<typeof meshOf>, name: string, labels: Labels): boolean {
  return namespace !== name && !selectors.some((one) => selects(one, labels));
}

/** If the label of a namespace names a revision, its pods get another one only with another label. A revision tag can stay. */
function labelsWith(labels: Labels, revision: string, replaced: readonly (string | undefined)[]): Labels {
  return replaced.includes(labels[revisionKey]) ? { ...labels, [revisionKey]: revision } : labels;
}

function meshOf(configMap: JsonObject) {
  const metadata = objectAt(configMap, 'metadata');
  const revision = textAt(objectAt(metadata, 'labels'), revisionKey) ?? '';
  const [name, namespace] = [nameOf(metadata), textAt(metadata, 'namespace')];
  return { name, namespace, revision, selectors: discoverySelectorsOf(configMap) };
}
