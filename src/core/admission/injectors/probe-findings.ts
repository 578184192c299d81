// Findings from pods that were created by server-side dry run.
import type { Problem } from '../../std/errors.ts';
import { listNames } from '../../std/list-names.ts';
import { revisionKey } from '../../workload/index.ts';
import { type Injector, isIstioWebhook, matching } from './configuration.ts';
import type { Injection } from './template-findings.ts';

/** The result of creating a pod with a revision label by server-side dry run. `requested` is that label. */
export type Probe =
  | {
      readonly kind: 'created';
      readonly namespace: string;
      readonly requested: string;
      readonly label: string | undefined;
      readonly injected: string | undefined;
      /** The label that Krispr should have set, if it had to set one and the rules are known. */
      readonly expected?: string | undefined;
    }
  | {
      readonly kind: 'rejected';
      readonly requested: string;
      readonly message: string;
      /** The namespace, if it accepts a pod with the sidecar of another revision. */
      readonly onlyIn?: string;
    }
  /** No pod has reached the injectors of these revisions. */
  | { readonly kind: 'untested'; readonly revisions: readonly string[] }
  /**
   * Krispr did not replace a label that no injector serves. `expected` is the revision that it should have set, if
   * known.
   */
  | { readonly kind: 'uncorrected'; readonly namespace: string; readonly expected: string | undefined };

export function probeFindings(probe: Probe, { injectors, labelsOf, hasKrispr }: Injection): readonly Problem[] {
  if (probe.kind === 'uncorrected') return hasKrispr && probe.expected !== undefined ? [uncorrected(probe)] : [];
  if (probe.kind === 'untested') return [untested(probe.revisions)];
  if (probe.kind === 'rejected') return [rejected(probe, injectors)];
  const { namespace, requested, label, injected } = probe;
  if (label === undefined || injected === label) return hasKrispr ? stale(probe) : [];
  // The label may be a tag, and a label of the namespace takes precedence.
  const [serving] = matching(injectors, labelsOf(namespace), { [revisionKey]: label });
  if (serving !== undefined && serving.revision === injected) return [];
  const message = `a dry-run pod with ${requested} got the label ${label}, but ${injected === undefined ? 'no sidecar' : `the sidecar of ${injected}`}`;
  const hint =
    injected === undefined
      ? 'no injector serves this label'
      : 'an injector ran before Krispr set the label: compare the names of the webhook configurations';
  return [{ code: 'order-broken', severity: 'error', message, hint }];
}

/**
 * Either an injector denies the pod or does not answer, or something outside the mesh, such as a quota, forbids the pod.
 */
function rejected(
  { requested, message: reason, onlyIn }: Extract<Probe, { kind: 'rejected' }>,
  injectors: readonly Injector[],
): Problem {
  const webhook = failedWebhook(reason, injectors);
  const message = `a dry-run pod with ${requested} was rejected: ${reason}`;
  // The pod that doctor sends is valid. Its own container is the first, which only other webhooks change.
  if (/^Pod "[^"]*" is invalid: (?!\[?spec\.containers\[0\])/.test(reason))
    return {
      code: 'order-broken',
      severity: 'error',
      message,
      hint: "correct the injector's template and values, or `lifecycle` in fairway.yml",
    };
  if (webhook === undefined && onlyIn !== undefined) {
    const hint =
      "the namespace accepts pods of another revision, so compare the injectors' values, such as pilot.cni.enabled";
    return { code: 'order-broken', severity: 'error', path: onlyIn, message, hint };
  }
  if (webhook === undefined) return { code: 'order-broken', severity: 'warning', message, hint: forbiddenHint(reason) };
  const hint =
    'no pod that this webhook selects can start: repair its server, or delete its configuration if its revision is removed. Krispr may have changed the label of the dry-run pod';
  return { code: 'injector-silent', severity: 'error', path: webhook, message, hint };
}

function forbiddenHint(reason: string): string {
  return reason.includes('cannot create resource')
    ? 'the injectors were not tested: a dry run needs the right to create pods in the namespace of --namespace'
    : 'choose another namespace with --namespace';
}

/** The webhook in the API server's message, if it has not answered, or if it is an injector and has denied the pod. */
export function failedWebhook(message: string, injectors: readonly Injector[]): string | undefined {
  const denying = /admission webhook "([^"]+)" denied/.exec(message)?.[1];
  return injectors.some(({ webhook }) => webhook === denying)
    ? denying
    : /failed calling webhook "([^"]+)"/.exec(message)?.[1];
}

/** For accounts that may not list the injectors: their webhooks are recognized by name. */
export function namesInjector(message: string): boolean {
  const [, name = ''] = /webhook "([^"]+)"/.exec(message) ?? [];
  return isIstioWebhook(name) || name.endsWith('.inject.fairway.dev');
}

function stale({ namespace: path, label, expected = label }: Extract<Probe, { kind: 'created' }>): readonly Problem[] {
  if (label === expected) return [];
  const message = `Krispr gives new pods ${label}, but the rules of --config say ${expected}`;
  const hint =
    'if the edit is merged, it has not arrived in this cluster: deploy it, or read the log of fairway-admission';
  return [{ code: 'krispr-stale', severity: 'warning', path, message, hint }];
}

function uncorrected({ namespace, expected }: Extract<Probe, { kind: 'uncorrected' }>): Problem {
  return {
    code: 'krispr-silent',
    severity: 'error',
    path: namespace,
    message: `a dry-run pod kept a label that no injector serves; Krispr should have set ${expected}`,
    hint: 'API servers cannot reach Krispr, or it uses other files than --config: check its log and its caBundle',
  };
}

function untested(revisions: readonly string[]): Problem {
  return {
    code: 'injector-untested',
    severity: 'warning',
    message: `no dry-run pod reached the injector of ${listNames(revisions)}, so it is not known whether it works`,
    hint: 'with --namespace, name a namespace without labels of the mesh, or one whose new pods get that revision',
  };
}
