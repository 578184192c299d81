// Probes the application of a workload outside of Kubernetes, where there is no kubelet. Each check asks Envoy first, then
// the application. Checks do not overlap: the next one starts one period after the start of the previous one, or after
// its end if that is later.
import type { Readiness } from '../../../core/sidecar/proxy/index.ts';
import {
  type Health,
  type HealthCheck,
  type HealthPolicy,
  healthTransition,
  unknownHealth,
} from '../../../core/sidecar/xds/index.ts';
import type { Host, HttpRequest } from '../../../ports/host.ts';
import { probeSource } from '../addresses.ts';
import { hangCheck, hangCheckMs } from '../hang-check.ts';
import { followRedirects } from '../redirects.ts';

export interface HealthOptions {
  readonly host: Host;
  readonly policy: HealthPolicy;
  /** The application's address, unless the probe has one. */
  readonly address: string;
  readonly isEnvoyReady: () => Promise<Readiness>;
  /** Envoy's listener for health checks. */
  readonly listener: Pick<HttpRequest, 'host' | 'port'>;
  /** Checks have no result until Envoy is ready. */
  readonly waitsForEnvoy: boolean;
  /** How long they wait for an Envoy that has never been ready. 0: no limit. */
  readonly startLimitMs: number;
  /** Called with each change of health that `core/sidecar/xds` returns. */
  readonly changed: (health: Health) => void;
}

const envoyPollMs = 1000;

/** Returns the function that stops it. */
export function watchHealth(options: HealthOptions): () => void {
  const workers = watchWorkers(options);
  const stopProbes = repeatProbes(options, workers);
  return () => {
    stopProbes();
    workers.stop();
  };
}

function repeatProbes(options: HealthOptions, workers: WorkerWatch): () => void {
  const { host, policy, changed } = options;
  let state = unknownHealth;
  let isStopped = false;
  let lateAtMs = host.clock.nowMs() + (options.startLimitMs || Number.POSITIVE_INFINITY);
  let cancelCheck = (): void => undefined;
  const check = async (): Promise<void> => {
    const startedMs = host.clock.nowMs();
    const envoy = await options.isEnvoyReady();
    if (envoy.ready) lateAtMs = Number.POSITIVE_INFINITY;
    const isWaiting = !envoy.ready && options.waitsForEnvoy && startedMs < lateAtMs;
    const result = isWaiting ? undefined : await checkHealth(workers.failure() ?? envoy, options);
    const [next, toReport] = result === undefined ? [state] : healthTransition(policy, state, result);
    state = next;
    if (isStopped) return;
    if (toReport !== undefined) changed(toReport);
    const dueMs = startedMs + (isWaiting ? envoyPollMs : policy.periodMs);
    cancelCheck = host.clock.after(Math.max(0, dueMs - host.clock.nowMs()), () => void check());
  };
  cancelCheck = host.clock.after(initialDelayMs(options), () => void check());
  return () => {
    isStopped = true;
    cancelCheck();
  };
}

interface WorkerWatch {
  /** Undefined unless Envoy hangs. */
  readonly failure: () => Readiness | undefined;
  readonly stop: () => void;
}

/**
 * An Envoy that was ready once stays ready, so this checks whether it still serves. It does not use the admin port: a large
 * configuration can block that on all machines at once, while the worker threads serve.
 */
function watchWorkers({ host, listener, isEnvoyReady }: HealthOptions): WorkerWatch {
  const check = hangCheck(host, listener, { mayBeBlocked: true });
  let isHung = false;
  let isStopped = false;
  const repeat = async (): Promise<void> => {
    isHung = (await isEnvoyReady()).ready && (await check());
    if (!isStopped) cancel = host.clock.after(hangCheckMs, () => void repeat());
  };
  let cancel = host.clock.after(hangCheckMs, () => void repeat());
  return {
    failure: () => (isHung ? { ready: false, reason: `Envoy does not answer on port ${listener.port}` } : undefined),
    stop: () => {
      isStopped = true;
      cancel();
    },
  };
}

/** The application has not restarted if another proxy serves, and istiod ignores that proxy's reports from now on. */
function initialDelayMs({ policy, waitsForEnvoy, startLimitMs }: HealthOptions): number {
  return waitsForEnvoy && startLimitMs === 0 ? 0 : policy.initialDelayMs;
}

async function checkHealth(envoy: Readiness, options: HealthOptions): Promise<Health> {
  if (!envoy.ready) return { kind: 'unhealthy', message: envoy.reason };
  const problem = await problemOf(options.policy.check, options);
  return problem === undefined ? { kind: 'healthy' } : { kind: 'unhealthy', message: problem };
}

/** Undefined: the application is healthy. */
async function problemOf(check: HealthCheck, { host, policy, address }: HealthOptions): Promise<string | undefined> {
  const { timeoutMs } = policy;
  if (check.kind === 'exec') return execProblem(check.command, host, timeoutMs);
  const target = check.kind !== 'grpc' && check.host !== '' ? check.host : address;
  const at = { host: target, port: check.port, timeoutMs, localAddress: probeSource(target) };
  if (check.kind === 'http') return httpProblem(check, at, host);
  const result = await (check.kind === 'tcp' ? host.net.dial(at) : host.net.grpcHealth(at, check.service));
  if (result.kind === 'open') return undefined;
  return result.kind === 'failed' ? result.problem : result.kind;
}

type Target = Readonly<{ host: string; port: number; timeoutMs: number; localAddress: string }>;

async function httpProblem(
  { path, tls, headers }: Extract<HealthCheck, { readonly kind: 'http' }>,
  at: Target,
  host: Host,
): Promise<string | undefined> {
  const answer = await followRedirects(host.net.fetch, { ...at, method: 'GET', path, tls, headers });
  if (answer.kind === 'failed') return answer.problem;
  return answer.status >= 200 && answer.status < 400 ? undefined : `status ${answer.status}`;
}

/** A command that exceeds the time-out is killed, and the application is reported as unhealthy. */
async function execProblem(
  [program = '', ...args]: readonly string[],
  { processes, clock }: Host,
  timeoutMs: number,
): Promise<string | undefined> {
  const timedOut = Promise.withResolvers<undefined>();
  const cancelTimeout = clock.after(timeoutMs, () => timedOut.resolve(undefined));
  const ran = await Promise.race([processes.run(program, args, '', timeoutMs), timedOut.promise]);
  cancelTimeout();
  if (ran === undefined) return `${program} took more than ${timeoutMs} ms`;
  return ran.status === 0 ? undefined : `${program} ended with ${ran.status}: ${ran.stderr.trim().slice(0, 200)}`;
}
