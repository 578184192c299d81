// What the mover reads: the rules, the cluster, and the virtual machines.
import { get, type IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { readText } from '../../adapters/kube/read-text.ts';
import { readMetrics } from '../../apps/mover/pod-metrics.ts';
import type { Caches } from '../../apps/mover/pods/caches.ts';
import type { LeadContext } from '../../apps/mover/pods/lead.ts';
import { readMesh } from '../../apps/mover/pods/mesh.ts';
import { RestartGate } from '../../apps/mover/restart-gate.ts';
import { progressOf, type Straggler } from '../../core/progress/index.ts';
import { slots } from '../../core/rollout/spec/index.ts';
import { publishedForKey } from '../../core/sidecar/handover/index.ts';
import { type HostReport, reportPort } from '../../core/vm/host/index.ts';
import { parseReport, type UpdateRules, type WorkloadEntry } from '../../core/vm/updates/index.ts';
import type { Cloud } from '../../ports/cloud.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { revisionSelectors } from '../move/select-pods.ts';
import { replicaSetsOf, workloadEntries } from '../shared/cluster-objects.ts';
import { list, metadataOnly, type Named } from '../shared/list-objects.ts';
import { readInventory } from '../snapshot/read-cluster.ts';
import type { MoverRules } from './rules.ts';

export interface Inputs {
  readonly cluster: Cluster;
  readonly caches: Caches;
  readonly readRules: () => MoverRules;
  readonly nowMs: () => number;
}

export function podSources({
  cluster,
  caches,
  readRules,
  nowMs,
}: Inputs): Pick<LeadContext, 'readNamespace' | 'readProgress' | 'restoreServices'> {
  return {
    readNamespace: async (namespace) => ({
      selecting: await revisionSelectors(cluster, namespace),
      metrics: await readMetrics(cluster, namespace),
    }),
    readProgress: async (mover) => {
      const { files } = readRules();
      const cached = { replicaSets: await replicaSetsOf(cluster), pods: caches.pods.pods() };
      const inventory = await readInventory(cluster, files.fleet, cached);
      const state = { ...files, name: '', inventory, mover, holds: caches.holds(nowMs()) };
      const progress = progressOf({ clusters: [state], unreachable: [], editedMs: undefined, nowMs: nowMs() });
      return { ...progress, stragglers: progress.stragglers.map(withoutRelabelling) };
    },
    restoreServices: async () => {
      const namespaces = new Set((await list(cluster, '/api/v1/services', metadataOnly, namespaceIfChanged)).flat());
      for (const namespace of namespaces) await new RestartGate(cluster, namespace, nowMs).restoreAll();
    },
  };
}

/** Whether a namespace's label may change depends on Istio's ConfigMaps, which the mover may not read. */
function withoutRelabelling(straggler: Straggler): Straggler {
  const remedy = 'run `fairway status`, which checks whether the label of the namespace may change';
  return straggler.because === 'namespace-label' ? { ...straggler, remedy } : straggler;
}

function namespaceIfChanged(service: unknown): readonly string[] {
  const { namespace = '', annotations = {} } = (service as Named).metadata;
  return annotations[publishedForKey] === undefined ? [] : [namespace];
}

export function machineSources({ cluster, readRules }: Inputs, cloud: Cloud) {
  return {
    cloud,
    readReport,
    readEntries: () => list<WorkloadEntry>(cluster, workloadEntries),
    readRules: async (): Promise<UpdateRules> => {
      const mesh = await readMesh(cluster);
      const { fleet, targetOf } = readRules();
      const isPaused = mesh?.spec?.paused === true;
      return {
        targetOf: (namespace) => (isPaused ? undefined : targetOf(namespace)?.revision),
        slotOf: slots(fleet.salt),
        mover: fleet.mover,
      };
    },
  };
}

async function readReport(host: string): Promise<HostReport | undefined> {
  if (isIP(host) === 0) return undefined;
  const request = { host, port: reportPort, path: '/status', agent: false, signal: AbortSignal.timeout(3000) };
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => get(request, resolve).on('error', reject));
    return parseReport(await readText(response, 65_536));
  } catch {
    return undefined;
  }
}
