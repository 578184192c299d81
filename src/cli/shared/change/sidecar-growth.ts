// Warns of namespaces whose pods outgrow a quota or a LimitRange with their next sidecar. A dry run with one small pod does not show that.
import { growthRefusals, type ProxyChange } from '../../../core/pod/refusal/index.ts';
import type { Problem } from '../../../core/std/errors.ts';
import {
  asObject,
  type JsonObject,
  nameOf,
  objectAt,
  objectsAt,
  textAt,
  textsAt,
  valueAt,
} from '../../../core/std/json.ts';
import { pick } from '../../../core/std/pick.ts';
import { resourceAnnotationPattern } from '../../../core/std/proxy-resources.ts';
import {
  hasKeptKind,
  injectedRevision,
  type Labels,
  listPath,
  namesGatewayTemplate,
  nativeSidecarKey,
  notEnded,
  overridesKey,
  overridingLabel,
  proxyName,
  revisionName,
} from '../../../core/workload/index.ts';
import type { ApiServer } from '../../../ports/cluster.ts';
import type { Sidecar } from '../dry-run-pod.ts';
import { isForbidden, list, listIfServed } from '../list-objects.ts';
import { mapConcurrently } from '../map-concurrently.ts';
import { podsPath } from '../pods.ts';

interface NextSidecar {
  readonly namespace: string;
  readonly to: string;
  readonly sidecar: Sidecar;
  /** Those of the namespace. */
  readonly labels?: Labels | undefined;
}

const warning = { code: 'sidecar-rejected', severity: 'warning' } as const;
const hint = 'first raise that limit, or give the proxies or the init containers fewer resources';

export async function readGrowth(cluster: ApiServer, next: readonly NextSidecar[]): Promise<readonly Problem[]> {
  if (next.length === 0) return [];
  return await findGrowth(cluster, next).catch((error: unknown) => {
    if (!isForbidden(error)) throw error;
    const message = `it is not known whether the next sidecars fit the quotas and LimitRanges: ${error.message}`;
    return [{ ...warning, message, hint: 'the account needs the right to list both' }];
  });
}

async function findGrowth(cluster: ApiServer, next: readonly NextSidecar[]): Promise<readonly Problem[]> {
  // The owner of a namespace may list only its own.
  const scope = next.length === 1 ? next[0]?.namespace : undefined;
  const read = (kind: string, plural: string) => readRules(cluster, listPath(['v1', kind, plural], scope));
  const [quotas, ranges] = await Promise.all([
    read('ResourceQuota', 'resourcequotas'),
    read('LimitRange', 'limitranges'),
  ]);
  const limited = next.filter(({ namespace }) => quotas.has(namespace) || ranges.has(namespace));
  const found = await mapConcurrently(limited, async (each): Promise<readonly Problem[]> => {
    const { namespace, to } = each;
    const path = podsPath(notEnded, namespace);
    const pods = await list(cluster, path, undefined, (pod) => changeOf(asObject(pod), each));
    const rules = { quotas: quotas.get(namespace) ?? [], limitRanges: ranges.get(namespace) ?? [] };
    const reasons = growthRefusals(pods.flat(), rules).slice(0, 3).join('; ');
    const message = `some pods with the sidecar of ${to} would be rejected: ${reasons}`;
    return reasons === '' ? [] : [{ ...warning, path: namespace, message, hint }];
  });
  return found.flat();
}

/** By namespace. */
async function readRules(cluster: ApiServer, path: string) {
  const all = await listIfServed(cluster, path, undefined, asObject);
  return Map.groupBy(all ?? [], (each) => textAt(objectAt(each, 'metadata'), 'namespace'));
}

/** A pod keeps the size and the kind of sidecar that it has chosen itself. */
function changeOf(pod: JsonObject, { to, sidecar, labels = {} }: NextSidecar): readonly ProxyChange[] {
  const annotations = textsAt(objectAt(pod, 'metadata'), 'annotations');
  const spec = leanSpec(objectAt(pod, 'spec'));
  const [old, next] = [proxyOf(spec), proxyOf(sidecar)];
  const isKept = hasKeptKind(pod);
  const stays = revisionName(injectedRevision({ annotations }) ?? to) === to && !isKept;
  if (old === undefined || next === undefined || stays) return [];
  if (namesGatewayTemplate((path) => valueAt(pod, path))) return [];
  const hasOwnSize =
    Object.keys(annotations).some((key) => resourceAnnotationPattern.test(key)) ||
    /"(?:limits|requests)"/.test(annotations[overridesKey] ?? '');
  const resources = objectAt(hasOwnSize ? old : next, 'resources');
  // Krispr may keep a native sidecar, which needs at least as much as a classic one.
  const mayStayNative = spec.initContainers.includes(old) && overridingLabel(labels) === undefined;
  const keepsKind = mayStayNative || (nativeSidecarKey in annotations && !isKept);
  return [{ spec, proxy: { ...(keepsKind ? old : next), resources } }];
}

function proxyOf({ initContainers, containers }: Sidecar): JsonObject | undefined {
  return [...initContainers, ...containers].find((each) => nameOf(each) === proxyName);
}

/** Keeps only what quotas depend on, so that the pods of a large namespace fit into memory. */
function leanSpec(spec: JsonObject) {
  const lean = (key: string) => objectsAt(spec, key).map((each) => pick(each, ['name', 'resources', 'restartPolicy']));
  const own = pick(spec, ['resources', 'priorityClassName', 'activeDeadlineSeconds']);
  return { ...own, initContainers: lean('initContainers'), containers: lean('containers') };
}
