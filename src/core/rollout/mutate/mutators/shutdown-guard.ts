// The shutdown guard. An application that exits at SIGTERM loses the requests that still arrive until all clients have removed its endpoint.
// Therefore containers without a preStop hook get a `sleep`, and the grace period grows by the same time. Pods without a proxy are
// not changed.
import type { Problem } from '../../../std/errors.ts';
import { asObject, objectAt } from '../../../std/json.ts';
import {
  guardAnnotation,
  guardSeconds,
  nativeSidecarKey,
  pinnedImage,
  revisionKey,
  sleepActionMinor,
} from '../../../workload/index.ts';
import type { Fleet } from '../../fleet/index.ts';
import { type NamespaceLabels, outsideMesh } from '../mesh.ts';
import { type Mutator, type PatchOperation, type Remark, setMember, skips, type Verdict } from '../mutator.ts';
import { type Subject, textOf } from '../subject.ts';
import { carriesProxy, containersOf, hasPreStop, isProxy, isUnguarded } from './guarded-containers.ts';
import { guardedDrain, type Proxies } from './guarded-drain.ts';
import { raiseDrainDeadline } from './raise-drain-deadline.ts';
import type { RevisionOf } from './revision-label.ts';
import { skipsPatch } from './skips-patch.ts';
import { longestSeconds, shortestSeconds, sleepSeconds } from './sleep-seconds.ts';
import { delayHelpers, delaysOf, earlyServerRemarks, skipsStopOrder } from './stop-order.ts';

export interface ShutdownGuardOptions {
  /** Seconds of the sleep. `auto` is the time until the readiness probe fails, at least 5 and at most 15. */
  readonly seconds: number | 'auto';
  /** The buckets whose workloads are guarded. Default: all. */
  readonly buckets?: readonly string[];
  readonly revisionOf: RevisionOf;
  readonly labelsOf?: NamespaceLabels;
  /** Whether an injector adds a proxy to the pod. Default: whether the pod has a revision. */
  readonly getsProxy?: (subject: Subject) => boolean;
  /** `sleep` needs at least 30. Absent: new enough. */
  readonly kubernetesMinor?: number;
  /** For the warning of a proxy that ends during the sleep. Absent: no warning. */
  readonly proxies?: Proxies;
}

const defaultGraceSeconds = 30;
const gracePath = ['spec', 'terminationGracePeriodSeconds'];
const jobs: ReadonlySet<string> = new Set(['Job', 'CronJob']);

export function shutdownGuard(options: ShutdownGuardOptions): Mutator {
  return {
    name: 'shutdown-guard',
    target: 'template',
    scope: [
      '/spec/containers',
      '/spec/initContainers',
      '/spec/terminationGracePeriodSeconds',
      '/metadata/annotations/fairway.dev~1shutdown-guard',
    ],
    applies: (subject) => verdictOf(subject, options),
    mutate: (subject) => operationsFor(subject, options.seconds),
  };
}

function verdictOf(subject: Subject, options: ShutdownGuardOptions): Verdict {
  const { labelsOf = () => undefined, kubernetesMinor = sleepActionMinor } = options;
  const skipped = outsideMesh(subject, labelsOf) ?? skipsKind(subject);
  if (skipped !== undefined) return skipped;
  const assignment = options.revisionOf(subject.namespace);
  const getsProxy =
    options.getsProxy?.(subject) ??
    (assignment.kind === 'assigned' || subject.at('template', ['metadata', 'labels', revisionKey]) !== undefined);
  if (!getsProxy && !carriesProxy(subject)) return skips('guard-no-proxy', 'the pod has no proxy');
  if (assignment.kind === 'outside') return skips('guard-bucket', 'its namespace is not in the mesh');
  const bucket = assignment.kind === 'assigned' ? assignment.bucket : undefined;
  if (options.buckets !== undefined && (bucket === undefined || !options.buckets.includes(bucket))) {
    return skips('guard-bucket', `bucket ${bucket ?? 'unknown'} is not guarded`);
  }
  const impossible = skipsGrace(subject) ?? skipsKubernetes(kubernetesMinor);
  if (impossible !== undefined) return impossible;
  const ofDrain = assignment.kind === 'assigned' ? drainRemarks(subject, assignment.revision, options) : [];
  const containers = containersOf(subject, 'containers').map(asObject);
  const sleeps = { seconds: sleepSeconds(containers, options.seconds), added: addedSeconds(subject) };
  const remarks = [...ofDrain, ...earlyServerRemarks(containers, sleeps)];
  return skipsPatch(subject) ?? skipsStopOrder(containers, sleeps) ?? { kind: 'applies', remarks };
}

function skipsGrace(subject: Subject): Verdict | undefined {
  const grace = subject.at('template', gracePath) ?? defaultGraceSeconds;
  if (typeof grace === 'number')
    return grace > shortestSeconds
      ? undefined
      : skips('guard-grace', `a grace period of ${grace} s is meant to be short`);
  const message = 'terminationGracePeriodSeconds is not a number, so the shutdown guard cannot raise it';
  const hint = 'run `mutate` after placeholders are replaced, or give each container a preStop hook';
  const remark = { severity: 'warning', code: 'guard-placeholder', message, hint } as const;
  return containersOf(subject, 'containers').some(isUnguarded) ? { kind: 'skips', remark } : undefined;
}

function skipsKubernetes(minor: number): Verdict | undefined {
  if (minor >= sleepActionMinor) return undefined;
  const message = `Kubernetes 1.${minor} has no sleep action (1.${sleepActionMinor} has): requests may be lost at the end of a pod`;
  return { kind: 'skips', remark: { severity: 'warning', code: 'guard-kubernetes', message } };
}

function skipsKind(subject: Subject): Verdict | undefined {
  if (endsByItself(subject)) return skips('guard-job', `a ${subject.kind} serves no requests`);
  // Its API rejects `lifecycle` and the grace period (knative/serving, pkg/apis/serving/fieldmask.go).
  const isKnative = subject.apiVersion.startsWith('serving.knative.dev/');
  return isKnative ? skips('guard-knative', 'Knative drains its own pods') : undefined;
}

function drainRemarks(subject: Subject, revision: string, options: ShutdownGuardOptions): readonly Remark[] {
  if (options.proxies === undefined) return [];
  const containers = containersOf(subject, 'containers');
  const ownHook = containers.filter(isProxy).find(hasPreStop);
  const seconds = containers.some(isUnguarded) ? sleepSeconds(containers, options.seconds) : addedSeconds(subject);
  const delays = delaysOf(containers.map(asObject), { seconds, added: addedSeconds(subject) });
  const pod = {
    seconds: Math.max(seconds, ...delays.map((each) => each.seconds)),
    graceSeconds: graceOf(subject) - addedSeconds(subject) + seconds,
    native: annotationOf(subject, nativeSidecarKey),
    proxyConfig: annotationOf(subject, 'proxy.istio.io/config'),
    image: pinnedImage((path) => subject.at('template', path)),
    preStop: ownHook && objectAt(asObject(ownHook['lifecycle']), 'preStop'),
  };
  return guardedDrain(pod, revision, options.proxies, options.kubernetesMinor);
}

/** The warnings for pods without settings of their own. Krispr guards pods that `mutate` never sees, and only controllers get its warnings. */
export function guardProblems(fleet: Fleet & Proxies, revisions: readonly string[]): readonly Problem[] {
  const pod = longestGuard(fleet);
  if (pod === undefined) return [];
  return revisions.flatMap((revision) =>
    guardedDrain(pod, revision, fleet, fleet.kubernetesMinor).map((problem) => ({
      ...problem,
      message: `with the shutdown guard and ${revision}, ${problem.message}`,
      hint: `make terminationDrainDuration and drainDuration of the mesh longer than the guard, and repeat them in \`lifecycle\` of fairway.yml. If the revision has Fairway's agent, set its proxyImage there`,
    })),
  );
}

/** The longest sleep, and the default grace period with it. Undefined if the guard is off. */
export function longestGuard({ shutdownGuard: guard, kubernetesMinor = sleepActionMinor }: Fleet) {
  if (guard === undefined || kubernetesMinor < sleepActionMinor) return undefined;
  return defaultGuard(guard.seconds === 'auto' ? longestSeconds : guard.seconds);
}

export function defaultGuard(seconds: number) {
  return { seconds, graceSeconds: defaultGraceSeconds + seconds };
}

function annotationOf(subject: Subject, key: string): string {
  return textOf(subject.at('template', ['metadata', 'annotations', key])) ?? '';
}

/** What an earlier run has added to the grace period. 0 if the grace period is not longer than that, because the owner has then changed it. */
function addedSeconds(subject: Subject): number {
  const seconds = guardSeconds(annotationOf(subject, guardAnnotation));
  return seconds < graceOf(subject) ? seconds : 0;
}

/** Whether the pods belong to a Job: only those may have another restartPolicy than Always (batch/v1, validation of restartPolicy). */
function endsByItself(subject: Subject): boolean {
  const restarts = subject.at('template', ['spec', 'restartPolicy']);
  return jobs.has(subject.kind) || restarts === 'Never' || restarts === 'OnFailure';
}

function graceOf(subject: Subject): number {
  const grace = subject.at('template', gracePath);
  return typeof grace === 'number' ? grace : defaultGraceSeconds;
}

function operationsFor(subject: Subject, setting: number | 'auto'): readonly PatchOperation[] {
  const containers = containersOf(subject, 'containers');
  const unguarded = [...containers.entries()].filter(([, container]) => isUnguarded(container));
  if (unguarded.length === 0) return [];
  const seconds = sleepSeconds(containers, setting);
  const raised = addedSeconds(subject);
  const hooks = unguarded.flatMap(([i]) => {
    return setMember(subject, 'template', ['spec', 'containers', String(i), 'lifecycle', 'preStop'], {
      sleep: { seconds },
    });
  });
  const grace = graceOf(subject) + Math.max(0, seconds - raised);
  return [
    ...hooks,
    ...delayHelpers(subject, { seconds, added: raised }),
    ...raiseDrainDeadline(subject, grace - graceOf(subject)),
    ...setMember(subject, 'template', gracePath, grace),
    ...setMember(subject, 'template', ['metadata', 'annotations', guardAnnotation], String(Math.max(seconds, raised))),
  ];
}
