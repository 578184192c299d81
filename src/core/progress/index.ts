// Public API of progress: how far an upgrade is.

export {
  type ClusterState,
  effectiveHolds,
  inCluster,
  resolverOf,
  uncountedProblems,
} from './cluster-state.ts';
export { initContainerWarnings, lostNamespaceWarnings } from './label-remedy.ts';
export {
  isMeshPaused,
  isResumed,
  type Mesh,
  type MeshStatus,
  meshDefinition,
  meshPath,
  meshResource,
  newMesh,
} from './mesh-definition.ts';
export { type MeshStatusInput, type MoverStatusInput, meshStatus, moverStatus } from './mesh-status.ts';
export {
  endsWithMove,
  failureCounter,
  failureRemedy,
  isFailure,
  type MachineState,
  type MoverState,
  mostFailures,
  type Stop,
  type StuckGroup,
  stoppedRevisions,
} from './mover-state.ts';
export { planWarnings } from './plan-warnings.ts';
export { missesDate, type ProgressInput, progressOf, shownRevisions } from './progress.ts';
export { type Progress, progressJsonSchema, type Remaining, type Share, type Straggler } from './schema.ts';
export { labelCommands } from './stragglers.ts';
export { type Use, usesOf } from './uses.ts';
