// The sentences and cells of a plan, for the terminal and for pull requests.
import type { BucketChange, LatePair, Move, Plan, ShareRow, StuckWorkload } from '../../core/rollout/plan/index.ts';
import { compareRevisions, percentText } from '../../core/rollout/spec/index.ts';
import { dayMs, formatDuration } from '../../core/std/duration.ts';
import { pluralize } from '../../core/std/pluralize.ts';
import { formatRfc3339 } from '../../core/std/rfc3339.ts';
import { changedSettingsText } from '../../core/workload/index.ts';

export function podsText(pods: number, machines = 0): string {
  return `${pluralize(pods, 'pod')}${machines === 0 ? '' : `, ${pluralize(machines, 'VM')}`}`;
}

/** Formats a number of workloads or pods; `-` if the inventory has only names of namespaces. */
export function scaleCell({ totals }: Plan, amount: number, machines = 0): string {
  if (machines > 0) return `${amount} + ${pluralize(machines, 'VM')}`;
  return totals.workloads === 0 ? '-' : String(amount);
}

interface Pair {
  readonly from: string;
  readonly to: string;
  readonly namespaces: number;
  readonly pods: number;
  readonly machines: number;
}

/** Moves summed by old and new revision. */
export function revisionPairs({ moves }: Plan): readonly Pair[] {
  const groups = Map.groupBy(moves, ({ from = '-', to = '-' }) => JSON.stringify([from, to]));
  const pairs = Array.from(groups.values(), (some) => ({
    from: some[0]?.from ?? '-',
    to: some[0]?.to ?? '-',
    namespaces: some.length,
    pods: some.reduce((sum, { pods }) => sum + pods, 0),
    machines: some.reduce((sum, { machines = 0 }) => sum + machines, 0),
  }));
  return pairs.sort((a, b) => compareRevisions(a.from, b.from) || compareRevisions(a.to, b.to));
}

export function moveReason({ because, bucket, slot, needless, direction }: Move): string {
  const note = needless ? ' (needless)' : direction === 'backward' ? ' (to an older revision)' : '';
  return `${reasonText(because, bucket ?? {}, slot)}${note}`;
}

function reasonText(
  because: Move['because'],
  { from = '-', to = '-' }: NonNullable<Move['bucket']>,
  slot: number | undefined,
): string {
  switch (because) {
    case 'share':
      return `slot ${slot} of ${to}`;
    case 'bucket':
      return `bucket ${to}, was ${from}`;
    case 'salt':
      return `the salt changed: slot ${slot} of ${to}`;
    case 'tie':
      return 'two patterns of equal length match';
    case 'mesh':
      return to === '-' ? 'excluded: the workloads keep their revision' : `new in the mesh: bucket ${to}`;
  }
}

export function bucketLine({ bucket, change, moved, needless, remembered }: BucketChange): string {
  if (change !== 'changed') return `${bucket}: ${change}`;
  const hands = moved.map(({ from, to, slots }) => `${from} → ${to} ${percentText(slots)} %`).join(', ');
  return `${bucket}: ${hands}${needless > 0 ? `, of it ${percentText(needless)} % needless` : ''}${remembered ? '' : ' (not in the lock)'}`;
}

/** Whether a namespace or slot gets another revision, so that there is a date. A namespace that is now excluded keeps its own. */
export function hasDate({ moves, somethingMoves }: Plan): boolean {
  return somethingMoves && (moves.length === 0 || moves.some(({ to }) => to !== undefined));
}

export const lateTitle = 'Not moved yet since earlier edits';

export function lateLine({ from, to, workloads, pods }: LatePair): string {
  return `${from} → ${to}: ${pluralize(workloads, 'workload')}, ${pluralize(pods, 'pod')}`;
}

export const stuckHead = ['WORKLOAD', 'PODS', 'WHY'];

export function stuckCells({ workload, pods, because }: StuckWorkload): string[] {
  return [workload, String(pods), because];
}

export const shareHead = ['BUCKET', 'REVISION', 'SHARE', 'NAMESPACES', 'PODS'];

export function shareCells({ bucket, revision, wanted, count: got, of, pods, ofPods }: ShareRow): string[] {
  return [
    bucket,
    revision,
    `${percentText(wanted)} %`,
    `${got} of ${of} (${ratio(got, of)})`,
    ofPods === 0 ? '-' : `${pods} of ${ofPods} (${ratio(pods, ofPods)})`,
  ];
}

function ratio(part: number, whole: number): string {
  return `${whole === 0 ? 0 : Math.round((part * 1000) / whole) / 10} %`;
}

/** The latest date at which all pods and VMs have moved, and how it is calculated. */
export function boundSentences({ bound, doneByMs, totals }: Plan): string[] {
  const { totalMs, machinesMs } = bound;
  const span = totalMs < dayMs ? daysText(totalMs) : pluralize(Math.round((totalMs / dayMs) * 10) / 10, 'day');
  const [ofPods, ...notes] = bound.drainMs > 0 ? podSentences(bound, totals) : [];
  const ofMachines = machinesMs === undefined ? undefined : `${daysText(machinesMs)} until all VMs are updated`;
  const times = [ofPods, ofMachines].filter((each) => each !== undefined);
  return [
    `${formatRfc3339(doneByMs)} at the latest, ${span}: ${times.join('; at the same time ')}`,
    ...notes,
    ...(machinesMs === undefined ? [] : ['VMs need fairway mover']),
  ];
}

/** The time that pods need, then what it depends on. */
function podSentences(bound: Plan['bound'], { workloads }: Plan['totals']): readonly string[] {
  if (bound.moverMs !== undefined)
    return [
      `${daysText(bound.moverMs)} until the mover has moved all pods`,
      ...(workloads === 0 ? ['The number of pods is unknown, so mover.proxiesPerMinute can delay this'] : []),
      'This needs Krispr and fairway mover in the cluster',
      'Pods that the mover refuses move later; fairway mover serve --dry-run shows the reasons',
    ];
  const parts = [
    `${daysText(bound.ageMs)} until all new pods get the new label`,
    `${daysText(bound.nodeLifetimeMs)} until all nodes are replaced`,
    `${formatDuration(bound.drainMs)} until the last old pods have stopped`,
  ];
  return [
    parts.join(' + '),
    ...(bound.assumedLifetime ? ['fairway.yml sets no maxNodeLifetime, so Karpenter’s default of 30d is used'] : []),
    'This needs Krispr in the cluster, and fairway mutate in the CI of each team',
  ];
}

/** What changes for pods besides their revision. */
export function sidecarSentences(...plans: readonly Plan[]): readonly string[] {
  const sentences = [
    ...(plans.some(({ nativeSidecars }) => nativeSidecars) ? toNative : []),
    ...(plans.some(({ classicSidecars }) => classicSidecars) ? toClassic : []),
  ];
  const link = sentences.length === 0 ? [] : ['See docs/explanation/pod-lifecycle.md#classic-and-native-sidecars'];
  const differences = plans.flatMap(({ otherSettings = [] }) => otherSettings);
  return [...new Set(differences.map((each) => changedSettingsText(each, each.settings))), ...sentences, ...link];
}

const toNative = [
  'From Istio 1.27 on, the proxy is a native sidecar: it starts before the application and ends after it, so Jobs complete',
  'Pods whose own istio-proxy has a preStop hook without exec, or whose own template changes istio-proxy, may be rejected; `fairway doctor --config` with this edit lists them',
  'The mesh can block requests of init containers, and their pods can need more of a quota; `doctor` also lists the workloads with init containers',
];

const toClassic = [
  'If the new revision is older than Istio 1.27, the proxy is a classic sidecar: Jobs do not complete, init containers cannot use the mesh, and pods whose own istio-proxy is an init container are rejected',
  '`fairway doctor --config` with this edit lists the workloads that may have to keep native sidecars',
];

/** In whole days, as fairway.yml accepts them, or else in hours and minutes. */
function daysText(ms: number): string {
  const unitMs = ms > 3_600_000 ? 60_000 : 1000;
  return ms > 0 && ms % dayMs === 0 ? `${ms / dayMs}d` : formatDuration(Math.ceil(ms / unitMs) * unitMs);
}
