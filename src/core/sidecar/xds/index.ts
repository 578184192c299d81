// Public API of the xDS proxy's model: the agent's own requests and responses, the connection to istiod, a VM's health.
export {
  type HealthCheck,
  type HealthPolicy,
  healthPolicyOf,
  healthTransition,
  slowestFailureMs,
  unknownHealth,
} from './health.ts';
export {
  extensionConfigType,
  nameTableType,
  proxyConfigType,
  type Response,
  readNode,
  readRequest,
  readResponse,
  replaceResources,
  resourceValue,
  responseType,
  trustAnchorsIn,
  variantOfMethod,
  writeRequest,
  type XdsVariant,
} from './messages.ts';
export {
  type Health,
  initialStream,
  openingType,
  responseRoute,
  type StreamInput,
  type StreamPolicy,
  transition,
} from './stream.ts';
export { findUpstream, streamMetadata, type Upstream, type UpstreamSettings, type UpstreamTls } from './upstream.ts';
