// Keeps `fairway move` from upgrading pods that would lose Istio's configuration. A warning comes too late, because the move begins at once.
import type { Prepared } from '../../apps/mover/prepare.ts';
import { defaultFleet } from '../../core/rollout/fleet/index.ts';
import { isLowerVersion } from '../../core/rollout/plan/index.ts';
import { hasRunningBridge, isDrained, recordOf } from '../../core/sidecar/handover/index.ts';
import { listNames } from '../../core/std/list-names.ts';
import type { Candidate } from './revision-warnings.ts';

/** A gateway may lose hosts only on the way back. */
export function allowConfigLoss(prepared: Prepared): Prepared {
  if (prepared.kind !== 'moves' || prepared.move.isRescue !== true) return prepared;
  return { ...prepared, move: { ...prepared.move, mayLoseHosts: true } };
}

/** Rollbacks and unfinished moves continue. */
export function refuseConfigLoss({ pod, prepared }: Candidate, fleet = defaultFleet): Prepared {
  if (prepared.kind !== 'moves' || prepared.move.isRescue === true) return prepared;
  const [to, record] = [prepared.move.destination.revision, recordOf(pod)];
  const returns = record?.from.revision === to && !isLowerVersion(prepared.from, to, fleet);
  const isUnfinished = record?.call !== undefined || hasRunningBridge(pod) || isDrained(pod);
  const hasBegun = isUnfinished && [record?.revision, record?.previous?.revision].includes(to);
  if (returns || isLowerVersion(to, prepared.from, fleet) || hasBegun) return prepared;
  const warnings = prepared.warnings.filter(({ code }) => code === 'config-loses-pods');
  if (warnings.length === 0) return prepared;
  const because = `it would lose the configuration of ${listNames(warnings.map(({ path = '' }) => path))}`;
  const hint = 'if the pod does not need it, add --allow-config-loss';
  return { kind: 'refused', refusal: { because, hint }, warnings };
}
