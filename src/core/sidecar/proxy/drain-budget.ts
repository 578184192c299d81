// Whether a drain fits into a pod's grace period, and which change would make it fit. The injector computes the drain
// deadline here, so that it and the findings about a drain use the same margin.
import type { JsonObject } from '../../std/json.ts';
import { preStopSeconds } from '../../workload/index.ts';

/** Time between the stop of Envoy and the end of the grace period: one second for Envoy to exit, one for the agent. */
const stopMarginMs = 2000;

export interface DrainTimes {
  /** terminationGracePeriodSeconds. */
  readonly graceMs: number;
  /** The preStop hook of the proxy's own container. It runs before SIGTERM, within the grace period. */
  readonly preStopMs: number;
  /** terminationDrainDuration. */
  readonly drainMs: number;
  /** drainDuration: how long Envoy asks clients to close their connections before it closes its listeners. */
  readonly envoyDrainMs: number;
}

export interface DrainBudget {
  /** `no-margin`: the drain ends within the grace period, but less than `stopMarginMs` before its end. */
  readonly fits: 'yes' | 'no-margin' | 'no';
  /** preStop and drain, without the margin. */
  readonly requiredMs: number;
  /** How much of the drain happens before SIGKILL. */
  readonly actualDrainMs: number;
  /** This grace period is long enough. */
  readonly lengthenGraceToMs: number;
  /** This drain is short enough; undefined if the grace period is too short for any drain. */
  readonly shortenDrainToMs: number | undefined;
  /** SIGKILL is sent before the end of `envoyDrainMs`. */
  readonly envoyDrainIsCutOff: boolean;
}

/** The times that a pod's spec and its proxy's container determine. */
export function drainTimesOf(spec: JsonObject, proxy: JsonObject): Pick<DrainTimes, 'graceMs' | 'preStopMs'> {
  return { graceMs: 1000 * graceSeconds(spec), preStopMs: Math.round(1000 * preStopSeconds(proxy)) };
}

export function graceSeconds({ terminationGracePeriodSeconds: grace }: JsonObject): number {
  return typeof grace === 'number' ? grace : 30;
}

/** FAIRWAY_DRAIN_DEADLINE of a pod: the grace period less the proxy's own preStop hook less the margin, but at least 0. */
export function drainDeadlineMs({ graceMs, preStopMs }: Pick<DrainTimes, 'graceMs' | 'preStopMs'>): number {
  return Math.max(0, graceMs - preStopMs - stopMarginMs);
}

export function drainBudget({ graceMs, preStopMs, drainMs, envoyDrainMs }: DrainTimes): DrainBudget {
  const requiredMs = preStopMs + drainMs;
  const deadlineMs = drainDeadlineMs({ graceMs, preStopMs });
  return {
    fits: requiredMs >= graceMs ? 'no' : drainMs > deadlineMs ? 'no-margin' : 'yes',
    requiredMs,
    actualDrainMs: Math.min(drainMs, Math.max(0, graceMs - preStopMs)),
    lengthenGraceToMs: requiredMs + stopMarginMs,
    shortenDrainToMs: deadlineMs > 0 ? deadlineMs : undefined,
    envoyDrainIsCutOff: envoyDrainMs > graceMs,
  };
}
