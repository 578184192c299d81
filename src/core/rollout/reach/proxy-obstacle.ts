// Why the proxy that a pod template describes does not fit a version of Istio.
import { listNames } from '../../std/list-names.ts';
import { isImageOf, startsForwardingHooks } from '../../workload/index.ts';
import type { Unreached } from './reach.ts';

interface TemplateProxy {
  readonly pinnedImage?: string | undefined;
  readonly forwardsHooks?: true | undefined;
}

/** @param to the version of the workload's new revision, if that is known */
export function proxyObstacle(
  { pinnedImage, forwardsHooks }: TemplateProxy,
  to: string | undefined,
): Unreached | undefined {
  if (pinnedImage !== undefined && !isImageOf(pinnedImage, to)) return 'pinned-image';
  return forwardsHooks === true && !startsForwardingHooks({ from: undefined, to }) ? 'proxy-too-new' : undefined;
}

/** What to do before these workloads get a revision for which their proxy is too new. */
export function uninjectHint(workloads: readonly string[], revision: string): string {
  return `first deploy ${listNames(workloads)} without the injected proxy, whose hooks the agent of ${revision} does not support`;
}
