// Recognizes how the application of a pod has ended, also while its proxies still run.
import { type Pod, proxyName } from './pod.ts';

/** Whether a classic proxy is the last container that runs, and no other one will start again. */
export function isProxyLeftOver({ spec, status }: Pod): boolean {
  const all = status?.containerStatuses ?? [];
  const running = all.filter(({ state }) => state?.terminated === undefined);
  return spec.restartPolicy === 'Never' && all.length > 1 && running.length === 1 && running[0]?.name === proxyName;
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
  return spec.restartPolicy === 'Never' && own.some(({ state }) => (state?.terminated?.exitCode ?? 0) !== 0);
}

/** Whether Kubernetes ends the pod for a reason outside of it, such as the shutdown of its node. */
export function isDisrupted({ status }: Pod): boolean {
  return status?.conditions?.some((each) => each.type === 'DisruptionTarget' && each.status === 'True') === true;
}
