// Checks the lifecycle fields of a new pod, as the API server does. Of volumes it checks only the names, which become folders.
// Other fields (security, ports) are not checked.

import type { Problem } from '../../../std/errors.ts';
import { isObject } from '../../../std/json.ts';
import { defaultGraceSeconds } from '../pod.ts';
import type { Gates } from '../policy.ts';
import { containerNames, ephemeralProblems, initProblems, mainProblems, type PodContext } from './container.ts';
import {
  changedField,
  duplicate,
  type Fields,
  fieldProblems,
  forbidden,
  has,
  int,
  invalid,
  items,
  type Kind,
  list,
  object,
  required,
  text,
  unsupported,
  valueOf,
} from './field.ts';
import { type ApiServer, dropGatedFields } from './gated-fields.ts';
import { dnsLabelProblems, qualifiedNameProblems } from './names.ts';
import { podResourceProblems } from './pod-resources.ts';

const fieldsByKind: Partial<Record<Kind, string>> = {
  objects:
    'containers initContainers ephemeralContainers volumes readinessGates schedulingGates tolerations hostAliases imagePullSecrets topologySpreadConstraints resourceClaims evictionResponders',
  text: 'restartPolicy nodeName serviceAccountName serviceAccount priorityClassName runtimeClassName hostname subdomain dnsPolicy schedulerName preemptionPolicy hostnameOverride',
  bool: 'hostNetwork hostPID hostIPC hostUsers shareProcessNamespace enableServiceLinks automountServiceAccountToken setHostnameAsFQDN',
  int: 'activeDeadlineSeconds terminationGracePeriodSeconds priority',
  object: 'os resources overhead securityContext affinity nodeSelector dnsConfig workloadRef schedulingGroup',
};
const fields = Object.fromEntries(
  Object.entries(fieldsByKind).flatMap(([kind, names]) =>
    names.split(' ').map((name) => [name, kind as Kind] as const),
  ),
);
const podPolicies: readonly string[] = ['Always', 'OnFailure', 'Never'];
const systems: readonly string[] = ['linux', 'windows'];
const largestDeadline = 2 ** 32 - 1;

/** Problems of the spec of a pod or of a workload's template; `path` is its place in the manifest. */
export function specProblems(path: string, written: unknown, server: ApiServer): readonly Problem[] {
  if (!isObject(written)) return [required(path)];
  const { spec, dropped } = dropGatedFields(path, written, server);
  const pod = podContext(spec, server.gates);
  return [
    ...dropped,
    ...fieldProblems(path, spec, fields),
    ...policyProblems(`${path}.restartPolicy`, spec),
    ...deadlineProblems(`${path}.activeDeadlineSeconds`, int(spec, 'activeDeadlineSeconds')),
    ...graceWarnings(`${path}.terminationGracePeriodSeconds`, int(spec, 'terminationGracePeriodSeconds')),
    ...osProblems(`${path}.os`, object(spec, 'os')),
    ...gateProblems(path, spec),
    ...containerProblems(path, spec, pod),
    ...podResourceProblems(path, spec),
    ...items(spec, 'volumes', path).flatMap(([at, each]) => dnsLabelProblems(`${at}.name`, text(each, 'name') ?? '')),
    ...duplicateNames(path, spec),
  ];
}

/** The fields of the pod that the checks of its containers need, with the API server's defaults. */
export function podContext(spec: Fields, gates: Gates): PodContext {
  const grace = int(spec, 'terminationGracePeriodSeconds') ?? defaultGraceSeconds;
  return {
    graceSeconds: grace < 0 ? 1 : grace,
    osName: text(object(spec, 'os') ?? {}, 'name'),
    restartPolicy: text(spec, 'restartPolicy') ?? 'Always',
    gates,
  };
}

function policyProblems(path: string, spec: Fields): readonly Problem[] {
  const policy = valueOf(spec, 'restartPolicy') ?? 'Always';
  return podPolicies.includes(policy as string) ? [] : [unsupported(path, policy, podPolicies)];
}

function deadlineProblems(path: string, deadline: number | undefined): readonly Problem[] {
  if (deadline === undefined || (deadline >= 1 && deadline <= largestDeadline)) return [];
  return [invalid(path, deadline, `must be between 1 and ${largestDeadline}, inclusive`)];
}

function graceWarnings(path: string, grace: number | undefined): readonly Problem[] {
  return grace !== undefined && grace < 0
    ? [changedField(path, `stored as 1, not ${grace}`, 'the API server stores a negative grace period as 1')]
    : [];
}

function osProblems(path: string, os: Fields | undefined): readonly Problem[] {
  if (os === undefined) return [];
  const name = text(os, 'name') ?? '';
  if (name === '') return [required(`${path}.name`)];
  return systems.includes(name) ? [] : [unsupported(`${path}.name`, name, systems)];
}

function gateProblems(path: string, spec: Fields): readonly Problem[] {
  const gates = list(spec, 'schedulingGates').map((gate) => (gate as Fields | null)?.['name']);
  return [
    ...items(spec, 'readinessGates', path).flatMap(([at, gate]) =>
      qualifiedNameProblems(`${at}.conditionType`, text(gate, 'conditionType') ?? ''),
    ),
    ...items(spec, 'schedulingGates', path).flatMap(([at, gate], index) => [
      ...qualifiedNameProblems(`${at}.name`, text(gate, 'name') ?? ''),
      ...(gates.indexOf(valueOf(gate, 'name') as string) < index ? [duplicate(at, valueOf(gate, 'name'))] : []),
    ]),
    ...(gates.length > 0 && has(spec, 'nodeName')
      ? [forbidden(`${path}.nodeName`, 'cannot be set until all schedulingGates have been cleared')]
      : []),
  ];
}

function containerProblems(path: string, spec: Fields, pod: PodContext): readonly Problem[] {
  const others = containerNames(spec, 'containers', 'initContainers');
  return [
    ...(list(spec, 'containers').length === 0 ? [required(`${path}.containers`)] : []),
    ...items(spec, 'initContainers', path).flatMap(([at, container]) => initProblems(at, container, pod)),
    ...items(spec, 'containers', path).flatMap(([at, container]) => mainProblems(at, container, pod)),
    ...items(spec, 'ephemeralContainers', path).flatMap(([at, container]) => ephemeralProblems(at, container, others)),
  ];
}

function duplicateNames(path: string, spec: Fields): readonly Problem[] {
  const seen = new Set<string>();
  return ['containers', 'initContainers', 'ephemeralContainers'].flatMap((field) =>
    containerNames(spec, field).flatMap((name, index) => {
      if (!seen.has(name)) return seen.add(name) && [];
      return [duplicate(`${path}.${field}[${index}].name`, name)];
    }),
  );
}
