// Public API of `artifact`: what a virtual machine gets for a revision.
export { addressIn, contentProblems, type SourceFile } from './contents.ts';
export { type ArchiveEntry, entryCheck } from './entries.ts';
export {
  type ArtifactIdentity,
  artifactAt,
  artifactFiles,
  artifactPath,
  isPlatform,
  type Platform,
  platforms,
} from './layout.ts';
export { type ArtifactManifest, formatArtifactManifest, parseArtifactManifest } from './manifest.ts';
