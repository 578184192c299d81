// The warnings of `fairway move`, for the workloads that the mover moves in place.

import { ProxyQuestions } from '../../apps/mover/ask-proxy.ts';
import { readAutoscalerWarnings } from '../../apps/mover/autoscalers.ts';
import type { Movable } from '../../apps/mover/move-warnings.ts';
import { type Access, PodClient } from '../../apps/mover/pod-client.ts';
import { skipIfTransient } from '../../apps/shared/skipped-check.ts';
import { type DrainingListeners, listenersOf } from '../../core/sidecar/handover/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { listNames } from '../../core/std/list-names.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { newSlowClientsReader } from '../shared/change/slow-clients.ts';

/** What a dry run keeps of a pod. The whole pods of thousands of workloads would not fit into its memory. */
export interface CheckedPod {
  readonly namespace: string;
  readonly name: string;
  readonly listeners: readonly DrainingListeners[];
  readonly warnings: readonly Problem[];
}

export async function checkPod(
  access: Access,
  { namespace, from, to, pod, warnings }: Omit<Movable, 'way'>,
): Promise<CheckedPod> {
  const { name } = pod.metadata;
  const proxy = new ProxyQuestions(new PodClient(access, { namespace, name }), pod);
  const listeners = [from, to].flatMap((each) => listenersOf(pod, each));
  return { namespace, name, listeners, warnings: [...warnings, ...(await proxy.readTunnelWarnings(namespace))] };
}

/** Adds the warnings about the pods' namespaces. A warning that applies to several namespaces is returned once. */
export async function readInPlaceWarnings(
  cluster: Cluster,
  all: readonly CheckedPod[],
  readSlowClients = newSlowClientsReader(cluster),
): Promise<readonly Problem[]> {
  const problems = all.flatMap(({ warnings }) => warnings);
  for (const [namespace, pods] of Map.groupBy(all, (each) => each.namespace)) {
    const [names, listeners] = [pods.map(({ name }) => name), pods.flatMap((each) => each.listeners)];
    problems.push(...(await readAutoscalerWarnings(cluster, namespace, names).catch(skipIfTransient)));
    problems.push(...(await readSlowClients(namespace, listeners)));
  }
  return joinPaths(problems);
}

/** Equal warnings become one. */
export function joinPaths(problems: readonly Problem[]): readonly Problem[] {
  const groups = Map.groupBy(problems, ({ code, message, hint }) => JSON.stringify([code, message, hint]));
  return [...groups.values()].flatMap((same) => {
    const paths = [...new Set(same.flatMap(({ path }) => path ?? []))];
    return same.slice(0, 1).map((first) => (paths.length > 1 ? { ...first, path: listNames(paths) } : first));
  });
}
