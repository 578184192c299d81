// How the kubelet restarts a proxy that keeps its image.
import { type Pod, proxyListOf, proxyOf, proxyStatusOf } from './pod.ts';

/** Whether the kubelet restarts the pod's own proxy after it has ended. A classic sidecar of a Job restarts only if its image changes. */
export function restartsAlways(pod: Pod): boolean {
  return proxyListOf(pod) === 'initContainers' || proxyRestartPolicy(pod) === 'Always';
}

export function proxyRestartPolicy(pod: Pod): string {
  return proxyOf(pod)?.restartPolicy ?? pod.spec.restartPolicy ?? 'Always';
}

const suffix = '-restarted';

/**
 * Another name of the image that the proxy runs. The runtime ignores a tag in front of a digest, but the tag still shows the version.
 * Undefined if the image has no digest, because it did not come from a registry.
 */
export function otherImageName(pod: Pod): string | undefined {
  const [name = '', digest] = (proxyOf(pod)?.image ?? '').split('@');
  const repository = repositoryOf(name);
  if (digest !== undefined) {
    if (name === repository) return `${name}:restarted@${digest}`;
    return `${name.endsWith(suffix) ? name.slice(0, -suffix.length) : name + suffix}@${digest}`;
  }
  const { imageID = '' } = proxyStatusOf(pod) ?? {};
  const [source = '', pulled] = imageID.split('@');
  if (pulled === undefined || !source.includes('/')) return undefined;
  // A node that has the image from another registry knows the digest only with that registry.
  return [repository, `docker.io/${repository}`].includes(source) ? `${name}@${pulled}` : imageID;
}

export function repositoryOf(image = ''): string {
  return image.replace(/@.*/s, '').replace(/:[^/:]*$/, '');
}
