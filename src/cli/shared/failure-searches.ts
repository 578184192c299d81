// Finds the pods that may have a failing proxy. Whole pods are large, so those that are no longer pending are read only if an Event points to them.
import { type ProxyFailure, proxyFailure } from '../../core/admission/review/index.ts';
import { hasUnfinishedCall } from '../../core/sidecar/handover/index.ts';
import { TransientError } from '../../core/std/errors.ts';
import { asObject, type JsonObject, objectAt, textAt } from '../../core/std/json.ts';
import { moverKey, ownerOf, proxyName } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { list, type Named } from './list-objects.ts';
import { podsPath } from './pods.ts';

interface FailureSearch {
  /** The path of the list request. */
  readonly path: string;
  readonly failureOf: (pod: JsonObject) => ProxyFailure | undefined;
}

/** A pod with a crashing classic proxy has the phase Running. A pod of a Job whose istio-init crashes can have the phase Failed. */
export async function readFailureSearches(cluster: ApiServer): Promise<readonly FailureSearch[]> {
  const suspects = Map.groupBy(await readSuspects(cluster), ({ path }) => path);
  const more = Array.from(suspects, ([path, some]) => {
    const keys = new Set(some.map(({ key }) => key));
    return { path, failureOf: (pod: JsonObject) => suspectedFailure(pod, keys) };
  });
  return [{ path: podsPath('status.phase=Pending'), failureOf: proxyFailure }, ...more];
}

interface Suspect {
  readonly path: string;
  /** "Pod/name" or "Job/name". */
  readonly key: string;
}

/** None if the list is forbidden or fails. API servers do not cache Events, so it can time out in a large cluster. */
async function readSuspects(cluster: ApiServer): Promise<readonly Suspect[]> {
  try {
    return (await list(cluster, '/api/v1/events?fieldSelector=type%3DWarning', undefined, suspectsOf)).flat();
  } catch (error) {
    if (error instanceof TransientError) return [];
    throw error;
  }
}

/**
 * The kubelet limits a pod to a burst of 25 warnings. If failed probes use them up, it writes no Event `BackOff`.
 * Fewer failed probes than this are normal at a start.
 */
const manyProbes = 10;

function suspectsOf(event: unknown): readonly Suspect[] {
  const [{ reason, count }, object] = [asObject(event), objectAt(asObject(event), 'involvedObject')];
  const [{ namespace = '' }, name] = [(event as Named).metadata, textAt(object, 'name')];
  if (reason === 'BackoffLimitExceeded')
    return [{ path: podsPath('status.phase=Failed', namespace), key: `Job/${name}` }];
  const mayCrash = reason === 'BackOff' || (reason === 'Unhealthy' && Number(count) >= manyProbes);
  const isOfProxy = textAt(object, 'fieldPath')?.endsWith(`{${proxyName}}`) === true;
  return mayCrash && isOfProxy ? [{ path: podsPath('status.phase=Running', namespace), key: `Pod/${name}` }] : [];
}

/** The failure of a pod that an Event names. A proxy that a move has restarted, or a failed Job has killed, does not count. */
function suspectedFailure(object: unknown, keys: ReadonlySet<string>): ProxyFailure | undefined {
  const [pod, failure] = [object as Named, proxyFailure(asObject(object))];
  if (keys.has(`Job/${ownerOf(pod)?.name}`)) return failure?.container === proxyName ? undefined : failure;
  const isMoving = hasUnfinishedCall(pod) || pod.metadata.annotations?.[moverKey] !== undefined;
  return keys.has(`Pod/${pod.metadata.name}`) && !isMoving ? failure : undefined;
}
