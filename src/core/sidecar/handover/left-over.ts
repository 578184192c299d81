// Recognizes how the application of a pod has ended, also while its proxies still run.
import { type Pod, proxyName } from './pod.ts';

/** Whether a classic proxy is the last container that runs, and no other one will start again. */
export function isProxyLeftOver({ spec, status }: Pod): boolean {
  const all = status?.containerStatuses ?? [];
  const running = all.filter(({ state }) => state?.terminated === undefined);
  return neverRestarts(spec) && all.length > 1 && running.length === 1 && running[0]?.name === proxyName;
}

/** A container can have its own restart policy. Restart rules require one. */
function neverRestarts({ restartPolicy, containers }: Pod['spec']): boolean {
  return restartPolicy === 'Never' && containers.every((each) => each.restartPolicy === undefined);
}

/** Whether the application has ended with exit code 0 and will not restart. The kubelet ends a native sidecar then, but the pod runs until its bridge has drained. */
export function hasApplicationSucceeded({ spec, status }: Pod): boolean {
  const all = status?.containerStatuses ?? [];
  return (
    (spec.restartPolicy ?? 'Always') !== 'Always' &&
    all.length > 0 &&
    all.every(({ state }) => state?.terminated?.exitCode === 0)
  );
}

/** Whether a container of the application has ended with an error and will not restart, so that the pod is going to fail. */
export function hasApplicationFailed({ spec, status }: Pod): boolean {
  const own = (status?.containerStatuses ?? []).filter(({ name }) => name !== proxyName);
  return neverRestarts(spec) && own.some(({ state }) => (state?.terminated?.exitCode ?? 0) !== 0);
}

/** Whether Kubernetes ends the pod, for example at the shutdown of its node, by an eviction or at its deadline. */
export function isDisrupted({ status }: Pod): boolean {
  if (status?.reason !== undefined) return true;
  return status?.conditions?.some((each) => each.type === 'DisruptionTarget' && each.status === 'True') === true;
}
