// Findings about caBundles: whether API servers trust the certificate that a webhook's server presents, and whether
// Fairway's own caBundle contains the root in its Secret. Webhooks that could not be checked are reported too.
import type { Problem } from '../../std/errors.ts';
import { type Configuration, injectorsOf, krisprsOf, type Webhook } from './configuration.ts';
import { savedSelectorsAnnotation } from './switched-off.ts';

/** The result for one webhook. */
export type Trust =
  | { readonly kind: 'trusted'; readonly webhook: string }
  /** `certificate` names the untrusted certificate: the server's, by its address, or the one in the Secret. */
  | { readonly kind: 'untrusted'; readonly webhook: string; readonly certificate: string; readonly reason: string }
  | { readonly kind: 'unchecked'; readonly webhook: string; readonly reason: string }
  /** No ready pod answers for the Service. */
  | { readonly kind: 'silent'; readonly webhook: string; readonly service: ServiceName; readonly isTrusted: boolean };

export interface ServiceName {
  readonly namespace: string;
  readonly name: string;
}

export const bundleHint =
  "the webhook's server writes the caBundle: read its log. With Fairway's --tls-secret, apply the manifests with the right --ca-file instead";

export function trustFindings(trust: readonly Trust[], configurations: readonly Configuration[]): readonly Problem[] {
  const silent = trust.flatMap((each) => (each.kind === 'silent' ? silentInjectors(each.service, configurations) : []));
  const unchecked = trust.flatMap((each) => uncheckedBecause(each, configurations));
  return [
    ...trust.flatMap((each) => (each.kind === 'untrusted' ? [untrusted(each)] : [])),
    ...silent,
    ...(unchecked.length === 0 ? [] : [uncheckedFinding(unchecked)]),
  ];
}

/** An injector without a ready pod has a finding of its own. */
function uncheckedBecause(trust: Trust, configurations: readonly Configuration[]): readonly Unchecked[] {
  if (trust.kind === 'unchecked') return [trust];
  if (trust.kind !== 'silent' || trust.isTrusted || silentInjectors(trust.service, configurations).length > 0)
    return [];
  const { namespace, name } = trust.service;
  return [{ webhook: trust.webhook, reason: `${name}.${namespace}.svc has no ready address` }];
}

interface Unchecked {
  readonly webhook: string;
  readonly reason: string;
}

/** One finding for each configuration with an injector that uses this Service. */
function silentInjectors(
  { namespace, name }: ServiceName,
  configurations: readonly Configuration[],
): readonly Problem[] {
  return configurations.flatMap((configuration) => {
    const { metadata, webhooks = [] } = configuration;
    const injectors = injectorsOf([configuration]).map(({ webhook }) => webhook);
    const using = webhooks.filter(
      ({ clientConfig: { service } = {} }) => service?.name === name && service.namespace === namespace,
    );
    const found = using.find((each) => injectors.includes(each.name));
    if (found !== undefined) return [silentInjector(metadata.name, found)];
    if (using.length > 0 && krisprsOf([configuration]).length > 0) return [silentKrispr(metadata.name)];
    const isTakenOver = using.length > 0 && metadata.annotations?.[savedSelectorsAnnotation] !== undefined;
    return isTakenOver ? [silentIstiod(metadata.name, `${namespace}/${name}`)] : [];
  });
}

function silentKrispr(path: string): Problem {
  const message =
    "Krispr's Service has no ready pod, so new pods keep their labels, and those without one may get no sidecar";
  return { code: 'krispr-silent', severity: 'error', path, message, hint: 'start its pods, and read their log' };
}

/** After `take-over`, pods are created without istiod, but their proxies need it. */
function silentIstiod(path: string, service: string): Problem {
  const message = `the Service ${service} has no ready pod, so new proxies of this revision get no certificate and no configuration`;
  const hint = 'start istiod, or delete the webhook configuration if the revision is removed';
  return { code: 'injector-silent', severity: 'error', path, message, hint };
}

function silentInjector(path: string, { failurePolicy, clientConfig }: Webhook): Problem {
  const { namespace, name } = clientConfig?.service ?? {};
  const result = failurePolicy === 'Ignore' ? 'start without a proxy' : 'are rejected';
  const message = `the Service ${namespace}/${name} of this injector has no ready pod, so all new pods that it selects ${result}`;
  const hint = 'start its pods, or delete the webhook configuration if the revision is removed';
  return { code: 'injector-silent', severity: 'error', path, message, hint };
}

function untrusted({ webhook, certificate, reason }: Extract<Trust, { kind: 'untrusted' }>): Problem {
  return {
    code: 'ca-bundle',
    severity: 'error',
    path: webhook,
    message: `the caBundle does not trust ${certificate}: ${reason}`,
    hint: bundleHint,
  };
}

function uncheckedFinding(unchecked: readonly Unchecked[]): Problem {
  const shown = unchecked.map(({ webhook, reason }) => `${webhook} (${reason})`).join(', ');
  return {
    code: 'ca-bundle-unchecked',
    severity: 'warning',
    message: `cannot compare the caBundle with the certificate of the server: ${shown}`,
    hint: 'run doctor on a machine that can reach pods of the cluster',
  };
}
