// The schema of the section `mover`, and its settings.
import * as z from 'zod';
import { dayMs } from '../../std/duration.ts';
import { withoutUndefined } from '../../std/json.ts';
import { parseRfc3339 } from '../../std/rfc3339.ts';
import { defaultMover, type FleetMover, isTimeZone, ways, weekdays } from '../fleet/index.ts';
import { span, spanMs } from './span.ts';

const time = z.string().regex(/^(?:[01]\d|2[0-3]):[0-5]\d$/, 'expected a time such as "09:00"');
const window = z.strictObject({
  days: z.array(z.enum(weekdays)).min(1).optional().describe('Days on which it opens. Default: all.'),
  from: time,
  to: time.describe('If it is not after from, the window ends on the next day.'),
  timeZone: z
    .string()
    .refine(isTimeZone, 'expected a time zone such as Europe/Berlin')
    .optional()
    .describe('Default: UTC.'),
});

const date = z.string().refine((text) => parseRfc3339(text) !== undefined, {
  error: 'expected a date or a time of RFC 3339, as in 2026-12-24',
  abort: true,
});
const freeze = z
  .strictObject({ from: date, to: date.describe('A date without a time includes that day, in UTC.') })
  .refine(({ from, to }) => startMs(from) < endMs(to), 'the freeze ends before it begins');

const startMs = (text: string): number => parseRfc3339(text) ?? 0;
const endMs = (text: string): number => startMs(text) + (text.includes(':') ? 0 : dayMs);

const expectedLimit = 'expected a number from 1 on, or a percentage from 1% to 100%';
const machines = z.strictObject({
  maxUnavailable: z
    .union([z.int().min(1, expectedLimit), z.string().regex(/^(?:[1-9]\d?|100)%$/, expectedLimit)], expectedLimit)
    .optional()
    .describe(
      'Most machines that are unhealthy or being updated. A percentage is rounded down, to at least 1. Default: 10%.',
    ),
  stopAfterFailures: z
    .int()
    .min(1)
    .optional()
    .describe('Failed updates after which no further one begins. Default: 2.'),
  spread: span.optional().describe('Time within which all machines are updated. Default: 14d.'),
});

export const moverSchema = z.strictObject({
  pace: z
    .union([z.enum(['off', 'deadline', 'now']), span], 'expected off, deadline, now, or a duration such as 7d')
    .optional()
    .describe(
      'When running pods move: never, shortly before the date of the plan, at once, or within this time. Default: off.',
    ),
  ways: z
    .array(z.enum(ways))
    .min(1)
    .optional()
    .describe('How pods may move; the first possible way is used. Default: [in-place].'),
  proxiesPerMinute: z
    .int()
    .min(2)
    .optional()
    .describe('Most proxies that start in a cluster per minute. A move in place starts two. Default: 120.'),
  waitForConnections: span
    .optional()
    .describe('How long connections that do not end, such as those to databases, keep a proxy. Default: 10m.'),
  windows: z.array(window).optional().describe('Times of the week at which updates may begin. Default: any.'),
  freezes: z.array(freeze).optional().describe('Periods in which no update begins.'),
  machines: machines.optional().describe('Limits for each group of virtual machines.'),
});

const namedPaces: Readonly<Record<string, FleetMover['pace']>> = { off: 'off', deadline: 'deadline', now: 0 };

export function moverOf({
  pace = 'off',
  ways: allowed = [...defaultMover.ways],
  proxiesPerMinute = defaultMover.proxiesPerMinute,
  waitForConnections,
  windows = [],
  freezes = [],
  machines: { spread, ...limits } = {},
}: z.infer<typeof moverSchema>): FleetMover {
  const spreadMs = spread === undefined ? undefined : spanMs(spread);
  return {
    pace: namedPaces[pace] ?? spanMs(pace) ?? 'off',
    ways: allowed,
    proxiesPerMinute,
    connectionsMs: spanMs(waitForConnections ?? '') ?? defaultMover.connectionsMs,
    windows: windows.map(({ days = weekdays, from, to, timeZone = 'UTC' }) => ({ days, from, to, timeZone })),
    freezes: freezes.map(({ from, to }) => ({ fromMs: startMs(from), toMs: endMs(to) })),
    machines: { ...defaultMover.machines, ...withoutUndefined({ ...limits, spreadMs }) },
  };
}
