// The API server compares the limits of a pod with those of each container, but not with those of a native sidecar.

import { defaultProxyResources, resourceAnnotations } from '../std/proxy-resources.ts';
import { parseQuantity } from '../std/quantity.ts';
import { namesGatewayTemplate, ownProxyPath, type Reader } from './own-proxy.ts';

/** Whether `spec.resources` has a lower limit than the proxy that Istio's template adds by default. */
export function isBelowProxyLimits(at: Reader): boolean {
  if (at(['spec', 'resources', 'limits']) === undefined) return false;
  if (namesGatewayTemplate(at)) return false;
  const own = ownProxyPath(at);
  const annotation = (name: string) => at(['metadata', 'annotations', `sidecar.istio.io/${name}`]);
  const names = Object.values(resourceAnnotations).flatMap((each) => Object.values(each));
  const hasDefaults = names.every((name) => annotation(name) === undefined);
  return (['cpu', 'memory'] as const).some((resource) => {
    const injected = hasDefaults
      ? defaultProxyResources.limits[resource]
      : annotation(resourceAnnotations.limits[resource]);
    const ofProxy = amountOf((own && at([...own, 'resources', 'limits', resource])) ?? injected);
    const ofPod = amountOf(at(['spec', 'resources', 'limits', resource]));
    return ofProxy !== undefined && ofPod !== undefined && ofPod < ofProxy;
  });
}

function amountOf(value: unknown): bigint | undefined {
  return typeof value === 'string' || typeof value === 'number' ? parseQuantity(String(value)) : undefined;
}
