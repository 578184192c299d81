// Gateways of the Kubernetes Gateway API, to which waypoints belong. Their pods are not injected: istiod creates them. The Gateway's own label
// `istio.io/rev` decides which istiod that is, or else the label of its namespace or the tag `default` (istio/istio pkg/revisions/tag_watcher.go).
import { asObject, type JsonObject, textAt } from '../std/json.ts';
import { shellWord } from '../std/shell-flag.ts';

/** Label of the pods that istiod creates for a Gateway: its name. */
export const gatewayNameKey = 'gateway.networking.k8s.io/gateway-name';

/** The value of the label `gateway.istio.io/managed` for a waypoint. */
export const waypointController = 'istio.io-mesh-controller';

/** Istio has its own kind of this name. */
export function isApiGateway(object: JsonObject): boolean {
  return (
    object['kind'] === 'Gateway' && textAt(object, 'apiVersion')?.startsWith('gateway.networking.k8s.io/') === true
  );
}

/** Whether an istiod manages the object. Istio's own classes are called `istio` and `istio-…`; what other classes mean is not known here. */
export function isIstioGateway(object: JsonObject): boolean {
  return isApiGateway(object) && /^istio(?:-|$)/.test(textAt(asObject(object['spec']), 'gatewayClassName') ?? '');
}

/** Gives Gateways of one namespace their own label, so that they no longer follow the namespace. `gateways` are namespace/Gateway/name. */
export function labelGatewaysArguments(namespace: string, gateways: readonly string[], label: string): string {
  const names = gateways.map((key) => key.slice(`${namespace}/Gateway/`.length));
  return ['label', '-n', namespace, 'gateways.gateway.networking.k8s.io', ...names, label].map(shellWord).join(' ');
}
