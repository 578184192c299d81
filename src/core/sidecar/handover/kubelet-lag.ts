// Whether the kubelet has acted on a new image of the pod's own proxy. After an outage of the API server, it can take a minute
// to watch pods again. Meanwhile it reports their status, and restarts containers with the image that it knew before.
import { bridgeStatusOf, type Container, type Pod, proxyOf, proxyStatusOf, runningBridges } from './pod.ts';
import { isDrained } from './record.ts';

export interface ImageFacts {
  /** The kubelet has not seen the pod's last change. Kubelets before 1.34 do not report that. */
  readonly isUnseen?: boolean;
  /** The running container was not drained, and does not have the image in the pod's spec. The kubelet will end it. */
  readonly isOutdated?: boolean;
  /** The running container has the image of a bridge, but the spec has another. Both can be names of one image. */
  readonly mayBeOutdated?: boolean;
}

/** A container's status may have any name of its image, so it is compared with the status of bridges, not with the spec. */
export function imageFacts(pod: Pod): ImageFacts {
  const own = proxyStatusOf(pod);
  const bridges = own?.state?.running === undefined || isDrained(pod) ? [] : runningBridges(pod);
  const isWanted = ({ image }: Container): boolean => image === proxyOf(pod)?.image;
  const isRunning = ({ name }: Container): boolean => {
    const { image, imageID } = bridgeStatusOf(pod, name) ?? {};
    return image === own?.image || (Boolean(imageID) && imageID === own?.imageID);
  };
  const wanted = bridges.filter(isWanted);
  return {
    isUnseen: hasKubeletSeen(pod) === false,
    isOutdated: wanted.length > 0 && !wanted.some(isRunning),
    mayBeOutdated: wanted.length === 0 && bridges.some(isRunning),
  };
}

/** Whether the kubelet knows the pod's last change. Undefined before Kubernetes 1.34. */
export function hasKubeletSeen({ metadata: { generation = 0 }, status }: Pod): boolean | undefined {
  // Only the kubelet writes this condition. The scheduler also writes `status.observedGeneration`, which an old kubelet would leave.
  const seen = status?.conditions?.find(({ type }) => type === 'ContainersReady')?.observedGeneration;
  return seen === undefined ? undefined : seen >= generation;
}
