// The route of Krispr, `/krispr`. Metrics, log lines and Events follow after the answer.
import { type Outcome, type ReviewContext, reviewKrispr } from '../../core/admission/review/index.ts';
import type { Log } from '../../ports/log.ts';
import type { Caches } from './caches.ts';
import type { ClusterVersion } from './cluster-version.ts';
import type { Events } from './events.ts';
import type { FollowedRules } from './follow-rules.ts';
import type { Metrics } from './metrics.ts';
import type { ReviewResult } from './review-result.ts';
import type { Route } from './routes.ts';
import { runWithin } from './run-within.ts';

interface Options {
  readonly rules: Pick<FollowedRules, 'current'>;
  readonly caches: Caches;
  readonly version: Pick<ClusterVersion, 'minor'>;
  readonly events: Pick<Events, 'warn'>;
  readonly metrics: Pick<Metrics, 'guarded' | 'labels'>;
  readonly nowMs: () => number;
  readonly log: Log;
}

/** Shorter reviews have no time limit, because it would double their processor time. */
const usualLength = 64_000;
/** A quarter of the webhook's timeout, so that waiting reviews are still in time. */
const limitMs = 500;
const tooSlow: Outcome = {
  kind: 'malformed',
  message: `the review took more than ${limitMs} ms: make the pod smaller`,
};

export function krisprRoute(options: Options): Route {
  const review = (body: unknown, length = 0): ReviewResult => {
    const work = () => reviewKrispr(body, contextOf(options), options.nowMs());
    const outcome = length <= usualLength ? work() : (runWithin(limitMs, work) ?? tooSlow);
    if (outcome.kind === 'malformed') return outcome;
    if (outcome.kind === 'pass')
      return { kind: 'answered', answer: outcome.answer, verdict: 'pass', because: outcome.because, dryRun: false };
    const { answer, verdict, summary } = outcome;
    rememberChanges(outcome, options);
    return {
      kind: 'answered',
      answer,
      verdict: verdict.kind,
      because: verdict.because,
      dryRun: summary.dryRun,
      afterwards: () => report(outcome, options),
    };
  };
  return { prefix: '/krispr', label: '/krispr', reviewer: (rest) => (rest === '' ? { review } : undefined) };
}

type Decided = Extract<Outcome, { kind: 'decided' }>;

function rememberChanges(
  { verdict, summary, origin, keepsKindWith }: Decided,
  { caches: { rejections }, nowMs }: Options,
): void {
  if (origin === undefined || summary.dryRun) return;
  if (verdict.kind === 'label' && verdict.because !== 'rejected')
    rejections?.labelled(origin, verdict.revision, nowMs());
  if (verdict.because === 'proxy-failing') rejections?.fellBack(origin, nowMs());
  if (summary.guarded) rejections?.guarded(origin, nowMs());
  if (keepsKindWith !== undefined) rejections?.keptKind(origin, keepsKindWith, nowMs());
}

/** The current input of a review besides its body. */
function contextOf({ rules, caches, version }: Options): ReviewContext {
  const { rules: current, fleet } = rules.current();
  const { shutdownGuard: settings } = fleet;
  return {
    rules: current,
    kubernetesMinor: version.minor() ?? fleet.kubernetesMinor,
    served: caches.served(),
    holds: caches.holds,
    selectors: caches.selectors,
    ownersOf: caches.ownersOf,
    namespaceLabels: caches.namespaceLabels,
    injects: caches.injects,
    rejections: caches.rejections,
    failingProxies: caches.failingProxies,
    failedMovesIn: caches.failedMovesIn,
    lastRevisions: (controller) => caches.provenKinds?.revisionsOf(controller),
    provenKinds: caches.provenKinds,
    gatewaysIn: caches.gatewaysIn,
    revisionBehind: caches.revisionBehind,
    guard: settings,
  };
}

function report(outcome: Decided, { metrics, log, events }: Options): void {
  const { verdict, summary, answer } = outcome;
  const note = answer.warnings.map((text) => text.replace(/^krispr: /, '')).join('; ') || undefined;
  if (summary.guarded && !summary.dryRun) metrics.guarded.inc();
  const fields = {
    ...summary,
    verdict: verdict.kind,
    because: verdict.because,
    ...(note === undefined ? {} : { note }),
  };
  if (verdict.kind === 'label') {
    const { from, revision, movesBack, because } = verdict;
    if (!summary.dryRun) metrics.labels.inc({ revision, because });
    log.info({ ...fields, from, revision, movesBack }, 'pod labelled');
  } else if (note === undefined) log.debug(fields, 'pod unchanged');
  else log.warn(fields, 'pod unchanged');
  if (note === undefined || summary.dryRun) return;
  const [namespace = ''] = summary.pod.split('/');
  const [kind = '', name = ''] = summary.workload.split('/');
  events.warn({ namespace, kind, name, reason: `Krispr${pascalCase(verdict.because)}`, message: note });
}

function pascalCase(words: string): string {
  return words.replace(/(?:^|-)([a-z])/g, (_, letter: string) => letter.toUpperCase());
}
