// The warnings of `fairway move`, for the workloads that the mover's dry run would move in place.

import { ProxyQuestions } from '../../apps/mover/ask-proxy.ts';
import { readAutoscalerWarnings } from '../../apps/mover/autoscalers.ts';
import { type Access, PodClient } from '../../apps/mover/pod-client.ts';
import { skipIfTransient } from '../../apps/shared/skipped-check.ts';
import type { Pending } from '../../core/progress/moves/index.ts';
import { listenersOf, type Pod } from '../../core/sidecar/handover/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { listNames } from '../../core/std/list-names.ts';
import { newSlowClientsReader } from '../shared/change/slow-clients.ts';

export interface InPlace extends Pick<Pending, 'namespace' | 'from' | 'to'> {
  /** The pod that the dry run has tried. */
  readonly pod: Pod;
  readonly warnings: readonly Problem[];
}

/** A warning that applies to several namespaces is returned once. */
export async function readInPlaceWarnings(access: Access, all: readonly InPlace[]): Promise<readonly Problem[]> {
  const { cluster } = access;
  const readSlowClients = newSlowClientsReader(cluster);
  // The edit of a dry run may not have reached Krispr yet, so new pods may still get the old revision.
  const problems = all.flatMap(({ warnings }) => warnings).filter(({ code }) => code !== 'move-undone');
  for (const { namespace, pod } of all) {
    const proxy = new ProxyQuestions(new PodClient(access, { namespace, name: pod.metadata.name }), pod);
    problems.push(...(await proxy.readTunnelWarnings(namespace)));
  }
  for (const [namespace, moves] of Map.groupBy(all, (each) => each.namespace)) {
    const names = moves.map(({ pod }) => pod.metadata.name);
    const listeners = moves.flatMap(({ pod, from, to }) => [from, to].flatMap((each) => listenersOf(pod, each)));
    problems.push(...(await readAutoscalerWarnings(cluster, namespace, names).catch(skipIfTransient)));
    problems.push(...(await readSlowClients(namespace, listeners)));
  }
  return joinPaths(problems);
}

function joinPaths(problems: readonly Problem[]): readonly Problem[] {
  const groups = Map.groupBy(problems, ({ code, message, hint }) => JSON.stringify([code, message, hint]));
  return [...groups.values()].flatMap((same) => {
    const paths = [...new Set(same.flatMap(({ path }) => path ?? []))];
    return same.slice(0, 1).map((first) => (paths.length > 1 ? { ...first, path: listNames(paths) } : first));
  });
}
