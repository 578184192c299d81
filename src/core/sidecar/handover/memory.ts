// Whether the memory limit of a pod has room for a second proxy.
import { parseObject } from '../../std/json.ts';
import { parseQuantity } from '../../std/quantity.ts';
import { type Container, type Pod, proxyName, proxyOf } from './pod.ts';

/** Why a pod cannot move, and a way out. */
export interface Refusal {
  readonly because: string;
  readonly hint?: string;
  /** Set if programs can see when the cause has gone. */
  readonly cause?: 'namespace-label' | undefined;
  /** Set by the way `replace` if the cause lasts until the workload is changed. Other refusals are tried again. */
  readonly isLasting?: true;
}

/** What a pod uses, as the API group metrics.k8s.io returns it. */
export interface PodMetrics {
  readonly metadata: { readonly name: string };
  readonly containers: readonly { readonly name: string; readonly usage: Readonly<Record<string, string>> }[];
}

/** The usual memory of an Envoy and its agent, in MiB. */
const bridgeMib = 150;
const nanoPerMib = 1_000_000_000n * 2n ** 20n;

/** What a proxy uses beside Envoy's heap, in MiB: the agent, and Envoy's stacks and code. */
const besideHeapMib = 60;

/** The memory of a proxy in MiB, as Envoy reports it. Used if the cluster does not measure the pod. */
interface ProxySize {
  readonly proxyMib: number;
  /** `proxyMib` does not include Wasm modules, which can need many times more. */
  readonly runsWasm?: boolean;
}

export type MemoryUse = PodMetrics | ProxySize;

/** Reads the answer of Envoy's `/memory`. */
export function readProxySize(text: string): ProxySize {
  const heapMib = Math.ceil(Number(parseObject(text)?.['total_physical_bytes']) / 2 ** 20) || 0;
  return { proxyMib: bridgeSize(heapMib + besideHeapMib) };
}

export function hasMemoryLimit(pod: Pod): boolean {
  return podLimitOf(pod) !== undefined;
}

/** Without the cluster's metrics, the limits decide. */
export function memoryRefusal(pod: Pod, use: MemoryUse = { proxyMib: bridgeMib }): Refusal | undefined {
  const limit = podLimitOf(pod);
  if (limit === undefined) return undefined;
  if ('containers' in use) return useRefusal(limit, use);
  if (use.runsWasm === true)
    return unknownUse('it has a memory limit, and without metrics the memory of its Wasm modules is unknown');
  return pod.spec.resources?.limits?.['memory'] === undefined
    ? limitRefusal(pod, use)
    : podLimitRefusal(pod, limit, use);
}

function unknownUse(because: string): Refusal {
  return { because, hint: 'check that `kubectl top pod` shows it, or restart the pod' };
}

/** Both proxies have the same configuration, but the bridge loads all of it at once. That needed 15 % more in a test. */
function bridgeSize(ownMib: number): number {
  return Math.max(bridgeMib, Math.ceil(1.25 * ownMib));
}

function useRefusal(limit: number, { containers }: PodMetrics): Refusal | undefined {
  const sizes = containers.map(({ name, usage }) => ({ name, used: mibOf(usage['memory']) ?? 0 }));
  const used = sizes.reduce((sum, each) => sum + each.used, 0);
  const needed = bridgeSize(sizes.find(({ name }) => name === proxyName)?.used ?? 0);
  if (limit - used >= needed) return undefined;
  return {
    because: `it uses ${used} of ${limit} MiB, its memory limit, and a second proxy needs ${needed} MiB`,
    hint,
  };
}

/** The application may use all of its own limits, so both proxies have to fit into that of the pod's own proxy. */
function limitRefusal(pod: Pod, { proxyMib }: ProxySize): Refusal | undefined {
  const limit = memoryLimitOf(proxyOf(pod));
  if (limit === undefined || limit >= 2 * proxyMib) return undefined;
  return {
    because: `its proxy has a memory limit of ${limit} MiB; a second proxy needs ${2 * proxyMib} MiB for both`,
    hint,
  };
}

/** A limit of the whole pod. A container without a limit of its own may use all of it. */
function podLimitRefusal(pod: Pod, limit: number, { proxyMib }: ProxySize): Refusal | undefined {
  const others = sumOfLimits(runningContainers(pod).filter(({ name }) => name !== proxyName));
  if (others === undefined)
    return unknownUse(
      `the pod has a memory limit of ${limit} MiB, and without metrics the memory of its application is unknown`,
    );
  const needed = others + 2 * proxyMib;
  if (limit >= needed) return undefined;
  return {
    because: `the pod has a memory limit of ${limit} MiB; with a second proxy it may need ${needed} MiB`,
    hint: 'raise the limit, install a metrics server, or restart the pod',
  };
}

const hint = 'set the annotation sidecar.istio.io/proxyMemoryLimit to a higher value, or restart the pod';

/** Without a limit of its own, the pod is limited only if all containers that keep running have limits. */
function podLimitOf(pod: Pod): number | undefined {
  return mibOf(pod.spec.resources?.limits?.['memory']) ?? sumOfLimits(runningContainers(pod));
}

function runningContainers({ spec }: Pod): readonly Container[] {
  return [...spec.containers, ...(spec.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always')];
}

/** Undefined if a container has no limit. */
function sumOfLimits(containers: readonly Container[]): number | undefined {
  const limits = containers.map(memoryLimitOf);
  return limits.reduce((sum, each) => (sum === undefined || each === undefined ? undefined : sum + each), 0);
}

function memoryLimitOf(container: Container | undefined): number | undefined {
  return mibOf(container?.resources?.limits?.['memory']);
}

function mibOf(quantity = ''): number | undefined {
  const nano = parseQuantity(quantity);
  return nano === undefined ? undefined : Number(nano / nanoPerMib);
}
