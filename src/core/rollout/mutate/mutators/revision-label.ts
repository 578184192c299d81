// Sets the label `istio.io/rev` on the pod templates of workloads that are in the mesh.
import { isNamespaceName } from '../../../std/object-name.ts';
import {
  brokenAgentReason,
  controlPlaneNamespace,
  decidingPodFacts,
  defaultRevision,
  injectionKey,
  injectKey,
  injectValueProblem,
  keysOf,
  overridingLabel,
  pinnedImage,
  rejectionProblems,
  rejectionsOf,
  revisionKey,
  type Selector,
  unusualInjectValue,
  versionOfRevision,
  workloadSelector,
} from '../../../workload/index.ts';
import { isUnassigned, pinnedProblems, unassigned } from '../../reach/index.ts';
import type { Assignment } from '../../spec/index.ts';
import { type NamespaceLabels, outsideMesh } from '../mesh.ts';
import { type Mutator, type Remark, setMember, type Verdict } from '../mutator.ts';
import { membersOf, type Subject, textOf } from '../subject.ts';
import { withAmbientWarning } from './ambient.ts';
import { sidecarKindRemarks } from './sidecar-kind.ts';

/** The revision of a workload's namespace, or why it has none. */
export type NamespaceRevision =
  | Assignment
  /** One revision for all namespaces, without rollouts.yml. */
  | { readonly kind: 'assigned'; readonly revision: string; readonly bucket?: undefined }
  /** The manifest has no namespace. */
  | { readonly kind: 'no-namespace' };

export type RevisionOf = (namespace: string | undefined) => NamespaceRevision;

export interface RevisionLabelOptions {
  readonly revisionOf: RevisionOf;
  readonly labelsOf?: NamespaceLabels;
  /** Change the label of Jobs too. A cluster rejects such a change of an existing Job. */
  readonly overwriteJobs?: boolean;
  /** `admission.unlabelled` of fairway.yml: with `label`, pods without a label belong to the mesh. */
  readonly unlabelled?: (namespace: string) => 'label' | 'leave';
  /** Whether fairway.yml marks a revision as retired. */
  readonly isRetired?: (revision: string) => boolean;
  /** The version of Istio of a revision. Default: the one in its name. */
  readonly versionOf?: (revision: string) => string | undefined;
  /** Default: new enough for native sidecars. */
  readonly kubernetesMinor?: number | undefined;
}

const path = ['metadata', 'labels', revisionKey];
const injectPath = ['metadata', 'labels', injectKey];

const defaults: Required<Omit<RevisionLabelOptions, 'revisionOf'>> = {
  labelsOf: () => undefined,
  overwriteJobs: false,
  unlabelled: () => 'leave',
  isRetired: () => false,
  versionOf: versionOfRevision,
  kubernetesMinor: undefined,
};

export function revisionLabel(options: RevisionLabelOptions): Mutator {
  const settings = { ...defaults, ...options };
  return {
    name: 'revision-label',
    target: 'template',
    scope: ['/metadata/labels/istio.io~1rev'],
    applies: (subject) => withRetired(verdictOf(subject, settings), subject, settings),
    mutate: (subject) => {
      const assignment = options.revisionOf(subject.namespace);
      return assignment.kind === 'assigned' ? setMember(subject, 'template', path, assignment.revision) : [];
    },
  };
}

function verdictOf(subject: Subject, settings: Required<RevisionLabelOptions>): Verdict {
  const selector = selectorOf(subject);
  const outside =
    outsideMesh(subject, settings.labelsOf) ?? selectorProblem(selector) ?? defaultedSelector(subject, selector);
  if (outside !== undefined) return withAmbientWarning(outside, subject, settings);
  const assignment = settings.revisionOf(subject.namespace);
  const invalid = hasBuckets(assignment) ? invalidNamespace(subject.namespace) : undefined;
  if (invalid !== undefined) return invalid;
  if (assignment.kind !== 'assigned') return withoutRevision(assignment);
  const { revision } = assignment;
  const kept = settings.overwriteJobs ? undefined : keptJob(subject, revision);
  return kept ?? { kind: 'applies', remarks: remarksOf(subject, selector, { ...settings, revision }) };
}

/** Whether the name of the namespace decides. */
function hasBuckets(assignment: NamespaceRevision): boolean {
  return assignment.kind !== 'no-namespace' && (assignment.kind !== 'assigned' || assignment.bucket !== undefined);
}

/** A later program replaces a name such as `${NAMESPACE}`, so its revision is not known here. */
function invalidNamespace(namespace = ''): Verdict | undefined {
  if (isNamespaceName(namespace)) return undefined;
  const message = `no namespace can be called ${JSON.stringify(namespace)}, so its revision is not known`;
  const hint = 'run this after the program that replaces the name';
  return { kind: 'fails', code: 'namespace-name', message, hint };
}

const unassignedRemark: Remark = {
  ...unassigned,
  message: `rollouts.yml gives the namespace ${controlPlaneNamespace} no revision, so this workload with a proxy keeps its own`,
};

function withoutRevision(assignment: Exclude<NamespaceRevision, { kind: 'assigned' }>): Verdict {
  if (assignment.kind === 'outside') {
    if (isUnassigned(assignment)) return { kind: 'skips', remark: unassignedRemark };
    const { namespace, pattern } = assignment;
    return { kind: 'skips', remark: note('excluded', `namespace ${namespace} is not in the mesh (${pattern})`) };
  }
  if (assignment.kind === 'no-namespace') {
    const message = 'the manifest has no namespace, so it has no revision';
    const hint = 'give one with -n (for Helm in HELM_NAMESPACE), or put metadata.namespace into the manifest';
    return { kind: 'fails', code: 'namespace-missing', message, hint };
  }
  const names = assignment.buckets.map((name) => JSON.stringify(name)).join(' and ');
  const message = `the patterns ${names} have equal length and both match the namespace ${assignment.namespace}`;
  const hint = 'make one of them longer, or pin the namespace by its name';
  return { kind: 'fails', code: 'pattern-tie', message, hint };
}

/** Says more about a label that stays, if its revision is retired. */
function withRetired(verdict: Verdict, subject: Subject, { isRetired }: Pick<Settings, 'isRetired'>): Verdict {
  if (verdict.kind !== 'skips') return verdict;
  const isUnmanaged = verdict.remark.code === 'excluded' || verdict.remark.code === 'ambient';
  if (!isUnmanaged && verdict.remark.severity !== 'warning') return verdict;
  const present = textOf(subject.at('template', path)) ?? '';
  if (!isRetired(present)) return verdict;
  const message = `${verdict.remark.message}. ${present} is retired, so new pods start without a sidecar`;
  const remark = isUnmanaged
    ? { ...warning('revision-in-use', message), hint: 'change the label yourself, or remove it' }
    : { ...verdict.remark, message, hint: 'recreate it with the new label' };
  return { kind: 'skips', remark };
}

/** Pods with a changed label would no longer belong to an owner that selects by it, and the owner would create new pods without end. */
function selectorProblem(selector: Selector): Verdict | undefined {
  if (!keysOf(selector).includes(revisionKey)) return undefined;
  const message = `the selector contains ${revisionKey}, so the label is not changed: pods with another label would no longer belong to their owner, which would create new pods without end`;
  return { kind: 'skips', remark: warning('selector-has-revision', message) };
}

/** The API server copies the labels of the template into an empty selector of these kinds, and then rejects a template with another revision. */
function defaultedSelector({ kind }: Subject, selector: Selector): Verdict | undefined {
  if (!['ReplicationController', 'DeploymentConfig'].includes(kind) || keysOf(selector).length > 0) return undefined;
  const message = `it has no selector, so the label is not changed: the API server would copy ${revisionKey} into the selector`;
  const hint = 'add spec.selector with the other labels of the template';
  return { kind: 'skips', remark: { ...warning('selector-has-revision', message), hint } };
}

function selectorOf(subject: Subject): Selector {
  return subject.template === '' ? {} : workloadSelector(subject.at('workload', ['spec', 'selector']));
}

/** The template of an existing Job is immutable, so its label is kept unless a hook replaces the Job. */
function keptJob(subject: Subject, revision: string): Verdict | undefined {
  const present = isLastingJob(subject) ? textOf(subject.at('template', path)) : undefined;
  if (present === undefined || present === revision) return undefined;
  return { kind: 'skips', remark: warning('job-immutable', `Job template is immutable, kept ${present}`) };
}

function isLastingJob(subject: Subject): boolean {
  const isJob = subject.kind === 'Job' && subject.apiVersion.startsWith('batch/');
  return isJob && !subject.generated && !replacedByHook(subject);
}

const hooks = [
  { hook: 'helm.sh/hook', policy: 'helm.sh/hook-delete-policy', replaces: 'before-hook-creation' },
  {
    hook: 'argocd.argoproj.io/hook',
    policy: 'argocd.argoproj.io/hook-delete-policy',
    replaces: 'BeforeHookCreation',
  },
];

/** Helm and Argo CD delete a hook's Job before they create it again, unless it has another delete policy. */
function replacedByHook(subject: Subject): boolean {
  const annotation = (key: string) => textOf(subject.at('workload', ['metadata', 'annotations', key]));
  return hooks.some(
    ({ hook, policy, replaces }) =>
      annotation(hook) !== undefined && (annotation(policy) ?? replaces).includes(replaces),
  );
}

interface Settings extends Required<Omit<RevisionLabelOptions, 'revisionOf'>> {
  readonly revision: string;
}

function remarksOf(subject: Subject, selector: Selector, settings: Settings): readonly Remark[] {
  const { overwriteJobs, labelsOf, revision } = settings;
  const remarks: Remark[] = [];
  const replaced = overwriteJobs ? keptJob(subject, revision) : undefined;
  if (replaced !== undefined) {
    const message = `Job template is immutable: the Job must be replaced to become ${revision}`;
    remarks.push(warning('job-immutable', message));
  }
  const traces = tracesOf(subject);
  if (traces.length > 0) remarks.push(warning('exported-object', `exported object: ${traces.join('/')} present`));
  if (!selectsItsPods(subject, selector)) {
    remarks.push(warning('selector-mismatch', 'the selector does not match the labels of its own pod template'));
  }
  return [
    ...remarks,
    ...placeholder(subject, revision),
    ...valueRemarks(subject, settings),
    ...pinnedRemarks(subject, settings),
    ...sidecarKindRemarks(subject, settings),
    ...newJob(subject),
    ...joining(subject, settings),
    ...shadowed(subject, revision, labelsOf),
  ];
}

/** Values that versions of Istio treat differently. */
function valueRemarks(subject: Subject, { revision, versionOf }: Settings): readonly Remark[] {
  const at = (to: readonly string[]) => subject.at('template', to);
  const value = unusualInjectValue(decidingPodFacts(at));
  return [
    ...(value === undefined ? [] : [injectValueProblem(value)]),
    ...rejectionProblems(rejectionsOf(at), [versionOf(revision)]),
  ];
}

function pinnedRemarks(subject: Subject, { revision, versionOf }: Settings): readonly Remark[] {
  const at = (to: readonly string[]) => subject.at('template', to);
  const [pinned] = pinnedProblems(pinnedImage(at), revision, versionOf);
  const reason = brokenAgentReason(at, { from: undefined, to: versionOf(revision) });
  if (reason === undefined) return pinned === undefined ? [] : [pinned];
  if (pinned !== undefined) return [{ ...pinned, message: `${pinned.message}. Its pods may not start: ${reason}` }];
  return [warning('proxy-too-new', `its pods may not start with revision ${revision}: ${reason}`)];
}

/** The program that would have replaced it no longer decides about the revision. */
function placeholder(subject: Subject, revision: string): readonly Remark[] {
  const present = textOf(subject.at('template', path)) ?? '';
  if (!/[^-\w.]/.test(present)) return [];
  const message = `its label ${revisionKey} is the placeholder ${JSON.stringify(present)}, which is replaced by ${revision}`;
  return [
    { ...warning('label-placeholder', message), hint: 'run this after the program that replaces the placeholder' },
  ];
}

/** A cluster may have the Job of the last deploy, with the label of that time. */
function newJob(subject: Subject): readonly Remark[] {
  if (!isLastingJob(subject) || subject.stateAt('template', path) !== 'absent') return [];
  if (subject.stateAt('workload', ['spec', 'ttlSecondsAfterFinished']) === 'scalar') return [];
  const message = 'Job template is immutable: the API server rejects it if the Job exists with another revision';
  const hint = 'delete the Job before each deploy, or set generateName or ttlSecondsAfterFinished';
  return [{ ...note('job-immutable', message), hint }];
}

/** Without any label of the mesh, no injector is called for the pods. Their application may not work with a sidecar. */
function joining({ namespace = '', stateAt, at }: Subject, { labelsOf, unlabelled }: Settings): readonly Remark[] {
  const ofNamespace = labelsOf(namespace);
  if (ofNamespace === undefined || overridingLabel(ofNamespace) !== undefined) return [];
  const requests = stateAt('template', path) !== 'absent' || textOf(at('template', injectPath)) === 'true';
  if (requests || unlabelled(namespace) === 'label') return [];
  const message = `joins the mesh: neither it nor the namespace ${namespace} has a label for a sidecar yet`;
  const hint = `if its pods must not get a sidecar, add the namespace to \`exclude\` in fairway.yml; if they belong to the mesh, add \`admission: {unlabelled: {${namespace}: label}}\``;
  return [{ ...warning('joins-mesh', message), hint }];
}

/** Fields that only an object from a cluster has. */
function tracesOf(subject: Subject): readonly string[] {
  const traces = ['resourceVersion', 'managedFields'].filter(
    (key) => subject.stateAt('workload', ['metadata', key]) !== 'absent',
  );
  if (subject.stateAt('workload', ['status']) !== 'map') return traces;
  return Object.keys(membersOf(subject.at('workload', ['status']))).length > 0 ? [...traces, 'status'] : traces;
}

function selectsItsPods(subject: Subject, { matchLabels = {} }: Selector): boolean {
  return Object.entries(matchLabels).every(
    ([key, value]) => textOf(subject.at('template', ['metadata', 'labels', key])) === value,
  );
}

/** The labels istio.io/rev and istio-injection of a namespace take precedence over the pod's label (istio.io, "Sidecar injection"). */
function shadowed({ namespace }: Subject, revision: string, labelsOf: NamespaceLabels): readonly Remark[] {
  const labels = namespace === undefined ? undefined : labelsOf(namespace);
  if (labels === undefined) return [];
  const injection = labels[injectionKey];
  const found = labels[revisionKey];
  if (injection === 'enabled' && revision === defaultRevision) return [];
  if (injection !== undefined) {
    const effective = injection === 'enabled' ? 'the default revision' : 'none';
    return [
      warning(
        'shadowed',
        `namespace ${namespace} has istio-injection=${injection}; the pod label is ignored, effective revision ${effective}`,
      ),
    ];
  }
  if (found === undefined || found === revision) return [];
  return [
    warning(
      'shadowed',
      `namespace ${namespace} has ${revisionKey}=${found}; the pod label is ignored, effective revision ${found}`,
    ),
  ];
}

function note(code: string, message: string): Remark {
  return { severity: 'note', code, message };
}

function warning(code: string, message: string): Remark {
  return { severity: 'warning', code, message };
}
