// A ValidatingAdmissionPolicy (Kubernetes 1.30 and newer) that limits what one account may write, because RBAC can only
// allow or forbid changes of whole objects.

/** The first minor version of Kubernetes with ValidatingAdmissionPolicies in v1. */
export const minAccountPolicyMinor = 30;

export interface AccountPolicy {
  /** Of the policy and its binding. */
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  /** The account's user name, such as `system:serviceaccount:fairway-system:fairway-move`. */
  readonly user: string;
  /** Which requests the rules apply to. */
  readonly resources: {
    readonly apiGroups: readonly string[];
    readonly operations: readonly string[];
    readonly resources: readonly string[];
  };
  /** In addition to `variables.before` and `variables.after`, the old and the new object. */
  readonly variables?: readonly { readonly name: string; readonly expression: string }[];
  readonly rules: PolicyRules;
}

/** CEL expressions that must be true, by the message for the user if one is not. */
export type PolicyRules = Readonly<Record<string, string>>;

/** The policy and its binding. */
export function accountPolicy(options: AccountPolicy): readonly Readonly<Record<string, unknown>>[] {
  const { name, labels, user, resources, variables = [], rules } = options;
  const apiVersion = 'admissionregistration.k8s.io/v1';
  const metadata = { name, labels };
  const spec = {
    failurePolicy: 'Fail',
    matchConstraints: { resourceRules: [{ ...resources, apiVersions: ['v1'] }] },
    matchConditions: [{ name: 'account', expression: `request.userInfo.username == ${JSON.stringify(user)}` }],
    variables: [...objects, ...variables],
    validations: Object.entries(rules).map(([message, expression]) => ({ expression, message, reason: 'Forbidden' })),
  };
  const binding = { policyName: name, validationActions: ['Deny'] };
  return [
    { apiVersion, kind: 'ValidatingAdmissionPolicy', metadata, spec },
    { apiVersion, kind: 'ValidatingAdmissionPolicyBinding', metadata, spec: binding },
  ];
}

/** `dyn`, because only then expressions can read the keys of an object. */
const objects = [
  { name: 'before', expression: 'dyn(oldObject)' },
  { name: 'after', expression: 'dyn(object)' },
];

/** The API server itself changes these with each update. */
const versionFields = ['generation', 'managedFields', 'resourceVersion'];

export type MetadataKeys = Readonly<Record<'labels' | 'annotations', readonly string[]>>;

/** Whether an update changes nothing of the metadata but these labels and annotations. */
export function isMetadataSame(except: MetadataKeys): string {
  return [
    isFieldSame('metadata', ['labels', 'annotations', ...versionFields]),
    isFieldSame('metadata.?labels.orValue({})', except.labels),
    isFieldSame('metadata.?annotations.orValue({})', except.annotations),
  ].join(' && ');
}

/** Whether an update changes nothing of a field but these keys. */
export function isFieldSame(field: string, except: readonly string[]): string {
  return isSame(`variables.before.${field}`, `variables.after.${field}`, except);
}

/** Whether two maps differ only in some keys. */
export function isSame(one: string, other: string, except: readonly string[]): string {
  const isExcepted = except.length === 0 ? '' : `k in ${JSON.stringify(except)} || `;
  return `[${one}, ${other}].all(m, m.all(k, ${isExcepted}${one}[?k] == ${other}[?k]))`;
}
