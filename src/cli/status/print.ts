// The progress of an upgrade as text for a terminal.
import type { Progress, Remaining, Share } from '../../core/progress/index.ts';
import { pluralize } from '../../core/std/pluralize.ts';
import { section, table } from '../shared/print.ts';

interface Layout {
  readonly isWide: boolean;
  readonly columns: number | undefined;
}

export function statusText(progress: Progress, { isWide, columns }: Layout): string {
  const { stragglers, remaining, clusters } = progress;
  const revisions = Object.entries(progress.revisions).map(([name, share]) => `${name}: ${shareText(share)}`);
  const names = Object.keys(clusters);
  const shares = Object.entries(clusters).map(([name, share]) => [name, shareText(share)]);
  const parts = [
    `${headline(progress)}\n`,
    section('By revision of rollouts.yml', revisions, columns),
    names.length > 1 ? table([['CLUSTER', 'MOVED'], ...shares], columns) : '',
    section('Not reached', progress.unreachable, columns),
    rows(
      'Do not move by themselves',
      stragglers.map((each) => [...cells(each), each.remedy]),
      columns,
    ),
    isWide
      ? rows(
          'Move by themselves',
          remaining.map((each) => [...cells(each), 'nothing']),
          columns,
        )
      : '',
  ];
  return parts.filter((part) => part !== '').join('\n');
}

function headline({ state, revisions, doneBy, stragglers }: Progress): string {
  const shares = Object.values(revisions);
  const pods = shares.reduce((sum, share) => sum + share.pods, 0);
  const moved = shares.reduce((sum, share) => sum + share.moved, 0);
  const all = shareText({ pods, moved });
  if (state === 'finished') return `Finished: ${all} have the revision of rollouts.yml.`;
  if (state === 'unknown') return `Unknown: ${all} have moved in the clusters that answered.`;
  const date = doneBy === undefined ? '' : `, the others by ${doneBy.slice(0, 10)}`;
  if (state === 'on-time') return `On time: ${all} have moved${date}.`;
  if (stragglers.length === 0) return `Late: ${all} have moved; the date was ${doneBy?.slice(0, 10)}.`;
  const need = stragglers.length === 1 ? 'does not move by itself' : 'do not move by themselves';
  return `Late: ${all} have moved. ${pluralize(stragglers.length, 'workload')} ${need}.`;
}

function shareText({ pods, moved }: Pick<Share, 'pods' | 'moved'>): string {
  const percent = pods === 0 ? 100 : Math.floor((moved * 100) / pods);
  return `${moved} of ${pluralize(pods, 'pod')} (${percent} %)`;
}

function cells({ cluster, namespace, kind, name, owner, from, to, pods }: Remaining): readonly string[] {
  const place = cluster === undefined ? '' : `${cluster}: `;
  return [`${place}${namespace}/${kind}/${name}`, owner ?? '-', String(pods), `${from.join(', ')} → ${to}`];
}

function rows(title: string, body: readonly (readonly string[])[], columns: number | undefined): string {
  if (body.length === 0) return '';
  return `${title}\n${table([['WORKLOAD', 'OWNER', 'PODS', 'REVISION', 'WHAT TO DO'], ...body], columns)}`;
}
