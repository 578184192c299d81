// The progress of an upgrade as text for a terminal.
import { missesDate, type Progress, type Remaining, type Straggler } from '../../core/progress/index.ts';
import { section, table } from '../shared/print.ts';
import { dateText, headline, shareText, withCommas } from './headline.ts';

interface Layout {
  readonly isWide: boolean;
  readonly columns: number | undefined;
  readonly nowMs: number;
}

export function statusText(progress: Progress, layout: Layout): string {
  const { isWide, columns, nowMs } = layout;
  const { stragglers, clusters, buckets, owners } = progress;
  const revisions = Object.entries(progress.revisions).map(([name, share]) => `${name}: ${shareText([share])}`);
  const parts = [
    `${headline(progress, nowMs)}\n`,
    section('By revision of rollouts.yml', revisions, columns),
    Object.keys(clusters).length > 1 ? shareTable('CLUSTER', clusters, layout) : '',
    ...(isWide ? [shareTable('BUCKET', buckets, layout), shareTable('OWNER', owners, layout)] : []),
    section('Not reached', progress.unreachable, columns),
    section('The mover moves no pods', idleMovers(progress), columns),
    ...stragglerTables(stragglers, layout),
    remainingText(progress, layout),
  ];
  return parts.filter((part) => part !== '').join('\n');
}

function shareTable(head: string, shares: Progress['clusters'], { columns }: Layout): string {
  const rows = Object.entries(shares).map(([name, share]) => [
    name === '' ? '-' : name,
    shareText([share]),
    withCommas(`${share.movedWorkloads} of ${share.workloads}`),
  ]);
  return table([[head, 'MOVED', 'WORKLOADS'], ...rows], columns);
}

const idleTexts = {
  paused: 'it is paused: set spec.paused of the Mesh to false',
  'not-running': 'it has not reported in the last 5 minutes: start it, or set mover.pace in fairway.yml to off',
} as const;

function idleMovers({ movers }: Progress): readonly string[] {
  return Object.entries(movers).flatMap(([name, condition]) =>
    condition === 'running' ? [] : `${prefixOf(name)}${idleTexts[condition]}`,
  );
}

/** The label of a namespace does not stop the way back to a pod's first proxy, so such pods may be moving or have moved. */
function stragglerTables(stragglers: readonly Straggler[], layout: Layout): readonly string[] {
  const titles = Map.groupBy(stragglers, ({ because }) =>
    because === 'namespace-label' ? 'Need another label on their namespace' : 'Do not move by themselves',
  );
  return Array.from(titles, ([title, some]) =>
    workloadTable(title, ['WHY', 'WHAT TO DO'], some.map(stragglerCells), layout),
  ).sort();
}

function stragglerCells(straggler: Straggler): readonly string[] {
  const { because, message, remedy } = straggler;
  return [...cells(straggler), because, message === undefined ? remedy : `${message}: ${remedy}`];
}

const mostRows = 20;
const causes = { mover: 'by the mover', deploy: 'with its next deploy', nodes: 'when its nodes are replaced' } as const;

function remainingText({ remaining, doneBy }: Progress, layout: Layout): string {
  const row = ({ expectedBy, movesWith, ...each }: Remaining): readonly string[] => [
    ...cells(each),
    expectedBy === undefined || movesWith === undefined
      ? `unknown: ${each.kind === 'WorkloadGroup' ? 'only a running mover updates it' : 'no deploy or new node is due'}`
      : `${dateText(expectedBy, layout.nowMs)}, ${causes[movesWith]}`,
  ];
  if (layout.isWide) return workloadTable('Move by themselves', ['EXPECTED'], remaining.map(row), layout);
  const late = remaining.filter((each) => missesDate(each, doneBy));
  const title = 'Miss the promised date, unless you deploy them or run `fairway move`';
  const more = late.length > mostRows ? `and ${late.length - mostRows} more: see -o wide\n` : '';
  return workloadTable(title, ['EXPECTED'], late.slice(0, mostRows).map(row), layout) + more;
}

function cells({ cluster = '', namespace, kind, name, owner, from, to, pods }: Remaining): readonly string[] {
  const revisions = from.every((each) => each === to) ? to : `${from.join(', ')} → ${to}`;
  return [`${prefixOf(cluster)}${namespace}/${kind}/${name}`, owner ?? '-', String(pods), revisions];
}

const prefixOf = (cluster: string): string => (cluster === '' ? '' : `${cluster}: `);

function workloadTable(
  title: string,
  heads: readonly string[],
  rows: readonly (readonly string[])[],
  { columns }: Layout,
): string {
  if (rows.length === 0) return '';
  return `${title}\n${table([['WORKLOAD', 'OWNER', 'PODS', 'REVISION', ...heads], ...rows], columns)}`;
}
