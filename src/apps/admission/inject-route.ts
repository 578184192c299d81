// The route of the injectors, `/inject/REVISION`, which Istio's URL parameters may follow. Unlike Krispr it fails
// closed: it rejects a pod that it cannot read or inject, with a message, and answers 404 for a revision that
// is not in `--inject`.
import { injectConfigurationName, injectorConfigMaps } from '../../core/admission/install/index.ts';
import { readReview } from '../../core/admission/review/index.ts';
import {
  type Compat,
  displayName,
  injectReview,
  type ProxyLifecycle,
  proxyEnvOfPath,
  type ReviewContext,
} from '../../core/sidecar/inject/index.ts';
import { detachText } from '../../core/std/detach.ts';
import { type JsonObject, objectAt } from '../../core/std/json.ts';
import { controlPlaneNamespace, templatesKey } from '../../core/workload/index.ts';
import type { Log } from '../../ports/log.ts';
import { answerCache } from './answer-cache.ts';
import type { InjectorConfigs } from './injector-configs.ts';
import type { ReviewResult } from './review-result.ts';
import type { Route } from './routes.ts';
import { runWithin } from './run-within.ts';

interface Options {
  readonly injectors: Pick<InjectorConfigs, 'revisions' | 'of' | 'native' | 'proxyConfigs'>;
  /** Returns the same object until the rules change. */
  readonly lifecycle: () => ProxyLifecycle;
  readonly compat: Compat;
  readonly log: Log;
}

export function injectRoute({ injectors, lifecycle, compat, log }: Options): Route {
  return {
    prefix: '/inject',
    label: '/inject',
    isRecursive: true,
    cache: answerCache(),
    reviewer: (rest) => {
      const [revision = ''] = rest.split('/');
      const config = injectors.of(revision);
      if (config === undefined) return injectors.revisions.includes(revision) ? unconfigured(revision) : undefined;
      const current = {
        config,
        nativeSidecars: injectors.native(),
        lifecycle: lifecycle(),
        proxyConfigs: injectors.proxyConfigs(),
      };
      const proxyEnv = proxyEnvOfPath(`/inject${rest.slice(revision.length)}`);
      return {
        review: (body, length = 0) => review(body, length, { ...current, revision, proxyEnv, compat }, log),
        dependencies: [rest, ...Object.values(current)],
      };
    },
  };
}

/** The cache keeps `afterwards`. So no closure may refer to `result`, whose texts are slices of the rendered template. */
function review(body: unknown, length: number, context: ReviewContext, log: Log): ReviewResult {
  const incoming = readReview(body);
  if (incoming.kind === 'malformed') return incoming;
  if (incoming.kind === 'pass') {
    const rejection = incoming.because === 'object' ? { rejection: 'the pod cannot be read' } : {};
    const answer = { uid: incoming.uid, patch: [], warnings: [], audit: {}, ...rejection };
    return { kind: 'answered', answer, verdict: 'pass', because: incoming.because, dryRun: false };
  }
  const { uid, namespace, dryRun, pod: object } = incoming.request;
  const { revision } = context;
  const result = injectInTime({ object, namespace }, length, context);
  const fields = { pod: displayName(object, namespace), revision, dryRun };
  if (result.kind === 'rejected') return rejectPod(uid, { ...fields, message: detachText(result.message) }, log);
  const { verdict, because, patch } =
    result.kind === 'injected'
      ? { verdict: 'inject', because: 'injected', patch: result.patch }
      : { verdict: 'skip', because: result.because, patch: [] };
  const afterwards = (): void => log.debug({ ...fields, because }, 'pod reviewed by the injector');
  const answer = { uid, patch, warnings: result.warnings, audit: { revision } };
  return { kind: 'answered', answer, verdict, because, dryRun, afterwards };
}

const usualLength = 16_000;
const limitSeconds = 2;

/**
 * The limits on a pod's size cannot cover all that a template does with it. Small pods without their own templates or ProxyConfigs have
 * no time limit, because it would add a sixth to their processor time.
 */
function injectInTime(
  request: { object: JsonObject; namespace: string },
  length: number,
  context: ReviewContext,
): ReturnType<typeof injectReview> {
  const namesTemplates = templatesKey in objectAt(objectAt(request.object, 'metadata'), 'annotations');
  const hasConfigs = context.proxyConfigs?.has(request.namespace) === true;
  if (length <= usualLength && !namesTemplates && !hasConfigs) return injectReview(request, context);
  const message = `injection took more than ${limitSeconds} s: try again, or make the pod or its annotations smaller`;
  return runWithin(limitSeconds * 1000, () => injectReview(request, context)) ?? { kind: 'rejected', message };
}

function rejectPod(uid: string, fields: Readonly<{ message: string; dryRun: boolean }>, log: Log): ReviewResult {
  const afterwards = (): void => log.warn(fields, 'pod rejected');
  const answer = { uid, patch: [], warnings: [], audit: {}, rejection: fields.message };
  return { kind: 'answered', answer, verdict: 'refuse', because: 'error', dryRun: fields.dryRun, afterwards };
}

/** The server stays ready for its other revisions. For a 404, the API server would only report an unknown resource. */
function unconfigured(revision: string): ReturnType<Route['reviewer']> {
  return { review: (body) => rejectUnconfigured(body, revision), dependencies: [revision] };
}

function rejectUnconfigured(body: unknown, revision: string): ReviewResult {
  const incoming = readReview(body);
  if (incoming.kind === 'malformed') return incoming;
  const { uid, dryRun } = incoming.kind === 'pass' ? { uid: incoming.uid, dryRun: false } : incoming.request;
  const { injector, mesh } = injectorConfigMaps(revision);
  const rejection = `the revision ${revision} has no valid injector configuration: restore or correct the ConfigMaps ${injector} and ${mesh} in ${controlPlaneNamespace}, or run \`fairway admission give-back ${revision}\` and delete ${injectConfigurationName(revision)}`;
  const answer = { uid, patch: [], warnings: [], audit: {}, rejection };
  return { kind: 'answered', answer, verdict: 'refuse', because: 'unconfigured', dryRun };
}
