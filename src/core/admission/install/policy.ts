// Krispr as a MutatingAdmissionPolicy (Kubernetes 1.36 and newer), without a webhook call. The policy looks up a
// namespace's revision in tables that the admission server writes. API servers run policies before all webhooks, so
// that injectors read the new label. Ages and warnings are not supported, because expressions cannot read other
// objects. This file creates the policy, its binding, and the definition of the tables.
import { localConfigKey } from '../../rollout/mutate/index.ts';
import {
  dataplaneModeKey,
  defaultRevision,
  injectedKeys,
  injectionKey,
  injectKey,
  operatingSystemKeys,
  revisionKey,
  templateHashKeys,
  unserved,
} from '../../workload/index.ts';
import { requestingSuffix, tableLabel, tableLabelValue } from '../policy-table/index.ts';
import { jobUidKeys } from '../review/index.ts';
import { type InstallOptions, type KubeObject, ownLabels } from './options.ts';
import { createPods, krisprConfigurationName, krisprSelectors } from './webhooks.ts';

export const tableResource = { group: 'fairway.dev', version: 'v1alpha1', plural: 'revisiontables' } as const;
const tableKind = { apiVersion: `${tableResource.group}/${tableResource.version}`, kind: 'RevisionTable' } as const;
/** Name of the policy and of its binding; also that of Krispr's webhook configuration in webhook mode. */
export const policyName = krisprConfigurationName;
/** The first minor version of Kubernetes with MutatingAdmissionPolicies in v1. */
export const minPolicyMinor = 36;
const admissionVersion = 'admissionregistration.k8s.io/v1';
const labels = { ...ownLabels, 'app.kubernetes.io/component': 'krispr' };

/** One table as an object of the API server. */
export function tableObject(name: string, spec: object, resourceVersion?: string): KubeObject {
  const version = resourceVersion === undefined ? {} : { resourceVersion };
  return { ...tableKind, metadata: { name, labels: { ...labels, [tableLabel]: tableLabelValue }, ...version }, spec };
}

export function tableDefinition(): KubeObject {
  const { group, version, plural } = tableResource;
  const { kind } = tableKind;
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}`, labels },
    spec: {
      group,
      scope: 'Cluster',
      names: { kind, listKind: `${kind}List`, plural, singular: 'revisiontable' },
      versions: [{ name: version, served: true, storage: true, schema: { openAPIV3Schema: tableSchema } }],
    },
  };
}

/**
 * Atomic, because the API server would otherwise record the owner of each entry in managedFields, which doubles the
 * size of the object.
 */
const texts = (description: string): KubeObject => ({
  type: 'object',
  description,
  additionalProperties: { type: 'string' },
  'x-kubernetes-map-type': 'atomic',
});

const tableSchema: KubeObject = {
  type: 'object',
  description: 'Written by fairway admission serve --mode policy, which overwrites manual changes.',
  required: ['spec'],
  properties: {
    spec: {
      type: 'object',
      required: ['revisions', 'unlabelled', 'held', 'tags', 'selecting', 'services', 'kinds'],
      properties: {
        revisions: texts('Current revision, by namespace.'),
        unlabelled: texts('Namespaces in which pods without the label get it too.'),
        held: texts('Namespaces whose revision is that of a hold. It also replaces revision tags.'),
        tags: texts('The revision of each revision tag. Pods keep a tag as their label.'),
        selecting: texts('Owners that select their pods by the revision label, as namespace/Kind/name.'),
        services: texts('Selectors of Services that contain the revision label, by namespace/revision.'),
        kinds: texts('Custom kinds whose selectors are known, as group/Kind.'),
      },
    },
  },
};

export function admissionPolicy(options: InstallOptions): KubeObject {
  return {
    apiVersion: admissionVersion,
    kind: 'MutatingAdmissionPolicy',
    metadata: { name: policyName, labels },
    spec: {
      paramKind: tableKind,
      matchConstraints: {
        resourceRules: createPods.rules,
        matchPolicy: createPods.matchPolicy,
        ...krisprSelectors(options).selectors,
      },
      matchConditions: [...krisprSelectors(options).conditions, ...conditions],
      mutations: [{ patchType: 'JSONPatch', jsonPatch: { expression: patch } }],
      // Without the policy, the label from CI stays, which is valid.
      failurePolicy: 'Ignore',
      reinvocationPolicy: 'Never',
    },
  };
}

/** The annotation of the binding in which commands find the namespace of the controller. */
export const serverNamespaceKey = 'fairway.dev/server-namespace';

export function policyBinding({ namespace }: InstallOptions): KubeObject {
  return {
    apiVersion: admissionVersion,
    kind: 'MutatingAdmissionPolicyBinding',
    metadata: { name: policyName, labels, annotations: { [serverNamespaceKey]: namespace } },
    spec: {
      policyName,
      paramRef: { selector: { matchLabels: { [tableLabel]: tableLabelValue } }, parameterNotFoundAction: 'Allow' },
    },
  };
}

// The expressions are composed here, because match conditions cannot use a policy's variables (apiserver,
// plugin/policy/mutating).
const labelOf = (key: string): string => `object.metadata.?labels[?"${key}"]`;
const label = `${labelOf(revisionKey)}.orValue("")`;
const desired = 'params.spec.revisions[?request.namespace].orValue("")';
const annotation = (key: string): string => `object.metadata.?annotations[?"${key}"].orValue("")`;

const systemKeys = JSON.stringify(operatingSystemKeys);
const nodeTerms =
  'object.spec.?affinity.?nodeAffinity.?requiredDuringSchedulingIgnoredDuringExecution.?nodeSelectorTerms.orValue([])';
const requiresWindows = `t.?matchExpressions.orValue([]).exists(e, e.key in ${systemKeys} && e.operator == "In" && e.values == ["windows"])`;
const isWindows = [
  'object.spec.?os.?name.orValue("") == "windows"',
  `${systemKeys}.exists(k, object.spec.?nodeSelector[?k].orValue("") == "windows")`,
  `(${nodeTerms}.size() > 0 && ${nodeTerms}.all(t, ${requiresWindows}))`,
].join(' || ');

const isSelecting = (name: string): string =>
  `(request.namespace + "/" + o.kind + "/" + ${name}) in params.spec.selecting`;
/** A ReplicaSet's name without the hash of its template, which Deployments and Argo Rollouts append. */
const workloadName = 'o.name.substring(0, o.name.size() - h.size() - 1)';
const valuesOf = (keys: readonly string[]): string =>
  `[${keys.map((key) => `"${key}"`).join(', ')}].map(k, object.metadata.?labels[?k].orValue(""))`;
const hashes = `${valuesOf(templateHashKeys)}.filter(h, h != "")`;
const controllers = 'object.metadata.?ownerReferences.orValue([]).filter(o, o.?controller.orValue(false))';
const isSelectorKnown = [
  'o.apiVersion in ["v1", "apps/v1"]',
  `(o.apiVersion == "batch/v1" && o.uid in ${valuesOf(jobUidKeys)})`,
  '(o.apiVersion.split("/")[0] + "/" + o.kind) in params.spec.kinds',
].join(' || ');
const serviceSelectors = `params.spec.services[?(request.namespace + "/" + ${label})].orValue("").split(";")`;
const [pairKey, pairValue] = ['p.split("=")[0]', 'p.split("=")[1]'];
const podValue = `object.metadata.?labels[?${pairKey}]`;
const hasNoOtherValue = `s.split(",").all(p, ${podValue}.orValue(${pairValue}) == ${pairValue})`;
const namesOwnLabel = `s.split(",").exists(p, ${pairKey} != "${revisionKey}" && ${podValue}.hasValue())`;
const needsNoOwnLabel = `s.split(",").all(p, ${pairKey} in ${JSON.stringify([revisionKey, ...injectedKeys])})`;

const isRequesting = `(${labelOf(injectKey)}.orValue("") == "true" && (request.namespace + "${requestingSuffix}") in params.spec.unlabelled)`;

/** The checks of Krispr (`../review/decide.ts`) in their order, without those of the age. */
const conditions: readonly KubeObject[] = [
  { name: 'known-namespace', expression: `${desired} != ""` },
  { name: 'another-label', expression: `${label} != ${desired}` },
  { name: 'not-opted-out', expression: `${labelOf(injectKey)}.hasValue() || ${annotation(injectKey)} != "false"` },
  { name: 'not-ambient', expression: `${labelOf(dataplaneModeKey)}.orValue("") != "ambient"` },
  { name: 'not-windows', expression: `!(${isWindows})` },
  { name: 'not-local', expression: `${annotation(localConfigKey)} != "true"` },
  {
    name: 'labelled-or-opted-in',
    expression: `${label} != "" || request.namespace in params.spec.unlabelled || ${isRequesting}`,
  },
  { name: 'no-tag', expression: `!(${label} in params.spec.tags) || request.namespace in params.spec.held` },
  {
    name: 'not-selected-by-label',
    expression: `!${controllers}.exists(o, ${isSelecting('o.name')} || ${hashes}.exists(h, o.name.endsWith("-" + h) && ${isSelecting(workloadName)}))`,
  },
  { name: 'selector-known', expression: `${label} == "" || ${controllers}.all(o, ${isSelectorKnown})` },
  {
    name: 'not-selected-by-service',
    expression: `!${serviceSelectors}.exists(s, s != "" && ${hasNoOtherValue} && (${namesOwnLabel} || ${needsNoOwnLabel}))`,
  },
];

const namespaceLabel = (key: string): string => `namespaceObject.metadata.?labels[?"${key}"]`;
/** As `requestedByNamespace`. It is part of the patch, because match conditions cannot read the namespace. */
const requested = `(${namespaceLabel(injectionKey)}.hasValue() ? "${defaultRevision}" : ${namespaceLabel(revisionKey)}.orValue(${desired}))`;

/** The verdict `namespace-label`. The table lacks the served revisions, so any label stays, except the test label of `doctor`. */
const isKept = `!(${label} in ["", "${unserved}"]) && ![${requested}].exists(r, ${desired} in [r, params.spec.tags[?r].orValue(r)])`;

/** A JSON patch, because an apply configuration rejects pods whose lists contain a key twice, which the API allows. */
const patch = `${isKept} ? [] : has(object.metadata.labels)
  ? [JSONPatch{op: "add", path: "/metadata/labels/" + jsonpatch.escapeKey("${revisionKey}"), value: ${desired}}]
  : [JSONPatch{op: "add", path: "/metadata/labels", value: {"${revisionKey}": ${desired}}}]`;
