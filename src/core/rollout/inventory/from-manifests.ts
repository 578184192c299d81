// The inventory of manifests, or of objects that kubectl printed.
import type { Problem } from '../../std/errors.ts';
import { asObject, isObject, type JsonObject, textAt, withoutUndefined } from '../../std/json.ts';
import { isNamespaceName } from '../../std/object-name.ts';
import { siblingPath } from '../../std/sibling-path.ts';
import {
  keysOf,
  membershipOf,
  proxyRevision,
  revisionKey,
  unevictable,
  validRevisionName,
} from '../../workload/index.ts';
import { type ManifestFacts, type Workload, workloadKey } from '../../workload/manifests/index.ts';
import { type Unreached, unreachedBecause } from '../reach/index.ts';
import { runningProxies, topWorkloads } from './controllers.ts';
import { type Inventory, type InventoryWorkload, ownerIn } from './inventory.ts';
import { joinInventories } from './join-inventories.ts';

export interface ManifestOptions {
  /** For objects that name no namespace (`-n`). */
  readonly namespace?: string | undefined;
  readonly ownerLabel?: string | undefined;
}

/** The objects of one file, and its path. */
type FileFacts = Omit<ManifestFacts, 'problems' | 'entries'> & { readonly file: string };

/**
 * Budgets and owners also count for the workloads of other files. Files that repeat a workload are meant for different clusters, so they
 * get only the budgets of their folder. Workloads without a namespace are left out.
 */
export function fromManifests(files: readonly FileFacts[], options: ManifestOptions): Inventory {
  const keysIn = ({ workloads }: FileFacts) => new Set(withNamespaces(workloads, options.namespace).map(workloadKey));
  const uses = Map.groupBy(
    files.flatMap((file) => [...keysIn(file)]),
    (key) => key,
  );
  const isAlone = (file: FileFacts): boolean => [...keysIn(file)].some((key) => uses.get(key)?.length !== 1);
  const { alone = [], shared = [] } = Object.groupBy(files, (file) => (isAlone(file) ? 'alone' : 'shared'));
  const budgetFiles = Map.groupBy(shared.flatMap(onlyBudgets), folderOf);
  const groups = [shared, ...alone.map((file) => [...(budgetFiles.get(folderOf(file)) ?? []), file])];
  return joinInventories(groups.map((some) => inventoryOf(some, options)));
}

function onlyBudgets({ file, budgets }: FileFacts): readonly FileFacts[] {
  return budgets.length === 0 ? [] : [{ file, budgets, workloads: [], namespaces: [], gateways: [] }];
}

function folderOf({ file }: FileFacts): string {
  return siblingPath(file, '');
}

function inventoryOf(files: readonly FileFacts[], { namespace: usual, ownerLabel }: ManifestOptions): Inventory {
  const all = files.flatMap(({ workloads }) => withNamespaces(workloads, usual));
  const [top, running] = [topWorkloads(all), runningProxies(all)];
  const kept = new Set(budgetsByFolder(files, usual).flatMap((budgets) => [...unevictable(top, budgets, usual)]));
  const [namespaces, gateways] = [files.flatMap((file) => file.namespaces), files.flatMap((file) => file.gateways)];
  const summaries = top.flatMap((workload) =>
    workload.namespace === undefined
      ? []
      : {
          ...summary({ ...workload, isUnevictable: kept.has(workload) }, workload.namespace, ownerLabel),
          ...withoutUndefined({ running: running.get(workloadKey(workload)) }),
        },
  );
  return {
    namespaces: namespaces.map(({ name, labels }) => ({ name, labels: new Map(Object.entries(labels)) })),
    workloads: [...summaries, ...gateways.flatMap((gateway) => gatewaySummary(gateway, usual))],
  };
}

/** A workload without a valid namespace has no revision. */
export function namespaceProblems(workloads: readonly Workload[], usual: string | undefined): readonly Problem[] {
  return withNamespaces(workloads, usual).flatMap(namespaceProblem);
}

/** Only the workloads that have pods. */
function withNamespaces(workloads: readonly Workload[], usual: string | undefined): readonly Workload[] {
  return workloads
    .filter(({ kind, isFinished }) => kind !== 'PodTemplate' && !isFinished)
    .map((workload) => ({ ...workload, namespace: workload.namespace ?? usual }));
}

/** Folders may be overlays for different clusters, so their budgets do not add up. A budget that is repeated counts once. */
function budgetsByFolder(files: readonly FileFacts[], usual: string | undefined): readonly (readonly JsonObject[])[] {
  const keyOf = ({ metadata }: JsonObject): string =>
    `${textAt(asObject(metadata), 'namespace') ?? usual}/${textAt(asObject(metadata), 'name')}`;
  const withBudgets = files.filter(({ budgets }) => budgets.length > 0);
  return Array.from(Map.groupBy(withBudgets, folderOf).values(), (some) => {
    // A budget without a selector is a patch.
    const whole = some.flatMap(({ budgets }) => budgets).filter(({ spec }) => isObject(asObject(spec)['selector']));
    return [...new Map(whole.map((budget) => [keyOf(budget), budget])).values()];
  });
}

function namespaceProblem(workload: Workload): readonly Problem[] {
  const { namespace, document } = workload;
  const place = { severity: 'error', document } as const;
  if (namespace === undefined) {
    const message = `${workloadKey(workload).slice(1)} has no namespace`;
    return [{ ...place, code: 'no-namespace', message, hint: 'set one for all manifests with -n' }];
  }
  if (isNamespaceName(namespace)) return [];
  const message = `${workloadKey(workload)}: no namespace can be called ${JSON.stringify(namespace)}`;
  return [{ ...place, code: 'namespace-name', message, hint: 'use the output of the program that replaces the name' }];
}

interface Placed extends Workload {
  readonly isUnevictable: boolean;
}

function summary(workload: Placed, namespace: string, ownerLabel: string | undefined): InventoryWorkload {
  const { kind, name, replicas = 1, pod } = workload;
  const owner = ownerIn([workload.labels, pod?.labels], ownerLabel);
  const revision = pod?.labels[revisionKey];
  const outsideMesh = membershipOf({ pod, namespace: { name: namespace } }).kind === 'out';
  // Manifests do not show whether an injector replaces the proxy of a workload in the mesh.
  const proxy = outsideMesh && pod !== undefined ? proxyRevision(pod) : undefined;
  const templateProxy = proxy === undefined ? undefined : validRevisionName(proxy);
  return {
    namespace,
    kind,
    name,
    pods: replicas,
    outsideMesh,
    ...withoutUndefined({
      owner,
      revision,
      templateProxy,
      stuck: stuckBy(workload, proxy !== undefined),
      controllerKind: workload.controller?.qualifiedKind,
      ...ofTemplate(pod),
    }),
  };
}

function ofTemplate(pod: Workload['pod']) {
  const { pinnedImage, forwardsHooks, rejections, graceSeconds } = pod ?? {};
  return { pinnedImage, forwardsHooks, rejections, graceSeconds };
}

/** istiod chooses the number of pods, so a Gateway counts as one. */
function gatewaySummary({ metadata }: JsonObject, usual: string | undefined): InventoryWorkload[] {
  const own = asObject(metadata);
  const namespace = textAt(own, 'namespace') ?? usual;
  const revision = textAt(asObject(own['labels']), revisionKey);
  if (namespace === undefined) return [];
  const name = textAt(own, 'name') ?? '';
  const stuck = unreachedBecause({ kind: 'Gateway', isWatched: false });
  return [{ namespace, kind: 'Gateway', name, pods: 1, outsideMesh: false, ...withoutUndefined({ revision, stuck }) }];
}

/** Every kind counts as watched here; `plan` checks that with the kinds of fairway.yml. */
function stuckBy(
  { kind, selector, strategy, partition, isPaused, isUnevictable, pod }: Placed,
  hasOwnProxy: boolean,
): Unreached | undefined {
  const selectsRevision = keysOf(selector).includes(revisionKey);
  return unreachedBecause({
    kind,
    isWatched: true,
    hasOwnProxy,
    selectsRevision,
    strategy,
    partition,
    isPaused,
    isUnevictable,
    annotations: pod?.annotations ?? {},
  });
}
