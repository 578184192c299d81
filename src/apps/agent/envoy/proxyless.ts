// DISABLE_ENVOY: the application's own gRPC library takes configuration and certificates from the agent, so there is
// nothing to supervise or to drain. The agent runs until a signal or a request to /quitquitquit.
import {
  checkAgentReadiness,
  failedStartCode,
  type ProxyPolicy,
  type Readiness,
} from '../../../core/sidecar/proxy/index.ts';
import type { Proxy } from './envoy.ts';
import type { AgentFacts } from './readiness.ts';

export function withoutEnvoy(agentFacts: () => AgentFacts, { enabled }: ProxyPolicy): Proxy {
  const { promise: exited, resolve: exit } = Promise.withResolvers<number>();
  let [isStarted, wasReady] = [false, false];
  const readiness = (): Readiness => {
    if (!isStarted) return { ready: false, reason: 'the agent is starting' };
    const verdict = checkAgentReadiness(agentFacts());
    wasReady ||= verdict.ready;
    return verdict;
  };
  const wasInTime = ({ hasWaitFailed = false }): boolean => !hasWaitFailed && (wasReady || readiness().ready);
  return {
    readiness: () => Promise.resolve(readiness()),
    readyAfterMs: () => undefined,
    feed: (input) => {
      if (input.kind === 'quit') exit(0);
      if (input.kind === 'terminate') exit(wasInTime(input) || !enabled['exit-code'] ? 0 : failedStartCode);
    },
    stopOld: () => Promise.resolve(undefined),
    start: () => {
      isStarted = true;
      return undefined;
    },
    exited,
  };
}
