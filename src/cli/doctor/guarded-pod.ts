// Adds the shutdown guard to a copy of a running pod, to find what it would break. The pod's own hooks and drain are not in any dry run.
import { podSubject } from '../../core/admission/review/index.ts';
import { type Mutator, patchOf } from '../../core/rollout/mutate/index.ts';
import { proxyOrderRisks } from '../../core/sidecar/classic/index.ts';
import { applyPatch } from '../../core/sidecar/inject/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { asObject, clone, type JsonObject, nameOf, objectAt, objectsAt, textAt, textsAt } from '../../core/std/json.ts';
import {
  guardAnnotation,
  injectionStatusKey,
  type Labels,
  overridesKey,
  preStopSeconds,
  proxyName,
} from '../../core/workload/index.ts';
import { webhookHookProblems } from './webhook-hooks.ts';

/** Only for a pod with a proxy that has no guard yet. */
export function guardedPodProblems(pod: JsonObject, guard: Mutator): readonly Problem[] {
  const metadata = objectAt(pod, 'metadata');
  const annotations = textsAt(metadata, 'annotations');
  if (guardAnnotation in annotations || !(injectionStatusKey in annotations)) return [];
  const ofWebhooks = webhookHookProblems(pod);
  if (ofWebhooks.length > 0) return ofWebhooks;
  const subject = podSubject(textAt(metadata, 'namespace') ?? '', pod);
  const verdict = guard.applies(subject);
  const remarks = verdict.kind === 'applies' ? verdict.remarks : verdict.kind === 'skips' ? [verdict.remark] : [];
  const ofHelper = remarks.find(({ code }) => code === 'guard-helper');
  if (ofHelper !== undefined) return [{ ...ofHelper, severity: 'warning' }];
  if (!hasOwnTimes(pod, annotations)) return [];
  const patch = patchOf(guard, subject) as Parameters<typeof applyPatch>[1];
  return newRisks(pod, asObject(applyPatch(clone(pod), patch)));
}

/** For other pods a dry run is more exact, because the mesh's drain may have changed since their creation. */
function hasOwnTimes(pod: JsonObject, annotations: Labels): boolean {
  const containers = objectsAt(objectAt(pod, 'spec'), 'containers');
  return (
    /drain_?duration|preStop/i.test(`${annotations['proxy.istio.io/config']} ${annotations[overridesKey]}`) ||
    containers.some((each) => nameOf(each) !== proxyName && preStopSeconds(each) > 0)
  );
}

function newRisks(pod: JsonObject, guarded: JsonObject): readonly Problem[] {
  const known = new Set(proxyOrderRisks(objectAt(pod, 'spec')).map(({ message }) => message));
  return proxyOrderRisks(objectAt(guarded, 'spec'))
    .filter(({ code, message }) => code === 'proxy-stops-first' && !known.has(message))
    .map((risk) => ({
      ...risk,
      severity: 'warning',
      message: `with the shutdown guard and its present proxy, ${risk.message}`,
    }));
}
