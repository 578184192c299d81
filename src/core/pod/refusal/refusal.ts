// Why the API server rejects a pod after containers were added to it, although it accepted the original.

import type { JsonObject } from '../../std/json.ts';
import { resourceAnnotations } from '../../std/proxy-resources.ts';
import { formatQuantity } from '../../std/quantity.ts';
import {
  type PodResource,
  type PolicyOptions,
  policyOf,
  remainingResources,
  specProblems,
} from '../lifecycle/index.ts';
import { limitRangeRefusals, quotaRefusals, withDefaultResources } from './limits.ts';
import { mergeRefusals } from './merge.ts';
import { missingVolumes, mountRefusals } from './mounts.ts';
import { addedContainers, containersOf, type Injection, type NamespaceRules } from './rules.ts';
import { securityRefusals } from './security.ts';

/** One sentence for each reason. */
export function refusals(
  written: Injection,
  rules: NamespaceRules,
  version?: PolicyOptions['version'],
): readonly string[] {
  const before = withDefaultResources(written.before, rules.limitRanges);
  const after = withDefaultResources(written.after, rules.limitRanges);
  const injection = { before, after };
  const added = addedContainers(injection);
  return [
    ...invalidFields(injection, version),
    ...new Set(containerRefusals(after)).difference(new Set(containerRefusals(before))),
    ...mountRefusals(after, added),
    ...limitRangeRefusals(rules.limitRanges, added, injection),
    ...quotaRefusals(rules, injection),
    ...securityRefusals(rules.securityLevel, added, after),
  ];
}

/** They also concern a proxy that the pod had before, because the injector merges it with the template. */
function containerRefusals(spec: JsonObject): readonly string[] {
  return containersOf(spec).flatMap((container) => [...mergeRefusals(container), ...missingVolumes(spec, container)]);
}

function invalidFields({ before, after }: Injection, version: PolicyOptions['version']): readonly string[] {
  const server = policyOf({ version });
  const errorsOf = (spec: JsonObject): readonly (readonly [path: string, text: string])[] =>
    specProblems('spec', spec, server)
      .filter(({ severity }) => severity === 'error')
      .map(({ path = '', message }) => [path, `${path}: ${message}`] as const);
  // The injected containers change the indices of the others.
  const withoutIndices = (text: string): string => text.replace(/\[\d+\]/g, '');
  const old = new Set(errorsOf(before).map(([, text]) => withoutIndices(text)));
  const found = errorsOf(after).filter(([, text]) => !old.has(withoutIndices(text)));
  const fit = found.some(([path]) => path.startsWith('spec.resources')) ? [fittingResources(before)] : [];
  return [...found.map(([, text]) => `the API server rejects the injected pod: ${text}`), ...fit];
}

/** The proxy's resources that fit into those of the pod, as annotations of Istio. */
function fittingResources(before: JsonObject): string {
  const left = remainingResources(before);
  const settings = (['requests', 'limits'] as const).flatMap((kind) =>
    Object.entries(left?.[kind] ?? {}).map(([name, amount]) => {
      const text = formatQuantity(amount, name === 'memory' ? 'binary' : 'decimal');
      return `sidecar.istio.io/${resourceAnnotations[kind][name as PodResource]}: "${text}"`;
    }),
  );
  return `the proxy fits into the pod's own resources with these annotations or less: ${settings.join(', ')}. Or raise spec.resources by what the proxy needs`;
}
