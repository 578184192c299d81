// Envoy as the agent runs it: an Envoy that an earlier agent left behind is stopped, the bootstrap is written, Envoy is
// started and supervised until it exits.
import { healthLimitPath } from '../../../core/sidecar/bootstrap/index.ts';
import { isTerminating, type ProxyInput, type Readiness } from '../../../core/sidecar/proxy/index.ts';
import type { Host } from '../../../ports/host.ts';
import { removeBootstrap, writeBootstrap } from '../bootstrap/bootstrap-file.ts';
import type { Context } from '../part.ts';
import { type Admin, requestAdmin } from './admin.ts';
import type { EnvoyOptions } from './options.ts';
import { stopOldEnvoy } from './pid-file.ts';
import { type AgentFacts, readinessCheck } from './readiness.ts';
import { type Supervisor, supervise } from './supervisor.ts';

/** The process that the agent supervises: Envoy, or none (`withoutEnvoy`). */
export interface Proxy {
  readonly readiness: () => Promise<Readiness>;
  /** Time from the agent's start to the first successful readiness check; undefined before that check. */
  readonly readyAfterMs: () => number | undefined;
  /** Passes a signal or a request on to the state machine. */
  readonly feed: (input: ProxyInput) => void;
  /** Stops an Envoy that an earlier agent left behind. Returns why this agent must not start. */
  readonly stopOld: () => Promise<string | undefined>;
  /** Returns why it cannot start. */
  readonly start: () => string | undefined;
  /** The agent's exit code. */
  readonly exited: Promise<number>;
}

export interface EnvoyHooks {
  readonly agentFacts: () => AgentFacts;
  readonly closeStatusPort: () => void;
}

const checkEveryMs = 100;

export function createEnvoy(options: EnvoyOptions, context: Context, hooks: EnvoyHooks): Proxy {
  const { bootstrap, pidFile } = options;
  const { host } = context;
  const envoy = supervise(options, context, hooks.closeStatusPort);
  const tracked = trackReadiness(options, context, envoy, hooks.agentFacts);
  return {
    ...tracked,
    stopOld: () => stopOldEnvoy(context, pidFile),
    start: () => {
      const problem = writeBootstrap(bootstrap, host);
      if (problem !== undefined) return problem;
      envoy.start();
      void waitUntilReady(envoy, tracked.readiness, host);
      return undefined;
    },
    exited: envoy.exited.then((code) => {
      removeBootstrap(bootstrap, host);
      host.files.remove(pidFile);
      return code;
    }),
  };
}

function trackReadiness(
  { admin, policy }: EnvoyOptions,
  { host }: Context,
  envoy: Supervisor,
  agentFacts: EnvoyHooks['agentFacts'],
): Pick<Proxy, 'readiness' | 'readyAfterMs' | 'feed'> {
  const createdMs = host.clock.nowMs();
  let readyAfterMs: number | undefined;
  const check = readinessCheck({ host, admin, isTerminating: () => isTerminating(envoy.state()), agentFacts });
  const limitHealthPort = healthLimitSwitch(host, admin);
  const readiness = async (): Promise<Readiness> => {
    if (!envoy.isStarted()) return { ready: false, reason: 'Envoy has not been started yet' };
    const verdict = await check();
    limitHealthPort(verdict.ready && policy.enabled['health-limit']);
    if (verdict.ready) readyAfterMs ??= host.clock.nowMs() - createdMs;
    // Before the caller learns it, because SIGTERM may follow at once.
    if (verdict.ready && envoy.state().at === 'starting') envoy.feed({ kind: 'ready' });
    return verdict;
  };
  const feed = (input: ProxyInput): void => {
    envoy.feed(input);
    if (isTerminating(envoy.state())) limitHealthPort(false);
  };
  return { readiness, readyAfterMs: () => readyAfterMs, feed };
}

/** While the limit is on, Envoy answers a flood with 200. If the request fails, Envoy keeps its setting. */
function healthLimitSwitch(host: Host, admin: Admin): (isOn: boolean) => void {
  let wasOn = false;
  return (isOn) => {
    if (isOn === wasOn) return;
    wasOn = isOn;
    void requestAdmin(host, { method: 'POST', admin, path: healthLimitPath(isOn), timeoutMs: 30_000 });
  };
}

/**
 * Checks until Envoy is ready for the first time, so that log and metrics say when, even if no kubelet probes the pod.
 */
async function waitUntilReady(envoy: Supervisor, readiness: Proxy['readiness'], host: Host): Promise<void> {
  await readiness();
  if (envoy.state().at === 'starting')
    host.clock.after(checkEveryMs, () => void waitUntilReady(envoy, readiness, host));
}
