// The objects that lose a pod when it moves: a Service that selects it by its revision, or configuration for the old revision.
import { firstLosses } from '../../core/admission/injectors/index.ts';
import { proxyVersions } from '../../core/rollout/fleet/index.ts';
import {
  type Destination,
  type Pod,
  proxyOf,
  type Refusal,
  recordOf,
  selectorRefusal,
} from '../../core/sidecar/handover/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import {
  isConfiguration,
  type Labels,
  lostSelections,
  proxyRevision,
  revisionKey,
  type Selecting,
  withoutForeign,
} from '../../core/workload/index.ts';
import { isDowngrade } from './downgrade.ts';
import type { PodMove } from './move-context.ts';

interface Place {
  readonly namespace: string;
  readonly selecting: readonly Selecting[];
}

interface After extends Pick<Destination, 'revision' | 'image'> {
  /** The labels of a new pod, whose revision label may be a tag or missing. Default, for a move in place: `revision` is the label. */
  readonly labels?: Labels;
}

export function lostObjects(
  pod: Pod,
  { revision, image, labels: newLabels = { [revisionKey]: revision } }: After,
  { namespace, selecting }: Place,
): readonly Problem[] {
  const { labels = {} } = pod.metadata;
  const old = proxyRevision(pod.metadata) ?? '';
  const images = new Map([[old, proxyOf(pod)?.image ?? '']]).set(revision, image);
  const versions = proxyVersions(undefined, images);
  const lostFrom = (some: readonly Selecting[], before: Labels, label: string | undefined) => {
    const { [revisionKey]: _, ...others } = labels;
    const after = label === undefined ? others : { ...others, [revisionKey]: label };
    return lostSelections(some, [{ namespace, before, after, areComplete: true }], versions);
  };
  // The label can be a revision tag, which istiod does not compare with its configuration.
  const [configuration, selectors] = [true, false].map((is) =>
    selecting.filter((each) => isConfiguration(each) === is),
  );
  const lost = [
    ...lostFrom(configuration ?? [], { ...labels, [revisionKey]: old }, revision),
    ...lostFrom(selectors ?? [], labels, newLabels[revisionKey]),
  ];
  return firstLosses(lost, versions, `pods of ${revision}`);
}

/** Why the pod's label must not change. `lost` are the results of `lostObjects` that may stop the move. */
export function labelRefusal(
  pod: Pod,
  move: PodMove,
  lost: readonly Problem[],
  selecting: readonly Selecting[],
): Refusal | undefined {
  const path = lost.find(({ code }) => code === 'selector-loses-pods')?.path;
  return selectorRefusal(pod, path) ?? oneWayRefusal(pod, move, selecting);
}

/** Refuses an upgrade if a selector chooses the new revision but not the present one, because that selector would stop a rollback. */
function oneWayRefusal(pod: Pod, move: PodMove, selecting: readonly Selecting[]): Refusal | undefined {
  const { namespace, destination, isRescue } = move;
  if (isRescue === true || isDowngrade(pod, move) || destination.revision === recordOf(pod)?.from.revision)
    return undefined;
  const labels = { ...pod.metadata.labels, [revisionKey]: destination.revision };
  const moved = { ...pod, metadata: { ...pod.metadata, labels } };
  const back = { revision: proxyRevision(pod.metadata) ?? '', image: '' };
  const selectors = withoutForeign(selecting, namespace).filter((each) => !isConfiguration(each));
  const [lost] = lostObjects(moved, back, { namespace, selecting: selectors });
  if (lost === undefined) return undefined;
  return {
    because: `${lost.path} selects pods of ${destination.revision} by the label ${revisionKey}, so the pod could not go back to ${back.revision}`,
    hint: 'remove the label from the selector',
  };
}
