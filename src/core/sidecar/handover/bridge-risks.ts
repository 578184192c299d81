// What can go wrong in a pod whose bridge stays.
import type { Problem } from '../../std/errors.ts';
import { controllerKey } from '../../workload/index.ts';
import { bridgePrefix, type Pod } from './pod.ts';
import { lastingObstacle } from './restart-obstacle.ts';

interface Spec {
  readonly ephemeralContainers?: readonly { readonly name: string }[] | undefined;
}

/** @param spec without the ephemeral containers that have ended */
export function bridgeRisks({ ephemeralContainers = [] }: Spec): readonly Problem[] {
  const index = ephemeralContainers.findIndex(({ name }) => name.startsWith(bridgePrefix));
  if (index === -1) return [];
  return [
    {
      code: 'proxy-stops-first',
      severity: 'warning',
      path: `spec.ephemeralContainers[${index}]`,
      message:
        'a second proxy of `fairway move` serves the pod. The kubelet signals it at the same time as the application, so requests may fail at the end of a long shutdown',
      hint: 'run `fairway move` again: it ends the second proxy, or says why that has to stay',
    },
  ];
}

/** A warning if the bridge will stay after a move to this image. `obstacle` is a reason outside the pod. */
export function stayingBridge(
  pod: Pod,
  { namespace, image }: { readonly namespace: string; readonly image: string },
  obstacle?: string,
): readonly Problem[] {
  const because = lastingObstacle(pod, image) ?? obstacle;
  if (because === undefined) return [];
  return [
    {
      code: 'bridge-stays',
      severity: 'warning',
      path: `${namespace}/${controllerKey(pod.metadata) ?? `Pod/${pod.metadata.name}`}`,
      message: `a second proxy would stay until the pod is replaced, because ${because}`,
      hint: 'restart the pod instead: the kubelet does not restart a second proxy that crashes',
    },
  ];
}
