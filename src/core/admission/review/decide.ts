// Krispr's decision about the revision label of a new pod. A pod keeps the label from CI unless a rule below changes it. The first
// rule that applies decides:
//
//   the pod is not in the mesh                        keep
//   it has no label                                   keep, or set if the namespace opted in
//   a hold names a revision that is served            set, with a warning, unless the label is or may be in a selector
//   two patterns tie                                  keep, with a warning
//   the label is the current revision, and served     keep
//   the label is a revision tag                       keep
//   no injector serves the current revision           keep, with a warning
//   the namespace's label requests another revision   keep a served label, although a hold or a rule below would change it
//   only the injector of its label selects the pod    keep, with a warning, although a hold or a rule below would change it
//   an owner or a Service selects by the label        keep, with a warning, although a rule below would change it
//   the selector of the owner is unknown              the same. If the owner is only not cached yet, the next rule still applies
//   the label is retired, or no injector serves it    set, with a warning, because the pod would get no sidecar
//   the new label would harm it (`harm.ts`)           keep, with a warning, or set another revision. This can override any "set"
//   its pinned proxy would not start                  keep, with a warning
//   remutateAfter is 0                                set
//   the last deploy is unknown                        keep, with a warning
//   the last deploy was more than remutateAfter ago   set
//   otherwise                                         keep: an owner who deploys an old build has rolled back
//
// After these rules, a gateway that would have no routes with its label gets the revision of its Gateway (`withRoutes`).

import { describeHold, type Hold, type Holds, wantedRevision } from '../../rollout/hold/index.ts';
import type { Assigned } from '../../rollout/spec/index.ts';
import { versionOfRevision } from '../../workload/index.ts';
import { ageMs, lastDeploy } from './deploy-age.ts';
import { type Selectors, selectionOf } from './selection.ts';
import type { Served } from './served.ts';
import type { LabelReason, LeaveReason, NewPod, Rules, Verdict } from './verdict.ts';

interface Context {
  readonly rules: Rules;
  /** Undefined while the cluster's webhook configurations are unknown. Then only fairway.yml decides which revisions are retired. */
  readonly served: Served | undefined;
  readonly holds?: Holds | undefined;
  readonly selectors?: Selectors | undefined;
  readonly nowMs: number;
}

/** Decides about one pod. `note` becomes a warning for the client that creates the pod. */
export function decide(pod: NewPod, context: Context): Verdict {
  const verdict = decideByRules(pod, context);
  return (verdict.kind === 'leave' && verdict.because !== 'outside' ? withRoutes(pod, context) : undefined) ?? verdict;
}

/** After a rollback or a restart, a gateway's template can have a revision that its Gateway has left. The label stays if its version is unknown. */
function withRoutes(pod: NewPod, context: Context): Verdict | undefined {
  const [{ label }, { versionOf = versionOfRevision }] = [pod, context.rules];
  if (label === undefined || pod.harmOf?.(label)?.harmsOwnLabel !== true) return undefined;
  if (versionOf(label) === undefined || context.served?.tags.has(label) === true) return undefined;
  const verdict = selectionOf(pod, context.selectors) === undefined ? avoidHarm(pod, context, label) : undefined;
  return verdict?.kind === 'label' && pod.breaksWith?.(verdict.revision) === undefined ? verdict : undefined;
}

function decideByRules(pod: NewPod, context: Context): Verdict {
  const { rules, served, holds } = context;
  const { namespace, label, isOutside } = pod;
  const assignment = rules.assignmentOf(namespace);
  if (isOutside || assignment.kind === 'outside') return leave('outside');
  if (label === undefined && rules.unlabelled(namespace) === 'leave') return leave('unlabelled');
  // An owner can write any name into a hold, so it counts only when the injectors are known.
  const hold = served && wantedRevision(namespace, { rules, holds, served: served.revisions })?.hold;
  if (hold !== undefined) return decideHeld(pod, context, hold);
  if (assignment.kind === 'tie')
    return leave('unresolved', `label not changed: ${assignment.buckets.join(' and ')} tie`);
  const { revision } = assignment;
  const isUsable = isServed(revision, context);
  if (revision === label && isUsable) return leave('current');
  if (label !== undefined && served?.tags.has(label) === true) return leave('tag');
  if (!isUsable) return leave('wanted-unserved', `label not changed: no injector serves revision ${revision}`);
  if (label === undefined) return setLabel(pod, context, revision, { because: 'unlabelled' });
  return decideLabelled({ ...pod, label }, context, assignment);
}

function decideHeld(pod: NewPod, context: Context, hold: Hold): Verdict {
  const { label } = pod;
  if (label === hold.revision) return leave('current');
  const mayStay = label !== undefined && isServed(label, context);
  return (
    (mayStay ? keepForAgent(pod, hold.revision) : undefined) ??
    setLabel(pod, context, hold.revision, { because: 'held', note: describeHold(hold) })
  );
}

function keepForAgent(pod: NewPod, revision: string): Verdict | undefined {
  const reason = pod.breaksWith?.(revision);
  return reason === undefined ? undefined : leave('pinned-image', `label not changed: ${reason}`);
}

type LabelledPod = NewPod & { readonly label: string };

function decideLabelled(pod: LabelledPod, context: Context, { revision, bucket }: Assigned): Verdict {
  const { rules, served, nowMs } = context;
  const { label } = pod;
  if (rules.isRetired(label))
    return setLabel(pod, context, revision, {
      because: 'retired',
      note: `revision ${label} is retired: using ${revision}`,
    });
  if (served !== undefined && !served.revisions.has(label))
    return setLabel(pod, context, revision, {
      because: 'unserved',
      note: `no injector serves revision ${label}: using ${revision}`,
    });
  const kept = keepForAgent(pod, revision);
  if (kept !== undefined) return kept;
  const limitMs = rules.remutateAfterMs(bucket, label);
  if (limitMs === 0) return setLabel(pod, context, revision, { because: 'forced' });
  const deploy = lastDeploy(pod.owners(), nowMs);
  if (deploy.kind === 'unknown') {
    const { kind, name } = deploy.reference;
    return leave('owner-unknown', `label ${label} not changed: the age of ${kind}/${name} is not known yet`);
  }
  return ageMs(deploy, nowMs) > limitMs ? setLabel(pod, context, revision, { because: 'age' }) : leave('young');
}

/** Whether pods with this revision get a sidecar. */
export function isServed(revision: string, { rules, served }: Pick<Context, 'rules' | 'served'>): boolean {
  if (rules.isRetired(revision)) return false;
  return served === undefined || served.revisions.has(revision) || served.tags.has(revision);
}

function leave(because: LeaveReason, note?: string): Verdict {
  return note === undefined ? { kind: 'leave', because } : { kind: 'leave', because, note };
}

function setLabel(pod: NewPod, context: Context, revision: string, why: Why): Verdict {
  // The proxy would not change, but the policies that select the old label would lose the pod.
  const { label, requested = [revision] } = pod;
  if (!requested.includes(revision) && label !== undefined && isServed(label, context)) return leave('namespace-label');
  if (pod.isInjected?.() === true && !pod.isInjected(revision))
    return leave('wanted-unserved', `label not changed: the injector of revision ${revision} does not select this pod`);
  const lacksSidecar = pod.isInjected?.() === false && pod.isInjected(revision);
  const selection = selectionOf(pod, context.selectors, lacksSidecar);
  if (selection !== undefined) {
    const by = selection.by && `${selection.by.kind}/${selection.by.name}`;
    if (selection.kind === 'selects') return leave('selector', `label not changed: ${by} selects its pods by it`);
    // An uncached selector can lose pods only until it arrives. With the old label, all pods would have no sidecar.
    const needsSidecar = label !== undefined && !isServed(label, context);
    const reason = by === undefined ? servicesBehind : `the selector of ${by} is not known, and may contain it`;
    if (selection.kind === 'unread' || !needsSidecar) return leave('owner-unknown', `label not changed: ${reason}`);
  }
  return avoidHarm(pod, context, revision) ?? labelVerdict(pod, context, revision, why);
}

const servicesBehind = 'the copy of Services is behind, and a new Service may select by it';

type Why = { readonly because: LabelReason; readonly note?: string };

function labelVerdict({ label: from }: NewPod, { rules }: Context, revision: string, why: Why): Verdict {
  return { kind: 'label', ...why, revision, from, movesBack: from !== undefined && rules.isNewer(from, revision) };
}

/** A pod must not start without a sidecar. So if it cannot keep its label, it gets another revision. */
function avoidHarm(pod: NewPod, context: Context, revision: string): Verdict | undefined {
  const { rules, served } = context;
  const harm = pod.harmOf?.(revision);
  if (harm === undefined) return undefined;
  const { because, why, harmsOwnLabel = false, instead } = harm;
  const canStay = pod.isInjected?.() === true && (pod.label === undefined || !rules.isRetired(pod.label));
  if (canStay && !harmsOwnLabel) return leave(because, `label not changed: ${why}`);
  const usable = [...(served?.revisions ?? [])].filter(
    (each) => !rules.isRetired(each) && pod.isInjected?.(each) && pod.harmOf?.(each) === undefined,
  );
  const known = usable.find((each) => each === instead);
  const other = known ?? (because === 'rejected' ? nearestOlder(usable, revision, rules) : undefined);
  return other === undefined
    ? undefined
    : labelVerdict(pod, context, other, { because, note: `using ${other}: ${why}` });
}

/** A newer one may be untested. */
function nearestOlder(revisions: readonly string[], than: string, { isNewer }: Rules): string | undefined {
  return revisions.filter((each) => isNewer(than, each)).sort((a, b) => (isNewer(a, b) ? -1 : 1))[0];
}
