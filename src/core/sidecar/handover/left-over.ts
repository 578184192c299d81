// Recognizes how the application of a pod has ended, also while its proxies still run.
import { type Pod, proxyName } from './pod.ts';

/** Whether a classic proxy is the last container that runs, and no other one will start again. */
export function isProxyLeftOver(pod: Pod): boolean {
  const proxy = pod.status?.containerStatuses?.find(({ name }) => name === proxyName);
  return proxy !== undefined && proxy.state?.terminated === undefined && finalExitCodes(pod).length > 0;
}

/** The exit codes of the application's containers. Empty if a container runs or may start again. */
function finalExitCodes({ spec, status }: Pod): readonly number[] {
  const own = (status?.containerStatuses ?? []).filter(({ name }) => name !== proxyName);
  const codes = own.flatMap(({ name, state }) => {
    const code = state?.terminated?.exitCode;
    // A container with its own policy can have rules that restart it after an error.
    const policy = spec.containers.find((each) => each.name === name)?.restartPolicy;
    return code === undefined || policy === 'Always' || (policy !== undefined && code !== 0) ? [] : code;
  });
  return spec.restartPolicy === 'Never' && codes.length === own.length ? codes : [];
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

/** Whether the application has ended with an error and will not restart, so that the pod is going to fail. */
export function hasApplicationFailed(pod: Pod): boolean {
  return finalExitCodes(pod).some((code) => code !== 0);
}

/** Whether Kubernetes ends the pod, for example at the shutdown of its node, by an eviction or at its deadline. */
export function isDisrupted({ status }: Pod): boolean {
  if (status?.reason !== undefined) return true;
  return status?.conditions?.some((each) => each.type === 'DisruptionTarget' && each.status === 'True') === true;
}
