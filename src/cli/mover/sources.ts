// What the mover reads: the rules, the cluster, and the virtual machines.
import { get, type IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { readText } from '../../adapters/kube/read-text.ts';
import { takeTurns } from '../../adapters/kube/take-turns.ts';
import { failOnUpgrade } from '../../adapters/node/fail-on-upgrade.ts';
import { readMetrics } from '../../apps/mover/pod-metrics.ts';
import type { Caches } from '../../apps/mover/pods/caches.ts';
import type { LeadContext } from '../../apps/mover/pods/lead.ts';
import { readMesh } from '../../apps/mover/pods/mesh.ts';
import { readStuckPods } from '../../apps/mover/stuck-pods.ts';
import { isMeshPaused, progressOf, type Straggler } from '../../core/progress/index.ts';
import { pendingPods, withoutTag } from '../../core/progress/moves/index.ts';
import { labelledRevision } from '../../core/rollout/inventory/index.ts';
import { slots } from '../../core/rollout/spec/index.ts';
import { TransientError } from '../../core/std/errors.ts';
import { type HostReport, reportPort } from '../../core/vm/host/index.ts';
import { parseReport, type UpdateRules, type WorkloadEntry } from '../../core/vm/updates/index.ts';
import type { Cloud } from '../../ports/cloud.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { Log } from '../../ports/log.ts';
import { revisionSelectors } from '../move/select-pods.ts';
import { entriesOf, groupLabelsOf } from '../shared/cluster-objects.ts';
import { readMeshConfigMaps } from '../shared/control-planes.ts';
import { sharedRead } from '../shared/shared-read.ts';
import { readInventory } from '../snapshot/read-cluster.ts';
import { cleanUp } from './clean-up.ts';
import { readKindSelectors } from './kind-selectors.ts';
import { OwnerFinder } from './owners.ts';
import type { MoverRules } from './rules.ts';

export interface Inputs {
  readonly cluster: Cluster;
  readonly caches: Caches;
  readonly log: Log;
  readonly readRules: () => MoverRules;
  readonly nowMs: () => number;
}

type PodSources = Pick<
  LeadContext,
  | 'isServed'
  | 'waitForTurn'
  | 'readMeshes'
  | 'readSelecting'
  | 'readMetrics'
  | 'readStuck'
  | 'readPending'
  | 'readProgress'
  | 'cleanUp'
>;

export function podSources(inputs: Inputs): PodSources {
  const { cluster, caches, log, readRules, nowMs } = inputs;
  const owners = new OwnerFinder({ cluster, log, nowMs, sleep: (ms) => sleep(ms, undefined, { ref: false }) });
  let labelled = new Map<string, string | undefined>();
  return {
    isServed: (revision) => caches.served().has(revision),
    readPending: async (rules) => {
      const crashed = await caches.bridges.read(cluster);
      const groups = [...caches.pods.groups(), ...caches.vacancies.groups()];
      const pending = await owners.withOwners(pendingPods(groups, rules, caches.tags(), crashed));
      return pending.map((each) => ({ ...each, labelled: labelled.get(each.namespace) }));
    },
    ...waySources(inputs),
    readProgress: async (mover) => {
      const { files } = readRules();
      const inventory = await readInventory(cluster, files.fleet, caches.pods.pods());
      labelled = new Map(inventory.namespaces.map((each) => [each.name, labelledRevision(each, inventory.revisions)]));
      const state = { ...files, name: '', inventory, mover, holds: caches.holds(nowMs()) };
      const progress = progressOf({ clusters: [state], unreachable: [], editedMs: undefined, nowMs: nowMs() });
      return { ...progress, stragglers: progress.stragglers.map(withoutRelabelling) };
    },
    cleanUp,
  };
}

/** What the choice of a way reads. */
function waySources({ cluster, caches, readRules, nowMs }: Inputs) {
  const readAll = revisionSelectors(cluster, nowMs);
  const readForUrgent = revisionSelectors(cluster, nowMs, { skipsTenants: true });
  const inTurn = takeTurns();
  return {
    waitForTurn: (namespace: string) => new Promise<void>((resolve) => inTurn(namespace, resolve)),
    readMeshes: sharedRead(() => readMeshConfigMaps(cluster), nowMs),
    readSelecting: async (namespace: string, isUrgent: boolean) => {
      const custom = readKindSelectors(cluster, namespace, {
        kinds: readRules().files.fleet.kinds,
        pods: caches.pods.groups(),
      });
      // An outage of a custom kind must not stop the holds and rollbacks of a whole namespace.
      const lists = isUrgent ? [readForUrgent(namespace), custom.catch(() => [])] : [readAll(namespace), custom];
      return (await Promise.all(lists)).flat();
    },
    readMetrics: (namespace: string) => readMetrics(cluster, namespace),
    readStuck: (namespace: string) => readStuckPods(cluster, namespace, nowMs()),
  };
}

/** Whether a namespace's label may change depends on objects that the mover does not read. */
function withoutRelabelling(straggler: Straggler): Straggler {
  const remedy = 'run `fairway status`, which checks whether the label of the namespace may change';
  return straggler.because === 'namespace-label' ? { ...straggler, remedy } : straggler;
}

export function machineSources({ cluster, caches, readRules, nowMs }: Inputs, cloud: Cloud) {
  return {
    cloud,
    readConfiguration: revisionSelectors(cluster, nowMs, { isForMachines: true }),
    readMeshes: sharedRead(() => readMeshConfigMaps(cluster), nowMs),
    readGroups: (namespace: string) => groupLabelsOf(cluster, namespace),
    readReport,
    readEntries: () => readEntries(cluster),
    readRules: async (): Promise<UpdateRules> => {
      const mesh = await readMesh(cluster);
      const [{ fleet, targetOf }, tags, served] = [readRules(), caches.tags(), caches.served()];
      return {
        targetOf: (namespace) => withoutTag(targetOf(namespace), tags)?.revision,
        isHeld: (namespace) => targetOf(namespace)?.isHeld === true,
        isPaused: isMeshPaused(mesh),
        // A control plane for machines alone needs no injector.
        isInstalled: (revision) => served.size === 0 || served.has(revision),
        slotOf: slots(fleet.salt),
        mover: fleet.mover,
        fleet,
      };
    },
  };
}

async function readEntries(cluster: Inputs['cluster']): Promise<readonly WorkloadEntry[]> {
  const entries = await entriesOf(cluster);
  if (entries !== undefined) return entries as unknown as readonly WorkloadEntry[];
  throw new TransientError('the cluster does not serve WorkloadEntries', { hint: 'install Istio in it' });
}

async function readReport(host: string): Promise<HostReport | undefined> {
  if (isIP(host) === 0) return undefined;
  const request = { host, port: reportPort, path: '/status', agent: false, signal: AbortSignal.timeout(3000) };
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      failOnUpgrade(get(request, resolve)).on('error', reject),
    );
    return parseReport(await readText(response, 65_536));
  } catch {
    return undefined;
  }
}
