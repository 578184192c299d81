// The log line of each event of the proxy's state machine.
import type { ExitStatus, ProxyEvent } from './proxy-state.ts';

export interface LogLine {
  readonly level: 'info' | 'warn' | 'error';
  readonly message: string;
  readonly fields: Readonly<Record<string, string | number | boolean | readonly (string | number)[]>>;
}

/** Messages are constant and values are in the fields, so that logs can be searched and counted. */
export function logLine(event: ProxyEvent): LogLine {
  switch (event.kind) {
    case 'ready':
      return info('proxy is ready', { afterMs: event.afterMs });
    case 'no-app-ports':
      return info(
        'no process or TCP port of the application is known, so the drain will wait until it has no outbound connection',
      );
    case 'pre-drain':
      return info('draining inbound connections until SIGTERM');
    case 'draining':
      return draining(event);
    case 'drain-failed':
      return warn('drain request failed', { problem: event.problem });
    case 'active':
      return info('still active', { count: event.count });
    case 'lines-skipped':
      return warn('cannot parse some lines of the counters', {
        count: event.lines.length,
        lines: excerpt(event.lines),
      });
    case 'counter-missing':
      return event.neverConnected
        ? info('connection counter not available: no client has ever connected')
        : warn('connection counter not available: waiting for the drain duration instead');
    case 'count-failed':
      return warn('cannot read the connection counter', { problem: event.problem, errorsInARow: event.errors });
    case 'stopping':
      return stopping(event);
    case 'killed':
      return warn('proxy did not exit after SIGTERM, so SIGKILL was sent');
    case 'stopped':
      return event.code === undefined
        ? info('proxy has exited', { because: event.because })
        : warn('proxy has exited without having been ready in time', { because: event.because, exitCode: event.code });
    case 'died':
      return died(event);
  }
}

/** Limited, because another program may answer at Envoy's port and send megabytes. */
function excerpt(lines: readonly string[]): readonly string[] {
  return lines.slice(0, 3).map((line) => line.slice(0, 100));
}

/** The text of /dev/termination-log after Envoy exited by itself. */
export function terminationMessage({ status, during }: Extract<ProxyEvent, { kind: 'died' }>): string {
  return `Envoy exited unexpectedly while ${during}: ${statusText(status)}`;
}

function draining(event: Extract<ProxyEvent, { kind: 'draining' }>): LogLine {
  const { deadline, leftMs, waitsFor } = event;
  return info('draining', {
    exitOnZero: event.exitOnZero,
    atLeastMs: event.atLeastMs,
    waitsForPorts: waitsFor.kind === 'ports' ? waitsFor.ports : [],
    ...(waitsFor.kind === 'processes'
      ? { waitsForProcesses: waitsFor.files.length > 0 ? waitsFor.files : ['all'] }
      : {}),
    ...(deadline === undefined ? {} : { deadlineMs: deadline.ms, deadlineIs: deadline.source, leftMs: leftMs ?? 0 }),
  });
}

/** A warning if connections may be cut. */
function stopping({ because, cut }: Extract<ProxyEvent, { kind: 'stopping' }>): LogLine {
  const fields = { because, ...(cut === undefined || cut === 0 ? {} : { connectionsCut: cut }) };
  return because === 'deadline' || because === 'counting-failed'
    ? warn('stopping the proxy while connections are active', fields)
    : info('stopping the proxy', fields);
}

function died({ status, during }: Extract<ProxyEvent, { kind: 'died' }>): LogLine {
  const killed = status.kind === 'signal' && status.name === 'SIGKILL';
  return {
    level: 'error',
    message: 'proxy exited unexpectedly',
    fields: {
      status: statusText(status),
      during,
      ...(killed ? { hint: 'probably the container reached its memory limit' } : {}),
    },
  };
}

function statusText(status: ExitStatus): string {
  switch (status.kind) {
    case 'code':
      return `exit code ${status.code}`;
    case 'signal':
      return `signal ${status.name}`;
    case 'not-started':
      return `cannot be started: ${status.problem}`;
  }
}

function info(message: string, fields: LogLine['fields'] = {}): LogLine {
  return { level: 'info', message, fields };
}

function warn(message: string, fields: LogLine['fields'] = {}): LogLine {
  return { level: 'warn', message, fields };
}
