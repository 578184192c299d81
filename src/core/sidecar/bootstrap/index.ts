// Public API of `bootstrap`: the node that the agent reports to istiod, and the bootstrap of its Envoy or of proxyless
// gRPC.
export { familyOf } from './addresses.ts';
export { defaultBootstrap } from './default-bootstrap.ts';
export { grpcBootstrap, grpcFiles } from './grpc.ts';
export { healthLimitPath } from './health-limit.ts';
export { buildNode, domainOf, type Node, type NodeSources, nodeId, noPlatform, type Platform } from './node.ts';
export { type BootstrapParameters, type BootstrapSources, bootstrapParameters } from './parameters.ts';
export {
  awsPlatform,
  azurePlatform,
  azureVersion,
  detectCloud,
  gcpFromEnvironment,
  gcpPaths,
  gcpPlatform,
  gcpZoneIn,
} from './platform.ts';
export { countsClientRequests, requestMatcher } from './stats.ts';
export { renderBootstrap } from './template.ts';
