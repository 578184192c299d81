// The result of a transition, and its parts.
import type { HostEffect, HostState } from './state.ts';

export type Step = readonly [HostState, readonly HostEffect[]];

export const start = (revision: string): HostEffect => ({ kind: 'start', revision });
export const stop = (revision: string): HostEffect => ({ kind: 'stop', revision });

/** The same step, with other effects before its own. */
export function after([state, effects]: Step, first: readonly HostEffect[]): Step {
  return [state, [...first, ...effects]];
}
