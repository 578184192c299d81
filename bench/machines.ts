// Measures one pass of mxrc without its requests: 10,000 machines in 500 groups, in the middle of an upgrade.
import { defaultMover } from '../src/core/rollout/fleet/index.ts';
import { slots } from '../src/core/rollout/spec/index.ts';
import { decideUpdates, forecastUpdates, healthTest, tagKeys } from '../src/core/vm/updates/index.ts';
import { type Row, stopwatch } from './measure.ts';

export const title = 'mxrc';

const machines = Array.from({ length: 10_000 }, (_, i) => {
  const namespace = `team-${i % 100}`;
  const tags = {
    [tagKeys.group]: `${namespace}/group-${i % 500}`,
    [tagKeys.cluster]: 'eu',
    [tagKeys.revision]: i < 3000 ? '1-26-0' : '1-25-2',
    [tagKeys.rollout]: '1-26-0@2026-01-01T00:00:00Z',
  };
  return { id: `i-${i}`, zone: `zone-${i % 3}`, address: String(i), namespace, tags };
});
const entries = machines.map(({ namespace, address }) => ({ metadata: { namespace }, spec: { address } }));

export function run(): Row[] {
  return [
    { name: 'decisions of one pass, 10,000 machines', ...stopwatch(pass), goalMs: 1000 },
    { name: 'forecast of --dry-run, 1,000 machines', ...stopwatch(forecast) },
  ];
}

function forecast(): number {
  const observed = machines.filter((_, i) => i % 10 === 0).map((each) => ({ ...each, isHealthy: true }));
  const rules = { targetOf: () => '1-27-0', slotOf: slots(''), mover: defaultMover };
  return forecastUpdates(observed, rules, Date.UTC(2026, 0, 7)).updates.length;
}

function pass(): number {
  const isHealthy = healthTest(entries);
  const observed = machines.map((each) => ({ ...each, isHealthy: isHealthy(each) }));
  const rules = { targetOf: () => '1-26-0', slotOf: slots(''), mover: defaultMover };
  return decideUpdates(observed, rules, Date.UTC(2026, 0, 7)).changes.length;
}
