// Findings about Krispr as a policy of the API server: what this mode does not support, missing parts, and tables that
// differ from rollouts.yml.
import type { Problem } from '../../std/errors.ts';
import { listNames } from '../../std/list-names.ts';

export interface PolicyFacts {
  readonly name: string;
  readonly isBound: boolean;
  readonly hasWebhook: boolean;
  readonly tables: number;
  /** The Deployment of the controller has no ready replica. */
  readonly isControllerDown?: boolean;
  /** The revision tags that are missing in the tables. */
  readonly unknownTags?: readonly string[];
  /** Namespaces whose entry in the tables differs from the one that the rules and the injectors give. */
  readonly stale: readonly {
    readonly namespace: string;
    readonly stored: string | undefined;
    readonly desired: string | undefined;
  }[];
  /** The workloads that select their pods by the label, and are missing in the tables: namespace/Kind/name. */
  readonly unknownSelectors: readonly string[];
  /** fairway.yml switches the shutdown guard on. */
  readonly isGuardEnabled: boolean;
  /** Whether some pods get their sidecar only because of `admission.unlabelled`. */
  readonly labelsUnlabelled?: boolean;
}

export function policyFindings(facts: PolicyFacts): readonly Problem[] {
  const ofMode = [noAgeRule, noGuard, restartGap, incomplete, policyAndWebhook];
  return [...ofMode, controllerDown, stale, unknownTags, unknownSelectors].flatMap((find) => find(facts));
}

function noAgeRule({ name: path }: PolicyFacts): Problem {
  const message =
    'Krispr runs as a policy of the API server, which has no age rule and no warnings: every new pod follows rollouts.yml at once, also after a rollback to an old build, or if it is then rejected or has no routes; pods in namespaces without an entry keep their labels';
  const hint =
    'if you need the age rule, apply `fairway admission manifests --mode webhook`; when its Deployment has rolled out, delete the policy and its binding';
  return { code: 'policy-no-age', severity: 'warning', path, message, hint };
}

/** An API server finds the kind of the tables only with its next discovery (kubernetes/kubernetes#122658). */
function restartGap({ name: path, labelsUnlabelled }: PolicyFacts): readonly Problem[] {
  if (labelsUnlabelled !== true) return [];
  const message =
    'an API server can ignore the policy for 30 s after its start; pods that depend on admission.unlabelled then get no sidecar';
  const hint = 'use the webhook mode, or deploy these workloads with the label istio.io/rev';
  return [{ code: 'policy-gap', severity: 'warning', path, message, hint }];
}

function noGuard({ name: path, isGuardEnabled }: PolicyFacts): readonly Problem[] {
  if (!isGuardEnabled) return [];
  const message = 'fairway.yml enables the shutdown guard, but the policy does not support it';
  return [
    { code: 'policy-no-guard', severity: 'warning', path, message, hint: 'run fairway mutate in CI, which adds it' },
  ];
}

function incomplete({ name: path, isBound, tables }: PolicyFacts): readonly Problem[] {
  const missing = [...(isBound ? [] : ['its binding']), ...(tables > 0 ? [] : ['its table'])];
  if (missing.length === 0) return [];
  const message = `the policy has no effect, because ${missing.join(' and ')} ${missing.length > 1 ? 'are' : 'is'} missing`;
  const hint = 'apply its manifests again, and read the log of fairway-admission';
  return [{ code: 'policy-incomplete', severity: 'error', path, message, hint }];
}

function policyAndWebhook({ name: path, hasWebhook }: PolicyFacts): readonly Problem[] {
  if (!hasWebhook) return [];
  const message = "API servers run the policy before Krispr's webhook, so the webhook's age rule has no effect";
  const hint = 'keep the one that fits --mode of the Deployment fairway-admission, and delete the other';
  return [{ code: 'policy-and-webhook', severity: 'warning', path, message, hint }];
}

function stale({ name: path, stale: entries }: PolicyFacts): readonly Problem[] {
  const [first] = entries;
  if (first === undefined) return [];
  const { namespace, stored = 'no entry', desired = 'none' } = first;
  const count = entries.length === 1 ? '1 namespace' : `${entries.length} namespaces`;
  const message = `the policy's tables are outdated for ${count}: ${namespace} has ${stored}, and should have ${desired}`;
  const hint =
    "read the log of fairway-admission; an account that may not list Krispr's ConfigMap also gets this error for an edit that is not deployed";
  return [{ code: 'policy-stale', severity: 'error', path, message, hint }];
}

function controllerDown({ name: path, isControllerDown }: PolicyFacts): readonly Problem[] {
  if (isControllerDown !== true) return [];
  const message = 'no replica of fairway-admission is ready, so edits and holds do not reach the policy';
  const hint = 'check that its pods run, and read their logs';
  return [{ code: 'policy-stale', severity: 'error', path, message, hint }];
}

function unknownTags({ name: path, unknownTags: tags = [] }: PolicyFacts): readonly Problem[] {
  if (tags.length === 0) return [];
  const message = `the policy's tables lack the revision tag ${listNames(tags)}, so the policy replaces it in new pods`;
  return [{ code: 'policy-stale', severity: 'error', path, message, hint: 'read the log of fairway-admission' }];
}

function unknownSelectors({ name: path, unknownSelectors: keys }: PolicyFacts): readonly Problem[] {
  if (keys.length === 0) return [];
  const message = `the policy's tables lack the selector of ${listNames(keys)}; if the policy relabels their pods, their owners create pods without end`;
  const hint = `if fairway-admission is down, stop the policy: kubectl delete mutatingadmissionpolicybinding ${path}`;
  return [{ code: 'policy-stale', severity: 'error', path, message, hint }];
}
