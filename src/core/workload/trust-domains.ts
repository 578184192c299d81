// Whether the proxies of two revisions accept each other's certificates.
import type { Problem } from '../std/errors.ts';
import { asList, type JsonObject, nameOf, objectAt, textAt } from '../std/json.ts';
import { defaultRevision, revisionKey, textMap } from './labels.ts';
import { defaultTrustDomain, settingsIn } from './revision-settings.ts';

type Change = Readonly<Record<'from' | 'to', string>>;

/**
 * The problem of a move between two trust domains, unless each revision has the other's domain as an alias. Such a proxy gets ready, but its requests fail.
 * @param configMaps those of the control planes. A revision without one is not compared
 */
export function distrustProblem(configMaps: readonly JsonObject[], { from, to }: Change): Problem | undefined {
  const [old, next] = [trustOf(configMaps, from), trustOf(configMaps, to)];
  if (old === undefined || next === undefined) return undefined;
  if (old.accepted.includes(next.domain) && next.accepted.includes(old.domain)) return undefined;
  return {
    code: 'revision-differs',
    severity: 'warning',
    path: next.path,
    message: `${to} has the trust domain ${next.domain} and ${from} has ${old.domain}, so requests between their proxies fail`,
    hint: 'give both revisions the same meshConfig.trustDomain, or each the domain of the other in trustDomainAliases',
  };
}

function trustOf(configMaps: readonly JsonObject[], revision: string) {
  const all = configMaps.flatMap((configMap) => {
    const metadata = objectAt(configMap, 'metadata');
    if ((textMap(metadata['labels'])[revisionKey] ?? defaultRevision) !== revision) return [];
    const { meshConfig } = settingsIn(configMap);
    if (meshConfig === undefined) return [];
    const domain = textAt(meshConfig, 'trustDomain') || defaultTrustDomain;
    const path = `${textAt(metadata, 'namespace')}/ConfigMap/${nameOf(metadata)}`;
    return [{ path, domain, accepted: [domain, ...asList(meshConfig['trustDomainAliases'])] }];
  });
  // Nothing shows which of several control planes with this revision serves a proxy.
  return all.length === 1 ? all[0] : undefined;
}
