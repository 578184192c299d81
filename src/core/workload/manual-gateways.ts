// Gateways of the Gateway API whose `addresses` name the Service of an ordinary Deployment. istiod creates no pods for them
// (istio/istio pilot/pkg/config/kube/gateway, IsManaged). Some istiods ignore those of other revisions (istio/istio#56321).
import { asObject, type JsonObject, objectsAt, textAt } from '../std/json.ts';
import { isIstioGateway } from './gateway-api.ts';
import { revisionKey } from './labels.ts';

export interface ManualGateway {
  readonly namespace: string;
  readonly name: string;
  readonly label: string | undefined;
  /** Equal for the Gateways of one Deployment. */
  readonly addresses: string;
}

/** Undefined for every other object. */
export function manualGatewayOf(object: JsonObject): ManualGateway | undefined {
  const [metadata, addresses] = [asObject(object['metadata']), objectsAt(asObject(object['spec']), 'addresses')];
  const isManual = addresses.length > 1 || addresses.some((each) => (each['type'] ?? 'IPAddress') !== 'IPAddress');
  if (!isManual || !isIstioGateway(object)) return undefined;
  return {
    namespace: textAt(metadata, 'namespace') ?? '',
    name: textAt(metadata, 'name') ?? '',
    label: textAt(asObject(metadata['labels']), revisionKey),
    addresses: addresses.map((each) => textAt(each, 'value')).join(),
  };
}

/** From 1.24 until the fixes in 1.29.5 and 1.30.2. An unknown version may be one of these. */
export function ignoresOtherGateways(version: string | undefined): boolean {
  if (version === undefined) return true;
  const [, minor = 0, patch = 0] = version.split('.').map(Number);
  return minor >= 24 && (minor < 29 || (minor === 29 && patch < 5) || (minor === 30 && patch < 2));
}

/** The Gateways of one namespace for whose pods a revision has no Gateway. */
export function ignoredGateways(
  gateways: readonly ManualGateway[],
  isOfRevision: (gateway: ManualGateway) => boolean,
): readonly ManualGateway[] {
  const served = new Set(gateways.filter(isOfRevision).map(({ addresses }) => addresses));
  return gateways.filter(({ addresses }) => !served.has(addresses));
}

export function manualGatewayText(revision: string): { readonly message: string; readonly hint: string } {
  return {
    message: `the Deployment behind this Gateway gets no routes from an istiod of another revision than the Gateway's, if that istiod is older than 1.29.5 or 1.30.2`,
    hint: `before its pods move, add a copy of the Gateway with the label ${revisionKey}=${revision}, and attach the routes to both`,
  };
}
