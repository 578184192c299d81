// Finds the pods that may have a failing proxy. Whole pods are large, so those that are no longer pending are read only if an Event points to them.
import { type ProxyFailure, proxyFailure } from '../../core/admission/review/index.ts';
import { hasUnfinishedCall } from '../../core/sidecar/handover/index.ts';
import { type Problem, TransientError } from '../../core/std/errors.ts';
import { asObject, type JsonObject, objectAt, textAt } from '../../core/std/json.ts';
import { moverKey, ownerOf, proxyName } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { isForbidden, listIfServed, type Named } from './list-objects.ts';
import { podsPath } from './pods.ts';

interface FailureSearch {
  /** The path of the list request. */
  readonly path: string;
  readonly failureOf: (pod: JsonObject) => ProxyFailure | undefined;
}

interface FailureSearches {
  readonly searches: readonly FailureSearch[];
  /** A warning if the search is incomplete. */
  readonly problems: readonly Problem[];
}

/** A pod with a crashing classic proxy has the phase Running. A pod of a Job whose istio-init crashes can have the phase Failed. */
export async function readFailureSearches(cluster: ApiServer): Promise<FailureSearches> {
  const { suspects, problems } = await readSuspects(cluster);
  const more = Array.from(
    Map.groupBy(suspects, ({ path }) => path),
    ([path, some]) => {
      const keys = new Set(some.map(({ key }) => key));
      return { path, failureOf: (pod: JsonObject) => suspectedFailure(pod, keys) };
    },
  );
  return { searches: [{ path: podsPath('status.phase=Pending'), failureOf: proxyFailure }, ...more], problems };
}

interface Suspect {
  readonly path: string;
  /** "Pod/name" or "Job/name". */
  readonly key: string;
}

/** API servers do not cache Events, so it can time out in a large cluster. */
async function readSuspects(
  cluster: ApiServer,
): Promise<{ suspects: readonly Suspect[]; problems: readonly Problem[] }> {
  try {
    const found = await listIfServed(cluster, '/api/v1/events?fieldSelector=type%3DWarning', undefined, suspectsOf);
    return { suspects: found?.flat() ?? [], problems: [] };
  } catch (error) {
    if (!(error instanceof TransientError)) throw error;
    const message = `running pods were not checked for crashing proxies: ${error.message}`;
    const hint = 'try again, or look for pods that are not ready: kubectl get pods -A';
    const problem = { code: 'events-unread', severity: 'warning', message, hint } as const;
    return { suspects: [], problems: isForbidden(error) ? [] : [problem] };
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
  if (object['kind'] === 'Job') return [{ path: podsPath('status.phase=Failed', namespace), key: `Job/${name}` }];
  const mayCrash = reason === 'BackOff' || (reason === 'Unhealthy' && Number(count) >= manyProbes);
  const isOfProxy = textAt(object, 'fieldPath')?.endsWith(`{${proxyName}}`) === true;
  return mayCrash && isOfProxy ? [{ path: podsPath('status.phase=Running', namespace), key: `Pod/${name}` }] : [];
}

/** The failure of a pod that an Event names. A proxy that a move has restarted, or a failed Job has killed, does not count. */
function suspectedFailure(object: unknown, keys: ReadonlySet<string>): ProxyFailure | undefined {
  const [pod, failure] = [object as Named, proxyFailure(asObject(object))];
  if (keys.has(`Job/${ownerOf(pod)?.name}`)) return failure?.container === proxyName ? undefined : failure;
  const isMoving = hasUnfinishedCall(pod) || pod.metadata.annotations?.[moverKey] !== undefined;
  return keys.has(`Pod/${pod.metadata.name}`) && !(isMoving && failure?.step === 'restart') ? failure : undefined;
}
