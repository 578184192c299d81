// Public API of `artifacts`: archives, and the stores from which machines install them.
export { inspectArchive } from './inspect.ts';
export { metadataFolder, targetFile } from './layout.ts';
export { currentTargets } from './metadata.ts';
export { listFolder, packArtifact, readStart, type SourceEntry } from './pack.ts';
export {
  isAccessFailure,
  type Part,
  type Place,
  placeAt,
  realPathInStore,
  reasonOf,
  statusFailure,
  watchDownload,
  withoutPassword,
} from './place.ts';
export { artifactSource, installArtifact, type SourceSettings } from './source.ts';
export { RefusedArchive } from './unpack.ts';
