// When the mover may begin updates: in its windows, and outside its freezes.
import { dayMs } from '../../std/duration.ts';
import { type FleetMover, type UpdateWindow, weekdays } from './mover.ts';

type Calendar = Pick<FleetMover, 'windows' | 'freezes'>;

const minuteMs = 60_000;
/** Daylight saving time begins and ends at a multiple of this. */
const quarterHourMs = 15 * minuteMs;

/** Several years with a daily window. */
const mostSteps = 20_000;

/** Whether the time is in a window, and in no freeze. */
export function mayBeginUpdates({ windows, freezes }: Calendar, nowMs: number): boolean {
  if (freezes.some(({ fromMs, toMs }) => fromMs <= nowMs && nowMs < toMs)) return false;
  return windows.length === 0 || windows.some((window) => isInWindow(window, nowMs));
}

/** The time at which updates have been allowed for `openMs` since `fromMs`. For 0, the first time at which they are allowed. */
export function afterOpenMs(calendar: Calendar, fromMs: number, openMs: number): number {
  let [atMs, leftMs] = [fromMs, openMs];
  // A tenant can ask for billions of replicas. Later windows are ignored.
  for (let steps = 0; steps < mostSteps; steps++) {
    const untilMs = unchangedUntilMs(calendar, atMs);
    if (mayBeginUpdates(calendar, atMs)) {
      if (atMs + leftMs <= untilMs) return atMs + leftMs;
      leftMs -= untilMs - atMs;
    }
    atMs = untilMs;
  }
  return atMs + leftMs;
}

/** A later time before which updates stay allowed, or stay forbidden. It may be infinite. */
function unchangedUntilMs({ windows, freezes }: Calendar, atMs: number): number {
  const ahead = freezes.filter(({ toMs }) => atMs < toMs);
  const current = ahead.find(({ fromMs }) => fromMs <= atMs);
  if (current !== undefined) return current.toMs;
  return Math.min(...ahead.map(({ fromMs }) => fromMs), ...windows.map((window) => nextEdgeMs(window, atMs)));
}

/** When the clock next shows `from` or `to`. If the clock is set before that, the next quarter of an hour. */
function nextEdgeMs({ from, to, timeZone }: UpdateWindow, atMs: number): number {
  const shownMs = sinceMidnightMs(readClock(timeZone, atMs).time);
  const waitMs = Math.min(...[from, to].map((edge) => (sinceMidnightMs(edge) - shownMs + dayMs) % dayMs || dayMs));
  const edgeMs = atMs - (atMs % minuteMs) + waitMs;
  const isSteady = sinceMidnightMs(readClock(timeZone, edgeMs).time) === (shownMs + waitMs) % dayMs;
  return isSteady ? edgeMs : Math.min(edgeMs, atMs - (atMs % quarterHourMs) + quarterHourMs);
}

function sinceMidnightMs(time: string): number {
  return (Number(time.slice(0, 2)) * 60 + Number(time.slice(3))) * minuteMs;
}

function isInWindow({ days, from, to, timeZone }: UpdateWindow, nowMs: number): boolean {
  const { today, time } = readClock(timeZone, nowMs);
  const opens = (daysAgo: number): boolean => days.some((each) => each === weekdays.at(today - daysAgo));
  if (from < to) return opens(0) && from <= time && time < to;
  return (opens(0) && from <= time) || (opens(1) && time < to);
}

/** Whether IANA's database has the name. */
export function isTimeZone(name: string): boolean {
  // Intl accepts further abbreviations, with surprising meanings: BST is Bangladesh.
  if (/^(?!CET|EET|EST|GMT|HST|MET|MST|PRC|ROC|ROK|UCT|UTC|WET)[a-z]{3}$/i.test(name)) return false;
  try {
    readClock(name, 0);
    return true;
  } catch {
    return false;
  }
}

const fixedLocale = 'en-US';
const fields = { weekday: 'short', hour: '2-digit', minute: '2-digit', hourCycle: 'h23' } as const;
/** By time zone. To create one takes much longer than to use it. */
const clocks = new Map<string, { readonly format: (ms: number) => string }>();

/** `today` is an index of `weekdays`, and `time` is HH:MM. */
function readClock(timeZone: string, atMs: number): { readonly today: number; readonly time: string } {
  const clock = clocks.getOrInsertComputed(
    timeZone,
    () => new Intl.DateTimeFormat(fixedLocale, { ...fields, timeZone }),
  );
  const [day, time = ''] = clock.format(atMs).split(/,? /);
  return { today: weekdays.findIndex((each) => each === day), time };
}
