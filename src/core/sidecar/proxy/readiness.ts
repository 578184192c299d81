// Whether a proxy is ready: Envoy has received its configuration, is live and has started its workers, the gRPC
// bootstrap can be read, the DNS name table has arrived, and no SIGTERM has. Source: Istio's
// pilot/cmd/pilot-agent/status/ready/probe.go.
import { parseStats } from './stats.ts';

/** Checks that succeeded once and are not repeated. So neither a drain nor a rejected update makes the proxy unready. */
export interface Latches {
  readonly configured: boolean;
  readonly live: boolean;
}

/** The answer of Envoy's admin port to `configQuery` or `liveQuery`. */
export type StatsAnswer =
  { readonly kind: 'body'; readonly text: string } | { readonly kind: 'failed'; readonly problem: string };

export interface ReadinessFacts {
  readonly terminating: boolean;
  /** Undefined: not requested, because the latch is set or an earlier check failed. */
  readonly config: StatsAnswer | undefined;
  readonly live: StatsAnswer | undefined;
  /** What is wrong with the gRPC bootstrap; undefined: nothing, or there is no gRPC bootstrap. */
  readonly grpcBootstrap: string | undefined;
  readonly dnsTable: 'not-needed' | 'received' | 'missing';
}

export type Readiness = { readonly ready: true } | { readonly ready: false; readonly reason: string };

export const configQuery = statsQuery(
  '^(cluster_manager\\.cds|listener_manager\\.lds)\\.(update_success|update_rejected)$',
);
export const liveQuery = statsQuery('^(server\\.state|listener_manager\\.workers_started)');
export const configTimeoutMs = 1000;
export const liveTimeoutMs = 3000;
export const noLatches: Latches = { configured: false, live: false };

/** mxagent reads this reason, also from older and newer agents, so it must not change. */
export const shuttingDown = 'the proxy is shutting down';

/** The readiness and the new latches. */
export function checkReadiness(latches: Latches, facts: ReadinessFacts): readonly [Readiness, Latches] {
  const configIssue = latches.configured ? undefined : configProblem(facts.config);
  if (configIssue !== undefined) return [{ ready: false, reason: configIssue }, latches];
  const configured: Latches = { ...latches, configured: true };
  if (facts.terminating) return [{ ready: false, reason: shuttingDown }, configured];
  const liveIssue = latches.live ? undefined : liveProblem(facts.live);
  if (liveIssue !== undefined) return [{ ready: false, reason: liveIssue }, configured];
  return [checkAgentReadiness(facts), { configured: true, live: true }];
}

/** The checks that do not need Envoy. Proxyless gRPC has no others. */
export function checkAgentReadiness({
  grpcBootstrap,
  dnsTable,
}: Pick<ReadinessFacts, 'grpcBootstrap' | 'dnsTable'>): Readiness {
  if (grpcBootstrap !== undefined) return { ready: false, reason: grpcBootstrap };
  if (dnsTable === 'missing') return { ready: false, reason: 'the DNS name table has not been received' };
  return { ready: true };
}

function statsQuery(filter: string): string {
  return `/stats?usedonly&filter=${encodeURIComponent(filter)}`;
}

function configProblem(answer: StatsAnswer | undefined): string | undefined {
  if (answer === undefined) return "Envoy's configuration has not been checked yet";
  if (answer.kind === 'failed') return `cannot check Envoy's configuration: ${answer.problem}`;
  const { values } = parseStats(answer.text);
  const updates = (name: string): Updates => ({
    accepted: values.get(`${name}.update_success`) ?? 0,
    rejected: values.get(`${name}.update_rejected`) ?? 0,
  });
  const [clusters, listeners] = [updates('cluster_manager.cds'), updates('listener_manager.lds')];
  if (clusters.accepted > 0 && listeners.accepted > 0) return undefined;
  return `Envoy has not received its configuration yet (is istiod reachable?): clusters ${updatesText(clusters)}, listeners ${updatesText(listeners)}`;
}

interface Updates {
  readonly accepted: number;
  readonly rejected: number;
}

function updatesText({ accepted, rejected }: Updates): string {
  return `${accepted} accepted and ${rejected} rejected`;
}

/** Values of `server.state`. */
const serverStates: readonly string[] = ['live', 'draining', 'pre-initializing', 'initializing'];

function liveProblem(answer: StatsAnswer | undefined): string | undefined {
  if (answer === undefined) return "Envoy's state has not been checked yet";
  if (answer.kind === 'failed') return `cannot check Envoy's state: ${answer.problem}`;
  const { values } = parseStats(answer.text);
  const state = values.get('server.state');
  if (state === undefined) return 'Envoy does not report its state';
  if (state !== 0) return `Envoy is ${serverStates[state] ?? `in unknown state ${state}`}`;
  return values.get('listener_manager.workers_started') === 1 ? undefined : "Envoy's workers have not started";
}
