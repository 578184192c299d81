// The first line of `fairway status`: how far the upgrade is, and when it ends.
import { type Progress, type Share, type Straggler, shownRevisions } from '../../core/progress/index.ts';
import { dayMs } from '../../core/std/duration.ts';
import { pluralize } from '../../core/std/pluralize.ts';

export function headline(progress: Progress, nowMs: number): string {
  const { state, revisions, unreachable } = progress;
  const all = shareText(Object.values(revisions));
  if (state === 'finished') return `Finished: ${all} have the revision of rollouts.yml.`;
  if (state === 'unknown' && unreachable.length > 0) return `Unknown: ${all} have moved in the clusters that answered.`;
  if (state === 'unknown')
    return `Unknown: ${all} have moved, but others may not be counted. Either the mover cannot read its virtual machines, or two patterns tie for a namespace.`;
  const shown = shownRevisions(progress);
  const [counts, percent] = countsOf(Object.values(shown));
  const names = Object.keys(shown).length > 0 ? Object.keys(shown) : new Set(progress.stragglers.map(({ to }) => to));
  return `${[...names].join(', ')}: ${counts}, ${percent} %; ${outlook(progress, nowMs)}`;
}

function outlook({ state, stragglers, remaining, doneBy, expectedBy }: Progress, nowMs: number): string {
  const needsTime = expectedBy?.slice(0, 10) === doneBy?.slice(0, 10) && (expectedBy ?? '') > (doneBy ?? '');
  const expected = expectedBy === undefined ? 'no date expected' : dateText(expectedBy, nowMs, needsTime);
  const dates = doneBy === undefined ? expected : `${expected}, promised ${dateText(doneBy, nowMs, needsTime)}`;
  if (stragglers.length > 0) return `${needOf(stragglers)}${remaining.length > 0 ? `; the rest: ${dates}` : ''}`;
  if (doneBy === undefined) return expectedBy === undefined ? expected : `expected: ${expected}`;
  return `${state === 'late' ? 'late' : 'on time'}: ${dates}`;
}

function needOf(stragglers: readonly Straggler[]): string {
  const namespaces = new Set(stragglers.map(({ cluster, namespace }) => `${cluster} ${namespace}`));
  if (stragglers.every(({ because }) => because === 'namespace-label'))
    return `next: change the label of ${pluralize(namespaces.size, 'namespace')}`;
  const { length } = stragglers.filter(({ because, from }) => because !== 'namespace-label' || from.length > 0);
  const need = length === 1 ? 'does not move by itself' : 'do not move by themselves';
  return `late: ${withCommas(pluralize(length, 'workload'))} ${need}`;
}

/** The sum of the shares. */
export function shareText(shares: readonly Share[]): string {
  const [counts, percent] = countsOf(shares);
  return `${counts} (${percent} %)`;
}

function countsOf(shares: readonly Share[]): readonly [counts: string, percent: number] {
  const sum = (key: keyof Share): number => shares.reduce((total, share) => total + share[key], 0);
  const [moved, all] = [sum('moved') + sum('movedMachines'), sum('pods') + sum('machines')];
  const machines = sum('machines') === 0 ? '' : ` and ${sum('movedMachines')} of ${pluralize(sum('machines'), 'VM')}`;
  const counts = `${sum('moved')} of ${pluralize(sum('pods'), 'pod')}${machines}`;
  return [withCommas(counts), all === 0 ? 100 : Math.floor((moved * 100) / all)];
}

export function withCommas(text: string): string {
  return text.replace(/\B(?=(?:\d{3})+\b)/g, ',');
}

const days = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'long', timeZone: 'UTC' });

/** A near date has its time, and a far one its year. */
export function dateText(time: string, nowMs: number, needsTime = false): string {
  const date = new Date(time);
  const distanceMs = Math.abs(date.getTime() - nowMs);
  if (needsTime || distanceMs < 2 * dayMs) return `${days.format(date)} ${time.slice(11, 16)} UTC`;
  return distanceMs < 180 * dayMs ? days.format(date) : `${days.format(date)} ${date.getUTCFullYear()}`;
}
