// Runs handovers in virtual time on a simulated pod, which starts, drains and ends proxies as the kubelet and Envoy do.
import type { ProxyFacts } from '../facts.ts';
import { nextStep } from '../next-step.ts';
import type { HandoverPolicy } from '../policy.ts';
import { type Step, stepKey } from '../step.ts';

export interface Pod {
  own: ProxyFacts;
  bridges: ProxyFacts[];
  failure?: string | undefined;
  /** The simulated time, which continues from one call to the next. */
  nowMs: number;
  /** When the old container of the pod's own proxy has stopped, and the new one starts. */
  restartsAtMs?: number | undefined;
  /** When starting proxies get ready, by name. */
  readonly readyAtMs: Map<string, number>;
}

/** What happens to the pod from outside; times in ms after the start of the call. */
export interface Faults {
  /** The bridge ends by itself. */
  readonly bridgeDiesAtMs?: number;
  /** The new proxy never gets ready. */
  readonly neverReady?: boolean;
  /** The pod's own proxy does not start with the new image. */
  readonly ownNeverReady?: boolean;
  /** The old container of the pod's own proxy takes this long to stop, unless its agent is asked to end. */
  readonly stopMs?: number;
  /** The container of the bridge has a problem until this time. */
  readonly problemUntilMs?: number;
  /** The command is killed. */
  readonly callEndsAtMs?: number;
  /** Connections that do not end. */
  readonly active?: number;
}

export const startMs = 1000;
const pollMs = 500;
const maxMs = 3_600_000;

const fresh = { isReady: true, readyMs: 0, isOpen: true, active: 0, quietMs: 0 };

export function podWithOldProxy(): Pod {
  return { own: { name: 'istio-proxy', isNew: false, ...fresh }, bridges: [], nowMs: 0, readyAtMs: new Map() };
}

/** One call, until its last step or the end of the command. `onMoment` sees the pod after each step. */
export function simulateHandover(
  pod: Pod,
  policy: HandoverPolicy,
  faults: Faults = {},
  onMoment: (pod: Pod) => void = () => {},
): { readonly last: Step; readonly steps: readonly string[]; readonly endMs: number } {
  const calledMs = pod.nowMs;
  const began = new Map([['call', calledMs]]);
  const steps: string[] = [];
  for (; pod.nowMs < calledMs + maxMs; pod.nowMs += pollMs) {
    const { nowMs } = pod;
    const passedMs = nowMs - calledMs;
    letTimePass(pod, faults, passedMs);
    const step = nextStep(pod, { began, policy, nowMs });
    if (step.kind !== 'wait') steps.push(stepKey(step));
    onMoment(pod);
    if (['done', 'stays', 'failed', 'stopped'].includes(step.kind) || passedMs >= (faults.callEndsAtMs ?? maxMs))
      return { last: step, steps, endMs: passedMs };
    perform(pod, step, faults);
    if (step.kind !== 'wait') began.set(stepKey(step), nowMs);
  }
  throw new Error('the handover does not end');
}

/** Starting proxies get ready, and a bridge may end. */
function letTimePass(pod: Pod, faults: Faults, passedMs: number): void {
  const { bridgeDiesAtMs = maxMs, neverReady = false, ownNeverReady = false, problemUntilMs = 0 } = faults;
  if (pod.restartsAtMs !== undefined && pod.restartsAtMs <= pod.nowMs) startOwn(pod, true);
  const problem = passedMs < problemUntilMs ? 'ErrImagePull' : undefined;
  pod.bridges = pod.bridges.map((each) => ({ ...each, problem, isWaiting: problem !== undefined }));
  if (passedMs >= bridgeDiesAtMs && pod.bridges.length > 0) {
    pod.bridges = [];
    pod.failure = 'the new proxy ended';
  }
  const started = (proxy: ProxyFacts): ProxyFacts =>
    (pod.readyAtMs.get(proxy.name) ?? Number.POSITIVE_INFINITY) <= pod.nowMs ? { ...proxy, isReady: true } : proxy;
  if (!neverReady) pod.bridges = pod.bridges.map(started);
  if (!ownNeverReady || !pod.own.isNew) pod.own = started(pod.own);
  const aged = (proxy: ProxyFacts): ProxyFacts =>
    proxy.isOpen
      ? { ...proxy, readyMs: proxy.isReady ? proxy.readyMs + pollMs : 0 }
      : { ...proxy, quietMs: proxy.quietMs + pollMs };
  [pod.own, pod.bridges] = [aged(pod.own), pod.bridges.map(aged)];
}

function startOwn(pod: Pod, isNew: boolean): void {
  pod.restartsAtMs = undefined;
  pod.own = { ...pod.own, isNew, ...fresh, isReady: false };
  pod.readyAtMs.set('istio-proxy', pod.nowMs + startMs);
}

function startBridge(pod: Pod, problemUntilMs: number): void {
  const name = `fairway-proxy-${pod.bridges.length + 1}`;
  pod.bridges.push({ name, isNew: true, ...fresh, isReady: false });
  pod.readyAtMs.set(name, Math.max(pod.nowMs, problemUntilMs) + startMs);
}

function perform(pod: Pod, step: Step, { active = 0, stopMs = 0, problemUntilMs = 0 }: Faults): void {
  const change = (name: string, to: Partial<ProxyFacts>): void => {
    if (pod.own.name === name) pod.own = { ...pod.own, ...to };
    pod.bridges = pod.bridges.map((each) => (each.name === name ? { ...each, ...to } : each));
  };
  switch (step.kind) {
    case 'start-bridge':
      startBridge(pod, problemUntilMs);
      break;
    case 'close':
      change(step.proxy, { isOpen: false, active: step.proxy === 'istio-proxy' ? active : 0 });
      break;
    case 'restart':
      pod.restartsAtMs = pod.nowMs + stopMs;
      break;
    case 'recover':
      startOwn(pod, false);
      break;
    case 'end':
      if (step.proxy === 'istio-proxy') pod.restartsAtMs = pod.nowMs;
      pod.bridges = pod.bridges.filter(({ name }) => name !== step.proxy);
      break;
    default:
  }
}
