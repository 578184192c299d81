// Finds out whether a new label would harm a pod: it would be rejected, its proxy would fail, or it would lose its routes.
import type { Holds } from '../../rollout/hold/index.ts';
import { type Subject, textOf } from '../../rollout/mutate/index.ts';
import {
  defaultRevision,
  gatewaysWithoutRoutes,
  type Labels,
  type ManualGateway,
  namesGatewayTemplate,
  rejectionsOf,
  requestedByNamespace,
  revisionKey,
  startsRejecting,
  versionOfRevision,
} from '../../workload/index.ts';
import type { OwnerFacts } from './deploy-age.ts';
import type { FailingProxies } from './failing-proxies.ts';
import type { OwnerReference } from './owner.ts';
import type { LastRevisions } from './proven-kinds.ts';
import type { Origin, Rejections } from './rejections.ts';
import type { Harm, Rules } from './verdict.ts';

export interface HarmContext {
  readonly rules: Rules;
  readonly holds?: Holds;
  readonly namespaceLabels: (namespace: string) => Labels | undefined;
  readonly rejections?: Pick<Rejections, 'has' | 'hasRejectedFallback'> | undefined;
  readonly failingProxies?: Pick<FailingProxies, 'has'> | undefined;
  readonly lastRevisions?: ((controller: Controller) => LastRevisions | undefined) | undefined;
  readonly failedMovesIn?: ((namespace: string) => readonly FailedMove[]) | undefined;
  readonly gatewaysIn?: ((namespace: string) => readonly ManualGateway[]) | undefined;
  /** The revision for which a label stands. */
  readonly revisionBehind?: ((label: string) => string) | undefined;
}

/** A workload that the mover has stopped, because one of its pods has failed with the revision `to`. */
export interface FailedMove {
  readonly kind: string;
  readonly name: string;
  readonly from?: string | undefined;
  readonly to: string;
}

type Controller = OwnerReference & Origin;

interface OwnedPod<C = Controller> {
  readonly pod: Subject;
  readonly controller: C;
  readonly owners: () => OwnerFacts;
}

export function harmTest(owned: OwnedPod<Controller | undefined>, context: HarmContext, nowMs: number) {
  const { pod, controller } = owned;
  return (revision: string): Harm | undefined => {
    if (controller !== undefined && context.rejections?.has(controller, revision, nowMs) === true) {
      const events = `the Events of ${controller.kind}/${controller.name}`;
      const why = `a pod with revision ${revision} was rejected; ${events} show why`;
      return { because: 'rejected', why, instead: context.lastRevisions?.(controller)?.running };
    }
    const writesEvents = ['', 'apps', 'batch'].includes(controller?.group ?? 'none');
    return (
      (writesEvents ? undefined : annotationHarm(pod, revision, context)) ??
      gatewayHarm(pod, revision, context) ??
      (controller && proxyHarm({ ...owned, controller }, revision, context, nowMs))
    );
  };
}

/**
 * If the new proxy fails to start, or a move to it has failed, the pod gets the revision of the running pods. The template's revision may be much
 * older, and its image may be gone. This does not apply in a rollback, because the failure may be brief.
 */
function proxyHarm(owned: OwnedPod, to: string, context: HarmContext, nowMs: number): Harm | undefined {
  const { pod, controller } = owned;
  const { rules, failingProxies, namespaceLabels, revisionBehind = (name) => name } = context;
  const fails = (revision: string): boolean => failingProxies?.has(controller, revision, nowMs) === true;
  const revision = revisionBehind(to);
  const failedMove = findFailedMove(owned, revision, context);
  if (failedMove === undefined && !fails(revision)) return undefined;
  const works = (each: string): boolean =>
    rules.isOlder?.(each, revision) === true && !fails(each) && gatewayHarm(pod, each, context) === undefined;
  const { running, started } = context.lastRevisions?.(controller) ?? {};
  const beforeMove = running === revision && fails(revision) ? started : undefined;
  const last = [running, failedMove?.from, beforeMove].find((each) => each !== undefined && works(each));
  // The injector of the last revision may be down.
  if (last === undefined || context.rejections?.hasRejectedFallback(controller, nowMs) === true) return undefined;
  const label = textOf(pod.at('template', ['metadata', 'labels', revisionKey]));
  // Krispr has not chosen the revision of these pods.
  if (label === to || requestedByNamespace(namespaceLabels(controller.namespace) ?? {}) !== undefined) return undefined;
  const why = fails(revision)
    ? `the proxy of ${to} fails to start in another pod`
    : `the move of another pod to ${to} has failed; \`fairway status\` shows why`;
  return { because: 'proxy-failing', why, harmsOwnLabel: label !== last, instead: last };
}

/** A failed move does not count during a hold on its revision. The team has chosen that revision, and may not be allowed to resume the Mesh. */
function findFailedMove({ controller, owners }: OwnedPod, to: string, context: HarmContext): FailedMove | undefined {
  const { namespace } = controller;
  const failed = context.failedMovesIn?.(namespace).filter((each) => each.to === to) ?? [];
  const held = context.holds?.get(namespace)?.revision;
  if (failed.length === 0 || (held !== undefined && (context.revisionBehind?.(held) ?? held) === to)) return undefined;
  const { chain, end } = owners();
  const all = [...chain, ...(end.kind === 'top' ? [] : [end.reference])];
  return failed.find(({ kind, name }) => all.some((each) => each.kind === kind && each.name === name));
}

/** A guess, because a mesh that does not merge metrics accepts every port. So it is only for pods whose rejection no Event may show. */
function annotationHarm(pod: Subject, to: string, { rules }: HarmContext): Harm | undefined {
  const { versionOf = versionOfRevision } = rules;
  const at = (path: readonly string[]) => pod.at('template', path);
  const from = versionOf(textOf(at(['metadata', 'labels', revisionKey])) ?? '');
  return startsRejecting(rejectionsOf(at), { from, to: versionOf(to) })
    ? { because: 'rejected', why: `${to} rejects an annotation of the pod; \`fairway doctor\` names it` }
    : undefined;
}

/** Krispr does not know which gateway of the namespace is behind the addresses of a Gateway, so it counts for all of them. */
function gatewayHarm(pod: Subject, to: string, context: HarmContext): Harm | undefined {
  const { rules, namespaceLabels, gatewaysIn, revisionBehind = (label) => label } = context;
  const [at, namespace] = [(path: readonly string[]) => pod.at('template', path), pod.namespace ?? ''];
  if (gatewaysIn === undefined || !namesGatewayTemplate(at)) return undefined;
  const facts = { labels: namespaceLabels(namespace), revisionBehind, versionOf: rules.versionOf ?? versionOfRevision };
  const gateways = gatewaysIn(namespace);
  const ignoredBy = (label: string) => gatewaysWithoutRoutes(gateways, label, facts);
  const before = new Set(ignoredBy(textOf(at(['metadata', 'labels', revisionKey])) || defaultRevision));
  const ignored = ignoredBy(to);
  const lost = ignored.find((each) => !before.has(each)) ?? ignored[0];
  if (lost === undefined) return undefined;
  const why =
    facts.versionOf(revisionBehind(to)) === undefined
      ? `the istiod of ${to} may ignore Gateway/${lost.name}; set its proxyImage in fairway.yml to show its version`
      : `the istiod of ${to} ignores Gateway/${lost.name}; \`fairway doctor\` shows the way out`;
  const own = revisionBehind(lost.label ?? defaultRevision);
  const instead = ignoredBy(own).length === 0 ? own : undefined;
  // The label of a template is older than its pods if Krispr has moved them.
  const harmsOwnLabel = before.has(lost);
  return { because: 'gateway-revision', why, harmsOwnLabel, instead };
}
