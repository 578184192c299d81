// Public API of the workload's identity: source of the certificate, renewal, and the SDS server's messages.

export { createCsr, type Identity, type KeyKind, type Signer, spiffeId } from './csr.ts';
export {
  type AgentSource,
  agentSocket,
  type CaTarget,
  chooseIdentitySource,
  crlFile,
  filesSocket,
  type IdentitySource,
  type KeyPairFiles,
  type SourceSettings,
  socketFolder,
  tokenFile,
} from './identity-source.ts';
export { type KeyProvider, keyProviderOf } from './key-provider.ts';
export { identityLogLine } from './log-line.ts';
export {
  type IdentityEffect,
  type IdentityEvent,
  type IdentityInput,
  type IdentityPolicy,
  type IdentityState,
  type IssuedCertificate,
  identityDueMs,
  identityTransition,
  initialIdentity,
  trustedRoots,
} from './machine.ts';
export {
  certificateService,
  encodeCertificateRequest,
  encodeSecretResponse,
  type NamedSecret,
  readCertificateResponse,
  readSecretRequest,
  type Secret,
  secretService,
} from './messages.ts';
export { mergeRoots, pemCertificates, pemFile } from './pem.ts';
export type { Failure } from './renewal.ts';
export { parseSecretName, type RequestedSecret, rootsName, workloadName } from './secret-name.ts';
export { dueNames, newStream, onRequest, onSent, type SecretStream } from './secret-stream.ts';
