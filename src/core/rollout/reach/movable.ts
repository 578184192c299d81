// Which workloads the mover can move, as far as that is known without trying.
import type { FleetMover } from '../fleet/index.ts';
import type { Unreached } from './reach.ts';

interface Candidate {
  readonly kind: string;
  /** Why it does not move without the mover. */
  readonly stuck: Unreached | undefined;
}

/** The labels of these pods must stay as they are, or their proxy would stay the same, or no injector accepts them. */
const unmovable: ReadonlySet<Unreached | undefined> = new Set([
  'selector',
  'service',
  'gateway',
  'own-proxy',
  'pinned-image',
  'proxy-too-new',
  'annotation-rejected',
  'injection-off',
] as const);
/** A new pod would keep its revision, and the mover replaces no pod of a paused Deployment. */
const irreplaceable: ReadonlySet<Unreached | undefined> = new Set(['tag', 'ambient', 'unlabelled', 'paused'] as const);

export function isMovable({ pace, ways }: FleetMover, { kind, stuck }: Candidate): boolean {
  if (pace === 'off' || unmovable.has(stuck)) return false;
  return ways.includes('in-place') || (kind === 'Deployment' && !irreplaceable.has(stuck));
}

/** The pods of each workload that the mover moves. Undefined if others wait for a deploy or a new node, and so decide the date. */
export function movableSizes(
  mover: FleetMover,
  workloads: readonly (Candidate & { readonly size: number })[],
): readonly number[] | undefined {
  if (workloads.length === 0 && !mover.ways.includes('in-place')) return undefined;
  if (workloads.some((each) => each.stuck === undefined && !isMovable(mover, each))) return undefined;
  return workloads.filter((each) => isMovable(mover, each)).map(({ size }) => size);
}
