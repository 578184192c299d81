// Public API of the proxy's model: lifecycle of Envoy, readiness, drain, and what the injector hands to the agent.

export { type AppProbe, parseAppProbes } from './app-probes.ts';
export { parseDownwardApi } from './downward-api.ts';
export {
  type DrainBudget,
  type DrainTimes,
  drainBudget,
  drainDeadlineMs,
  drainTimesOf,
  graceSeconds,
} from './drain-budget.ts';
export { type LogLine, logLine, terminationMessage } from './log-line.ts';
export { beginProxy, dueAtMs, failedStartCode, isTerminating, transition } from './machine.ts';
export { acceptHeader, commonFormat, isOpenMetrics, type MetricsPart } from './metrics-format.ts';
export { requiredFieldProblems, withNodeSettings } from './node-settings.ts';
export { parsePodPorts, podPortsVariable } from './pod-ports.ts';
export {
  type AppExitCheck,
  assumedDeadlineMs,
  type CountUnit,
  type DrainSettings,
  deadlineWithoutGraceMs,
  type Improvement,
  improvementDocs,
  improvements,
  isImprovementEnabled,
  type PollUnit,
  type ProxyPolicy,
  proxyPolicy,
} from './policy.ts';
export { effectiveProxyConfig, type ProxyConfig, type ProxyConfigSources } from './proxy-config.ts';
export type { ExitStatus, ProxyEffect, ProxyEvent, ProxyInput, ProxyState, StopReason } from './proxy-state.ts';
export {
  checkAgentReadiness,
  checkReadiness,
  configQuery,
  configTimeoutMs,
  type Latches,
  liveQuery,
  liveTimeoutMs,
  noLatches,
  type Readiness,
  type ReadinessFacts,
  type StatsAnswer,
  shuttingDown,
} from './readiness.ts';
export { parseScrapeTargets, type ScrapeTarget } from './scrape-targets.ts';
export { runningProxyConfig } from './server-info.ts';
export { connectionTables, countOutbound, needsSendQueues, readAllSendQueues, readSendQueues } from './sockets.ts';
export {
  countActive,
  countQuery,
  type OwnListeners,
  parseStats,
  type Reading,
  requestCounters,
  requestSuffixes,
  trafficPorts,
} from './stats.ts';
