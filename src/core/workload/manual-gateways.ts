// Gateways of the Gateway API whose `addresses` name the Service of an ordinary Deployment. istiod creates no pods for them
// (istio/istio pilot/pkg/config/kube/gateway, IsManaged). Some istiods ignore those of other revisions (istio/istio#56321).
import { asObject, type JsonObject, objectsAt, textAt } from '../std/json.ts';
import { isApiGateway, isIstioGateway } from './gateway-api.ts';
import { defaultRevision, type Labels, revisionKey } from './labels.ts';

export interface ManualGateway {
  readonly namespace: string;
  readonly name: string;
  readonly label: string | undefined;
  /** The addresses, port and hostname of each listener. A copy of the Gateway has the same. */
  readonly listeners: readonly string[];
}

/** Undefined for every other object. */
export function manualGatewayOf(object: JsonObject): ManualGateway | undefined {
  const [metadata, addresses] = [asObject(object['metadata']), objectsAt(asObject(object['spec']), 'addresses')];
  const isManual = addresses.length > 1 || addresses.some((each) => (each['type'] ?? 'IPAddress') !== 'IPAddress');
  // Such a Gateway describes the gateway of another network.
  const isRemote = textAt(asObject(object['spec']), 'gatewayClassName') === 'istio-remote';
  const where = addresses.map((each) => textAt(each, 'value')).join();
  const label = textAt(asObject(metadata['labels']), revisionKey);
  // A class of istiod can have any name. The label and the name of a Service are signs of one.
  const isIstios = isIstioGateway(object) || (isApiGateway(object) && (label !== undefined || /\.svc\b/.test(where)));
  if (!isManual || isRemote || !isIstios) return undefined;
  const listeners = objectsAt(asObject(object['spec']), 'listeners');
  return {
    namespace: textAt(metadata, 'namespace') ?? '',
    name: textAt(metadata, 'name') ?? '',
    label,
    listeners: listeners.map((each) => [where, Number(each['port']), textAt(each, 'hostname')].join(' ')),
  };
}

/** From 1.24 until the fixes in 1.29.5 and 1.30.2. An unknown version may be one of these. */
export function ignoresOtherGateways(version: string | undefined): boolean {
  if (version === undefined) return true;
  const [, minor = 0, patch = 0] = version.split('.').map(Number);
  return minor >= 24 && (minor < 29 || (minor === 29 && patch < 5) || (minor === 30 && patch < 2));
}

interface Mesh {
  /** Those of the namespace. */
  readonly labels: Labels | undefined;
  /** The revision for which a label stands. */
  readonly revisionBehind: (label: string) => string;
  readonly versionOf: (revision: string) => string | undefined;
}

/** The Gateways of one namespace whose pods get no routes if they have this label. */
export function gatewaysWithoutRoutes(
  gateways: readonly ManualGateway[],
  podLabel: string,
  { labels, revisionBehind, versionOf }: Mesh,
): readonly ManualGateway[] {
  const [revision, usual] = [revisionBehind(podLabel), labels?.[revisionKey] ?? defaultRevision];
  if (!ignoresOtherGateways(versionOf(revision))) return [];
  const own = gateways.filter(({ label = usual }) => revisionBehind(label) === revision);
  const served = new Set(own.flatMap(({ listeners }) => listeners));
  return gateways.filter(({ listeners }) => listeners.some((each) => !served.has(each)));
}

export function manualGatewayText(revision: string): { readonly message: string; readonly hint: string } {
  return {
    message: `the Deployment behind this Gateway gets no routes from the istiod of ${revision} if the Gateway has another revision and that istiod is older than 1.29.5 or 1.30.2`,
    hint: `before its pods move, add a copy of the Gateway with the label ${revisionKey}=${revision}, and attach the routes to both`,
  };
}
