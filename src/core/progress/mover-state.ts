// What the mover of a cluster remembers. It is `status.mover` of the Mesh resource, where the next leader and `fairway status` read it.
import type { Wave } from '../rollout/fleet/index.ts';
import type { Machines } from '../rollout/inventory/index.ts';

/** Times are in RFC 3339. */
export interface MoverState {
  /** The leader writes it at least once a minute. */
  readonly seenAt: string;
  readonly waves: readonly Wave[];
  readonly stops: readonly Stop[];
  /** How many more stops there are. */
  readonly omittedStops?: number | undefined;
  readonly stuckGroups?: readonly StuckGroup[] | undefined;
  /** When the spread of the updates of virtual machines began. */
  readonly machineWaves?: readonly Wave[] | undefined;
  /** The virtual machines that have no WorkloadEntry. */
  readonly unregistered?: readonly Machines[] | undefined;
  /** The virtual machines whose update can still fail, by the revisions that they need. */
  readonly updating?: readonly Machines[] | undefined;
  /** Why the last pass over the virtual machines has failed. */
  readonly machineError?: string | undefined;
}

/** The part of the state that the passes over virtual machines find. */
export type MachineState = Pick<
  MoverState,
  'stuckGroups' | 'machineWaves' | 'unregistered' | 'updating' | 'machineError'
>;

/** A group of virtual machines that cannot finish its update without help. */
export interface StuckGroup {
  /** namespace/name */
  readonly group: string;
  readonly message: string;
  readonly remedy: string;
}

/** A workload that the mover does not move. It tries a refused one again by itself, and a failed one after the Mesh was paused and resumed. */
export interface Stop {
  readonly namespace: string;
  readonly kind: string;
  readonly name: string;
  /** The revision that the pod had before a failure. It equals `to` if the pod does not record that. It is removed when no pod of the workload waits. */
  readonly from?: string | undefined;
  readonly to: string;
  readonly because: 'move-failed' | 'move-refused';
  readonly message: string;
  readonly remedy: string;
  /** `namespace-label`: the refusal no longer applies when that label has changed. `error`: it also applies to a move that has begun. */
  readonly cause?: 'namespace-label' | 'error' | undefined;
  /** The pod has ended with its failure. The stop lasts until then, so that the failures of Jobs with one pod add up. */
  readonly keptUntil?: string | undefined;
}

export const isFailure = ({ because }: Stop): boolean => because === 'move-failed';

/** Whether a stop no longer applies when a pod of its workload is marked as moving. */
export const endsWithMove = (stop: Stop): boolean => !isFailure(stop) && stop.cause !== 'error';

export const failureRemedy = 'fix the cause, then pause and resume the Mesh';

export const mostFailures = 3;

/** The revisions to which only holds and rollbacks move further pods of the cluster. */
export function stoppedRevisions(stops: readonly Stop[]): readonly string[] {
  const revisions = new Set(stops.filter(isFailure).map(({ to }) => to));
  return [...revisions].filter(failureCounter(stops).isStoppedForAll);
}

/** A tenant can make its own pods fail. So failed workloads stop their namespace, and only failed namespaces stop the cluster. */
export function failureCounter(stops: readonly Stop[]) {
  const byRevision = Map.groupBy(stops.filter(isFailure), ({ to }) => to);
  const failed = new Map(Array.from(byRevision, ([to, some]) => [to, Map.groupBy(some, ({ namespace }) => namespace)]));
  const namespaces = (to: string): number => failed.get(to)?.size ?? 0;
  const workloads = ({ namespace, to }: Route): number => failed.get(to)?.get(namespace)?.length ?? 0;
  const isStoppedForAll = (to: string): boolean => namespaces(to) >= mostFailures;
  const isStopped = (route: Route): boolean => isStoppedForAll(route.to) || workloads(route) >= mostFailures;
  return { namespaces, workloads, isStoppedForAll, isStopped };
}

type Route = Pick<Stop, 'namespace' | 'to'>;
