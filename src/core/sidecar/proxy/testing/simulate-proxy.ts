// Runs the proxy's state machine in virtual time against a scripted Envoy and application. The result is a readable
// trace of lines `seconds effect`.
import { beginProxy, dueAtMs, transition } from '../machine.ts';
import type { ProxyPolicy } from '../policy.ts';
import type { ExitStatus, ProxyEffect, ProxyEvent, ProxyInput, ProxyState } from '../proxy-state.ts';
import type { Reading } from '../stats.ts';

export interface Scenario {
  /** Otherwise Envoy is ready at once. */
  readonly neverReady?: true;
  /** Signals and requests. */
  readonly inputs: readonly (readonly [atSeconds: number, input: ProxyInput])[];
  /** The answer to the nth poll of the counters (from 0), and how long the poll takes. */
  readonly count?: (nth: number, atSeconds: number) => { readonly reading: Reading; readonly afterMs?: number };
  /** When the application's last process exits; undefined: never. */
  readonly appExitSeconds?: number;
  /** Ports that accept connections at that time. */
  readonly openPorts?: (atSeconds: number) => readonly number[];
  /** The application's outbound connections at that time. */
  readonly outbound?: (atSeconds: number) => number;
  /** How long Envoy takes to exit after SIGTERM. After SIGKILL it takes 1 ms. */
  readonly envoyExitsAfterMs?: number | 'never';
}

interface Simulation {
  readonly trace: readonly string[];
  readonly events: readonly ProxyEvent[];
  readonly final: ProxyState;
  /** When the agent exited; undefined: not within the limit. */
  readonly exitSeconds: number | undefined;
}

const killed: ExitStatus = { kind: 'signal', name: 'SIGKILL', number: 9 };
const ended: ExitStatus = { kind: 'code', code: 0 };

/** Runs until the agent exits, no input is left, or `limitSeconds` have passed. */
export function simulateProxy(policy: ProxyPolicy, scenario: Scenario, limitSeconds = 3600): Simulation {
  const queue: TimedInput[] = scenario.neverReady ? [] : [{ atMs: 0, input: { kind: 'ready' } }];
  queue.push(...scenario.inputs.map(([at, input]) => ({ atMs: at * 1000, input })));
  const trace: string[] = [];
  const events: ProxyEvent[] = [];
  const answer = answers(scenario);
  let [state, effects] = beginProxy(policy, 0);
  for (let nowMs = 0; nowMs <= limitSeconds * 1000;) {
    for (const effect of effects) {
      if (effect.kind === 'log') events.push(effect.event);
      else if (!isQuietPoll(scenario, effect)) trace.push(`${nowMs / 1000} ${effectText(effect)}`);
      queue.push(...answer(effect, nowMs));
    }
    if (state.at === 'exited') return { trace, events, final: state, exitSeconds: nowMs / 1000 };
    const next = nextInput(queue, dueAtMs(policy, state));
    if (next === undefined) break;
    nowMs = Math.max(nowMs, next.atMs);
    [state, effects] = transition(policy, state, next.input, nowMs);
  }
  return { trace, events, final: state, exitSeconds: undefined };
}

/** Polls that find neither ports nor connections are not in the trace. */
function isQuietPoll({ outbound }: Scenario, effect: ProxyEffect): boolean {
  return effect.kind === 'dial' && effect.ports.length === 0 && outbound === undefined;
}

interface TimedInput {
  readonly atMs: number;
  readonly input: ProxyInput;
}

/** The earliest input, or a tick if it is due before that. */
function nextInput(queue: TimedInput[], dueMs: number | undefined): TimedInput | undefined {
  queue.sort((a, b) => a.atMs - b.atMs);
  const [first] = queue;
  if (dueMs !== undefined && (first === undefined || dueMs < first.atMs))
    return { atMs: dueMs, input: { kind: 'tick' } };
  return queue.shift();
}

/** The inputs that follow from an effect. */
function answers(scenario: Scenario): (effect: ProxyEffect, nowMs: number) => TimedInput[] {
  let polls = 0;
  return (effect, nowMs) => {
    switch (effect.kind) {
      case 'count': {
        const { reading, afterMs = 1 } = scenario.count?.(polls++, nowMs / 1000) ?? { reading: { kind: 'absent' } };
        return [{ atMs: nowMs + afterMs, input: { kind: 'counted', reading } }];
      }
      case 'dial':
        return [{ atMs: nowMs + 1, input: dialled(scenario, effect.ports, nowMs / 1000) }];
      case 'watch-app':
        return appExits(scenario, nowMs);
      case 'signal':
        return envoyExits(scenario, effect.signal, nowMs);
      default:
        return [];
    }
  };
}

function dialled({ openPorts, outbound }: Scenario, ports: readonly number[], atSeconds: number): ProxyInput {
  const open = (openPorts?.(atSeconds) ?? []).filter((port) => ports.includes(port));
  return { kind: 'dialled', open, outbound: outbound?.(atSeconds) ?? 0 };
}

function appExits({ appExitSeconds }: Scenario, nowMs: number): TimedInput[] {
  if (appExitSeconds === undefined) return [];
  return [{ atMs: Math.max(nowMs, appExitSeconds * 1000), input: { kind: 'app-exited' } }];
}

function envoyExits({ envoyExitsAfterMs = 10 }: Scenario, signal: 'SIGTERM' | 'SIGKILL', nowMs: number): TimedInput[] {
  if (signal === 'SIGKILL') return [{ atMs: nowMs + 1, input: { kind: 'exited', status: killed } }];
  if (envoyExitsAfterMs === 'never') return [];
  return [{ atMs: nowMs + envoyExitsAfterMs, input: { kind: 'exited', status: ended } }];
}

function effectText(effect: ProxyEffect): string {
  switch (effect.kind) {
    case 'drain':
      return effect.path;
    case 'signal':
      return effect.signal;
    case 'exit':
      return `exit ${effect.code}`;
    case 'dial':
      return `dial ${effect.ports.join(',')}`.trim();
    case 'count':
      return `count ${effect.unit}`;
    case 'watch-app':
      return `watch ${effect.files.join(',')}`.trim();
    default:
      return effect.kind;
  }
}
