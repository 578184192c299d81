// A Service that publishes a pod which is not ready also publishes the new pods of a roll-out, before they can serve. So a policy delays their
// creation, which the ReplicaSet controller retries. The delay needs no process to end it: it expires, and it ends when the published pod is deleted.
import type { Problem } from '../../std/errors.ts';
import { withoutUndefined } from '../../std/json.ts';
import { hasRunningBridge, isDeleted, isPodReady, type Pod } from './pod.ts';
import { isRestartPending, recordOf } from './record.ts';
import { publishedForKey, type Service } from './restart.ts';

/** Label of a Service that publishes a pod: the time in seconds since 1970. Kubernetes copies it to the Service's EndpointSlices. */
export const publishedAtKey = 'fairway.dev/published-at';

const delaySeconds = 60;
/** How often a running move renews the time in the label. */
export const renewalMs = 10_000;

/** The patch that makes a Service publish a pod. It fails if another call has changed the Service meanwhile. */
export function publishingPatch({ metadata: { resourceVersion } }: Service, pod: string, nowMs: number): object {
  const labels = { [publishedAtKey]: String(Math.floor(nowMs / 1000)) };
  return {
    metadata: withoutUndefined({ labels, annotations: { [publishedForKey]: pod }, resourceVersion }),
    spec: { publishNotReadyAddresses: true },
  };
}

export const restoringPatch = {
  metadata: { labels: { [publishedAtKey]: null }, annotations: { [publishedForKey]: null } },
  spec: { publishNotReadyAddresses: false },
} as const;

/** Whether the Service has published the pod for so long that the delay could expire during a restart that begins now. */
export function needsRenewal({ metadata: { labels, annotations } }: Service, pod: string, nowMs: number): boolean {
  return (
    annotations?.[publishedForKey] === pod && nowMs / 1000 - Number(labels?.[publishedAtKey] ?? 0) >= renewalMs / 1000
  );
}

/** The ValidatingAdmissionPolicy that delays new pods of a Deployment while a Service publishes one of its pods, and its binding. */
export function rollOutPolicy(
  name: string,
  labels: Readonly<Record<string, string>>,
): readonly Readonly<Record<string, unknown>>[] {
  const apiVersion = 'admissionregistration.k8s.io/v1';
  const metadata = { name, labels };
  const paramRef = { selector: withLabel(publishedAtKey), parameterNotFoundAction: 'Allow' };
  const binding = { policyName: name, paramRef, validationActions: ['Deny'] };
  return [
    { apiVersion, kind: 'ValidatingAdmissionPolicy', metadata, spec: policySpec },
    { apiVersion, kind: 'ValidatingAdmissionPolicyBinding', metadata, spec: binding },
  ];
}

function withLabel(key: string): object {
  return { matchExpressions: [{ key, operator: 'Exists' }] };
}

/** Endpoints have only the names of pods. Those of a Deployment are NAME-HASH-RANDOM, and the first two parts are cut after 58 characters. */
const variables = {
  prefix: 'object.metadata.generateName.replace(object.metadata.labels["pod-template-hash"] + "-", "")',
  pattern: '"^" + variables.prefix + "[4-9bcdf]+-?[a-z0-9]{5}$"',
  replicas: 'params.endpoints.filter(e, e.?targetRef.?name.orValue("").matches(variables.pattern))',
  // The API server sets the time of creation before it validates the pod. A policy has no other clock.
  age: `int(timestamp(object.metadata.creationTimestamp)) - int(params.metadata.labels["${publishedAtKey}"])`,
};

const reasonsToAllow = [
  'request.?dryRun.orValue(false)',
  'variables.replicas.size() == 0',
  'variables.replicas.exists(e, e.?conditions.?terminating.orValue(false))',
  `variables.age > ${delaySeconds}`,
  `variables.age < -${delaySeconds}`,
];

const policySpec = {
  failurePolicy: 'Ignore',
  paramKind: { apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice' },
  matchConstraints: {
    resourceRules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
    objectSelector: withLabel('pod-template-hash'),
  },
  variables: Object.entries(variables).map(([name, expression]) => ({ name, expression })),
  validations: [
    {
      expression: reasonsToAllow.join(' || '),
      message: 'Fairway restarts the proxy of a pod of this Deployment; new pods can be created again after that',
      reason: 'Forbidden',
    },
  ],
};

/** The name of the pod for which a move has changed a Service. */
export function publishedFor({ metadata }: Service): string | undefined {
  return metadata.annotations?.[publishedForKey];
}

/** @param pod undefined: any pod */
export function isPublishing(service: Service, pod: string | undefined): boolean {
  return pod === undefined ? publishedFor(service) !== undefined : publishedFor(service) === pod;
}

/** Whether a bridge serves a pod that is not ready. It gets requests only while its Services publish it. */
export function needsPublishing(pod: Pod): boolean {
  return !isDeleted(pod) && !isPodReady(pod) && hasRunningBridge(pod);
}

interface RestartState {
  /** Whether this call has come to the restart, and whether it has ordered it. */
  readonly restart: 'ahead' | 'reached' | 'ordered';
  /** Whether the pod's own proxy has the new revision. */
  readonly isNew: boolean;
  /** Whether that proxy has been ready long enough. */
  readonly hasSettled: boolean;
}

/** What a call does with the Services that publish its pod. It can inherit them, and its own restart can be many minutes away. */
export function publicationStep(
  pod: Pod,
  { restart, isNew, hasSettled }: RestartState,
): 'restore' | 'renew' | undefined {
  const isPending = restart === 'ahead' ? isRestartPending(pod) : restart === 'ordered';
  if (hasSettled && isPodReady(pod) && (isNew || (restart === 'ahead' && !isPending))) return 'restore';
  return isPending && !isNew ? 'renew' : undefined;
}

/** Whether another call may still need the publication of the pod. */
export function mayBeMoving(pod: Pod): boolean {
  return !isDeleted(pod) && (hasRunningBridge(pod) || (!isPodReady(pod) && recordOf(pod)?.call !== undefined));
}

/** A move usually restores a Service long before this time. */
const forgottenSeconds = 600;

/** A warning if a move has changed the Service long ago, and not restored it. `path` names the Service. */
export function forgottenService({ metadata }: Service, path: string, nowMs: number): readonly Problem[] {
  if (!(nowMs / 1000 - Number(metadata.labels?.[publishedAtKey]) > forgottenSeconds)) return [];
  const message =
    'a move has set publishNotReadyAddresses and not restored it, so new pods get requests before they are ready';
  const hint = 'run `fairway move` in this namespace; it restores the Service when the moved pod is ready or gone';
  return [{ code: 'service-published', severity: 'warning', path, message, hint }];
}
