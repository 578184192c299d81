// Public API of `wasm`: Envoy extensions with remote Wasm modules, OCI images and archives.

export { detectFormat, fileInTar } from './archive.ts';
export { cacheKeyOf, type Extension, needsNewPull, type RemoteModule, readExtension } from './extension.ts';
export {
  type Challenge,
  type Credential,
  findCredential,
  findWasmLayer,
  type ImageReference,
  imageInIndex,
  isPublicHost,
  manifestTypes,
  parseChallenge,
  parseImage,
} from './image.ts';
