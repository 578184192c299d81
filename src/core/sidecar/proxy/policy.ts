// How Envoy is drained and stopped: the settings of the agent turned into one policy at its start, with Fairway's
// improvements over Istio's agent.

/** What differs from Istio's agent. `--without NAME` disables one improvement, `--compat istio` disables all. */
export const improvementDocs = {
  'drain-deadline':
    'the drain ends before the grace period does, even if connections are still active. If Envoy is too busy to report its counters, the drain goes on for up to two minutes. Five other errors without an answer in between end it',
  'wait-for-app':
    "Envoy runs until the application's processes have exited, or until its TCP ports refuse connections and it has no outbound connection, so that the application can make requests while it shuts down. With the shutdown guard, the agent waits for the guard's sleep and the drain duration before it checks the ports. A proxy that was never ready does not wait",
  'listeners-by-address':
    "the agent recognises its own listeners by address and port; Istio's agent compares names, which misses IPv6 and loopback",
  'missing-counter':
    "if a custom bootstrap does not emit the connection counter, the agent waits for the drain duration; Istio's agent stops Envoy at once",
  'exit-on-zero':
    '`--exit-on-zero` can count active requests instead of active connections, so that idle connections do not delay the exit',
  'prompt-exit':
    "with exit on zero, the agent polls the counters up to four times a second, and stops Envoy after two zeros in a row; Istio's agent polls once a second",
  'send-queues':
    'with exit on zero, the agent also waits while the kernel still sends the end of a response, which would be lost with the network of the pod. It does not see that with TPROXY',
  'finish-after-drain':
    'with exit on zero, SIGTERM after `/drain` still waits until no connection or request is active',
  'end-with-app':
    'with exit on zero, idle inbound HTTP/1.1 connections do not delay the exit once the application has ended. A client without a sidecar would get 503 on them. With `send-queues`, a connection is idle only after its last byte has arrived, also with TPROXY. To recognize idle connections, Envoy also emits the counters of `--exit-on-zero requests`',
  hasten: 'a second SIGTERM ends the drain, a third kills Envoy',
  'soft-stop':
    'the agent stops Envoy with SIGTERM, so that Envoy writes its access logs, and sends SIGKILL one second later',
  'status-until-exit': 'the status port answers until the agent exits; `/healthz/ready` returns 503 from SIGTERM on',
  'health-limit':
    'while the proxy is ready, Envoy forwards at most 20 requests per second from port 15021 to the agent, and answers the others with 200',
  'held-certificate': 'a certificate is served until it expires, even if the CA fails to renew it',
  'exit-code':
    'if Envoy exits by itself, the agent exits with its status (128+n for a signal) and writes the reason to the termination log. If SIGTERM arrives before Envoy was ever ready, or after `wait` has timed out, the agent exits with 69, so that the kubelet restarts it with restartPolicy OnFailure. For this, `wait` must be able to write ./etc/istio/proxy/wait-failed',
} as const;

export type Improvement = keyof typeof improvementDocs;

export const improvements = Object.keys(improvementDocs) as readonly Improvement[];

/** What "exit on zero" counts. */
export type CountUnit = 'connections' | 'requests';

/** `inbound-requests`: as `requests`, but only inbound HTTP/1.1 connections can be idle. An outbound one shows that a process of the pod still runs. */
export type PollUnit = CountUnit | 'inbound-requests';

export interface ProxyPolicy {
  /** Most sidecars drain only inbound listeners, because the application may still make requests. */
  readonly inboundOnly: boolean;
  /** The listeners close after the minimum drain, because another proxy serves their ports. Otherwise Envoy closes them after `drainDuration`. */
  readonly closesListeners: boolean;
  readonly exitOnZero: 'off' | CountUnit;
  /** Once the application has ended, idle inbound connections do not count. */
  readonly endsWithApp: boolean;
  readonly terminationDrainMs: number;
  readonly minimumDrainMs: number;
  /** Longest time from the first of /drain and SIGTERM until Envoy is stopped; undefined: no limit, as in Istio's agent. */
  readonly deadline: Deadline | undefined;
  /** Envoy is not stopped before this check reports that the application has exited. */
  readonly app: AppExitCheck;
  /** The agent has written the bootstrap, so a missing connection counter means that no client ever connected. */
  readonly emitsAllCounters: boolean;
  readonly enabled: Readonly<Record<Improvement, boolean>>;
}

/** How the agent finds out that the application has exited. */
export type AppExitCheck =
  | { readonly kind: 'none' }
  /**
   * All of these TCP ports refuse connections, and the application has no outbound connection. The list may be empty. The first check is
   * `afterMs` after SIGTERM.
   */
  | { readonly kind: 'ports'; readonly ports: readonly number[]; readonly afterMs?: number }
  /**
   * None of these files exists. The program that runs the pod keeps one for each running container of the application.
   * Without files: no process of another container runs, in a pod whose containers share their processes.
   */
  | { readonly kind: 'processes'; readonly files: readonly string[] };

interface Deadline {
  readonly ms: number;
  readonly source: 'given' | 'assumed';
}

export interface DrainSettings {
  readonly role: 'sidecar' | 'router';
  readonly compat: 'istio' | 'none';
  readonly without: readonly Improvement[];
  readonly exitOnZero: 'off' | CountUnit;
  readonly terminationDrainMs: number;
  readonly minimumDrainMs: number;
  /** FAIRWAY_DRAIN_DEADLINE; undefined if the grace period is unknown. */
  readonly deadlineMs: number | undefined;
  readonly waitForApp: boolean;
  /** Another proxy serves the outbound ports of the same application. */
  readonly drainOutbound?: boolean;
  readonly appPorts: readonly number[];
  /** The sleep of the shutdown guard, which delays the application's SIGTERM. */
  readonly guardMs?: number;
  /** FAIRWAY_APP_RUNNING; replaces `appPorts` if not empty. */
  readonly appFiles?: readonly string[];
  /** Whether the agent sees the processes of the pod's other containers (`shareProcessNamespace`). */
  readonly seesProcesses?: boolean;
  readonly bootstrap: 'default' | 'custom';
}

/** The default grace period of 30 s, less 2 s to stop Envoy, less 3 s for what the agent cannot see (istio/istio#44690). */
export const assumedDeadlineMs = 25_000;

export function proxyPolicy(settings: DrainSettings): ProxyPolicy {
  const enabled = enabledImprovements(settings);
  const inboundOnly = settings.role === 'sidecar' && settings.drainOutbound !== true;
  return {
    inboundOnly,
    closesListeners: settings.drainOutbound === true,
    exitOnZero: settings.exitOnZero,
    endsWithApp: enabled['end-with-app'] && settings.exitOnZero !== 'off' && inboundOnly,
    terminationDrainMs: settings.terminationDrainMs,
    minimumDrainMs: settings.minimumDrainMs,
    deadline: enabled['drain-deadline'] ? deadline(settings) : undefined,
    app: enabled['wait-for-app'] && settings.role === 'sidecar' ? appExitCheck(settings) : { kind: 'none' },
    emitsAllCounters: settings.bootstrap === 'default',
    enabled,
  };
}

/** Whether `--without` and `--compat` leave an improvement enabled. */
export function isImprovementEnabled(
  name: Improvement,
  { compat, without }: Pick<DrainSettings, 'compat' | 'without'>,
): boolean {
  return compat !== 'istio' && !without.includes(name);
}

function enabledImprovements(settings: DrainSettings): Record<Improvement, boolean> {
  const enabled = improvements.map((name) => [name, isImprovementEnabled(name, settings)] as const);
  const record = Object.fromEntries(enabled) as Record<Improvement, boolean>;
  return { ...record, 'wait-for-app': record['wait-for-app'] && settings.waitForApp };
}

/** Processes are the safer sign: an application can close its port before it has finished its work. */
function appExitCheck(settings: DrainSettings): AppExitCheck {
  const { appPorts: ports, appFiles = [], seesProcesses = false, guardMs = 0 } = settings;
  if (appFiles.length > 0 || seesProcesses) return { kind: 'processes', files: appFiles };
  // An application without open ports has only the drain duration for its last requests. The guard must not use that time up.
  return { kind: 'ports', ports, ...(guardMs > 0 && { afterMs: guardMs + leastDrainMs(settings) }) };
}

function deadline(settings: DrainSettings): Deadline {
  if (settings.deadlineMs !== undefined) return { ms: settings.deadlineMs, source: 'given' };
  return { ms: deadlineWithoutGraceMs(leastDrainMs(settings), settings.guardMs), source: 'assumed' };
}

type DrainDurations = Pick<DrainSettings, 'exitOnZero' | 'minimumDrainMs' | 'terminationDrainMs'>;

export function leastDrainMs({ exitOnZero, minimumDrainMs, terminationDrainMs }: DrainDurations): number {
  return exitOnZero === 'off' ? terminationDrainMs : minimumDrainMs;
}

/** In milliseconds. If the configured drain is longer than usual, the grace period must be longer than the default too. */
export function deadlineWithoutGraceMs(drainMs: number, guardMs = 0): number {
  // The guard has added its sleep to the grace period.
  return Math.max(assumedDeadlineMs + guardMs, drainMs);
}
