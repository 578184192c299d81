// The warnings of `fairway move` that make the mover refuse a pod. No person watches its moves.
import { adviceToAdd } from '../../../core/rollout/fleet/index.ts';
import { type Refusal, rollOutHint } from '../../../core/sidecar/handover/index.ts';
import type { Problem } from '../../../core/std/errors.ts';

interface Request {
  readonly namespace: string;
  readonly isUrgent?: boolean;
  readonly hasBegun?: boolean;
}

/** @param isBack a pod may lose configuration when it returns to the revision that it was created with */
export function refusalInPlace(warnings: readonly Problem[], request: Request, isBack: boolean): Refusal | undefined {
  const lost = isBack ? undefined : warnings.find(({ code }) => code === 'config-loses-pods');
  if (lost !== undefined) return configRefusal(lost, request);
  if (request.isUrgent === true || request.hasBegun === true) return undefined;
  const reverted = isBack ? undefined : warnings.find(({ code }) => code === 'service-reverted');
  if (reverted !== undefined) return { because: reverted.message, hint: reverted.hint ?? '' };
  const stays = warnings.find(({ code }) => code === 'bridge-stays');
  if (stays?.hint === rollOutHint) return { because: stays.message, hint: rollOutHint };
  return stays && { because: stays.message, hint: `restart the workload${adviceToAdd.replace}` };
}

/** A new pod gets ready without its Service or its policies, so nothing else would stop the replacement of all pods. */
export function refusalToReplace(warnings: readonly Problem[], request: Request, isBack: boolean): Refusal | undefined {
  const lost = warnings.find(({ code }) => code === 'selector-loses-pods' || (!isBack && code === 'config-loses-pods'));
  if (lost?.code === 'config-loses-pods') return configRefusal(lost, request);
  return lost && { because: `${lost.path}: ${lost.message}`, hint: lost.hint ?? '' };
}

/** The object may be the reason for a rollback. So the hint does not begin with a change that would apply it to the old revision too. */
function configRefusal({ path, message, hint }: Problem, { namespace, isUrgent }: Request): Refusal {
  return {
    because: `${path}: ${message}`,
    hint:
      isUrgent === true
        ? `to move without that object, run \`fairway move -n ${namespace}\` in this cluster; if the pods need it, ${hint}`
        : `${hint}, or run \`fairway move --allow-config-loss\``,
  };
}
