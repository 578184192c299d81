// Reads the objects that may select pods by their revision.
import {
  type Injector,
  type RuleFacts,
  revisionBehind,
  type Snapshot,
  selectingFindings,
  type TemplateLabels,
} from '../../core/admission/injectors/index.ts';
import { managedGatewayKey, type ProxyVersions } from '../../core/workload/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { Workload } from '../shared/lean-workload.ts';
import type { Named } from '../shared/list-objects.ts';
import { runningLabels } from '../shared/pods.ts';
import { readSelecting } from '../shared/selecting-objects.ts';
import { workloadFacts } from '../shared/workloads.ts';

export interface LostOptions {
  readonly workloads: readonly Workload[];
  readonly pods: readonly Named[];
  readonly rules: RuleFacts | undefined;
  readonly injectors: readonly Injector[] | undefined;
  readonly versions: ProxyVersions;
}

/** The objects that lose pods of the workloads. */
export async function readLost(
  cluster: Cluster,
  { workloads, pods, rules, injectors = [], versions }: LostOptions,
): Promise<Pick<Snapshot, 'lost' | 'selectingServices'>> {
  const selecting = await readSelecting(cluster);
  if (selecting.length === 0) return { lost: [], selectingServices: [] };
  const running = runningLabels(pods);
  const lost = selectingFindings({
    selecting,
    // A pod can have more labels than its template, or no template.
    templates: [...templateLabels(workloads), ...running],
    running,
    rules,
    versions,
    revisionBehind: (label) => revisionBehind(injectors, label),
  });
  return { lost, selectingServices: selecting.filter(({ kind }) => kind === 'Service') };
}

/** The labels of the workloads that are in the mesh. The pods of a Gateway have a proxy, although they switch injection off. */
function templateLabels(workloads: readonly Workload[]): readonly TemplateLabels[] {
  return workloads
    .filter((each) => workloadFacts(each).isOutside !== true || managedGatewayKey in (each.metadata.labels ?? {}))
    .map(({ metadata, spec }) => ({
      namespace: metadata.namespace ?? '',
      labels: spec?.template?.metadata?.labels ?? {},
    }));
}
