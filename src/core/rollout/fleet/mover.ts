// The section `mover` of fairway.yml: how fast pods and virtual machines move, and when.
import { dayMs } from '../../std/duration.ts';

export const weekdays = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'] as const;

/** Times are HH:MM. If `to` is not after `from`, the window ends on the next day. */
export interface UpdateWindow {
  readonly days: readonly (typeof weekdays)[number][];
  readonly from: string;
  readonly to: string;
  readonly timeZone: string;
}

export const ways = ['in-place', 'replace'] as const;
export type Way = (typeof ways)[number];

/** The end of a hint that advises adding this way. */
export const adviceToAdd: Readonly<Record<Way, string>> = {
  'in-place': ', or add in-place to mover.ways in fairway.yml',
  replace: ', or for a Deployment add replace to mover.ways',
};

export interface FleetMover {
  /** For pods. A number is the time within which they move, in milliseconds; `now` is 0. */
  readonly pace: 'off' | 'deadline' | number;
  /** A pod moves in the first way that is possible for it. */
  readonly ways: readonly Way[];
  /** The most proxies that the mover of this cluster starts in a minute. */
  readonly proxiesPerMinute: number;
  /** How long each of the two proxies of a move in place keeps connections that do not end. */
  readonly connectionsMs: number;
  /** Empty: at any time. */
  readonly windows: readonly UpdateWindow[];
  /** `toMs` is not part of the freeze. */
  readonly freezes: readonly { readonly fromMs: number; readonly toMs: number }[];
  /** For each group of virtual machines. */
  readonly machines: {
    /** A number of machines, or a percentage such as "10%". */
    readonly maxUnavailable: number | string;
    readonly stopAfterFailures: number;
    readonly spreadMs: number;
  };
}

export const defaultMover: FleetMover = {
  pace: 'off',
  ways: ['in-place'],
  proxiesPerMinute: 120,
  connectionsMs: 600_000,
  windows: [],
  freezes: [],
  machines: { maxUnavailable: '10%', stopAfterFailures: 2, spreadMs: 14 * dayMs },
};

/** The mean time between two moves that `proxiesPerMinute` allows. In place, the bridge and the pod's own proxy start. */
export function moveCostMs(mover: FleetMover): number {
  return ((mover.ways.includes('in-place') ? 2 : 1) * 60_000) / mover.proxiesPerMinute;
}

/** Moves are spread over this share of their time. The rest is for those that have to wait. */
export const spreadShare = 0.8;
/** The most pods that move at the same time. Each move sends several requests per second through the API server. */
export const mostRunning = 50;
/** The time that forecasts assume for the update of a virtual machine. */
export const machineUpdateMs = 30 * 60_000;

/** How many machines of a group may be unavailable. A percentage is rounded down as for a Deployment, but to at least one. */
export function unavailableLimit({ maxUnavailable }: FleetMover['machines'], size: number): number {
  if (typeof maxUnavailable === 'number') return maxUnavailable;
  return Math.max(1, Math.floor((size * Number.parseInt(maxUnavailable, 10)) / 100));
}
