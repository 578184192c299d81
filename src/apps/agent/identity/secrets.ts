// Finds a secret by its name: the workload's certificate, the trusted roots, or certificates in files.
import {
  type AgentSource,
  crlFile,
  type KeyProvider,
  mergeRoots,
  type NamedSecret,
  parseSecretName,
  type Secret,
} from '../../../core/sidecar/identity/index.ts';
import type { Host } from '../../../ports/host.ts';
import type { FileSecrets } from './files.ts';
import type { WorkloadCertificate } from './workload.ts';

export interface Secrets {
  /** Undefined: it does not exist, or not yet. */
  readonly get: (name: string) => NamedSecret | undefined;
  /** Called when the last subscription of a secret has ended. */
  readonly forget: (name: string) => void;
}

export interface SecretSources {
  readonly host: Host;
  readonly files: FileSecrets;
  /** Undefined: another program serves the workload's certificate. */
  readonly agentSource: AgentSource | undefined;
  /** Undefined: Envoy signs with the key itself. */
  readonly keyProvider: KeyProvider | undefined;
  readonly usesCrl: boolean;
  /** Undefined: nothing comes from a CA. */
  readonly workload: WorkloadCertificate | undefined;
  /** The trust anchors of the control plane, in PEM. They are added to a root from a file. */
  readonly anchors: () => string;
}

export function secretsFrom(sources: SecretSources): Secrets {
  const versionOf = versions(sources.host);
  return {
    get: (name) => {
      const secret = secretOf(sources, name);
      if (secret === undefined) return undefined;
      const version = versionOf(secret);
      if (secret.kind === 'roots' && hasCrl(sources))
        return { name, version: `${version}-crl`, secret: { ...secret, crlFile } };
      return { name, version, secret: withKeyProvider(sources, secret) };
    },
    forget: sources.files.forget,
  };
}

function withKeyProvider({ keyProvider }: SecretSources, secret: Secret): Secret {
  return secret.kind === 'pair' && keyProvider !== undefined ? { ...secret, provider: keyProvider } : secret;
}

function secretOf(sources: SecretSources, name: string): Secret | undefined {
  const resource = parseSecretName(name);
  switch (resource.kind) {
    case 'workload':
      return workloadPair(sources);
    case 'roots':
      return trustedRoots(sources);
    case 'key-pair':
      return sources.files.pair({ chain: resource.certificate, key: resource.key }, name);
    case 'root-file':
      // The system's roots are large and often named, so they must not wait for the files of a tenant.
      return sources.files.roots(resource.path, systemFiles.includes(resource.path) ? undefined : name);
    case 'system-roots':
      return systemRoots(sources);
    case 'malformed':
      return undefined;
  }
}

function workloadPair({ agentSource, files, workload }: SecretSources): Secret | undefined {
  if (agentSource === undefined) return undefined;
  if (agentSource.keyPair !== undefined) return files.pair(agentSource.keyPair);
  const certificate = workload?.certificate();
  return certificate === undefined ? undefined : { kind: 'pair', chain: certificate.chain, key: certificate.key };
}

function trustedRoots(sources: SecretSources): Secret | undefined {
  const { agentSource, files, workload } = sources;
  if (agentSource === undefined) return undefined;
  if (agentSource.roots !== undefined) return withAnchors(sources, files.roots(agentSource.roots));
  const pem = workload?.roots();
  return pem === undefined ? undefined : { kind: 'roots', pem, crlFile: undefined };
}

function withAnchors({ anchors }: SecretSources, secret: Secret | undefined): Secret | undefined {
  return secret?.kind === 'roots' && anchors() !== ''
    ? { ...secret, pem: mergeRoots([secret.pem, anchors()]) }
    : secret;
}

/** A CA that revokes certificates writes its list to this file, and Envoy reads it. */
function hasCrl({ host, usesCrl }: SecretSources): boolean {
  return usesCrl && host.files.exists(crlFile);
}

/** Where Linux distributions keep the trusted roots, the common places first. */
const systemFiles = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/pki/tls/cacert.pem',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/cert.pem',
  '/usr/local/etc/ssl/cert.pem',
  '/etc/ssl/certs/ca-certificates',
];

function systemRoots(sources: SecretSources): Secret | undefined {
  const path = systemFiles.find((file) => sources.host.files.exists(file));
  return path === undefined ? undefined : sources.files.roots(path);
}

/**
 * A version is a hash without the key, so that it reveals nothing about it. A key never changes without its certificate.
 * The content of a file is hashed only once, because a tenant can spell its path in thousands of ways.
 */
function versions({ keys }: Host): (secret: Secret) => string {
  const known = new WeakMap<Secret, string>();
  return (secret) =>
    known.getOrInsertComputed(secret, () =>
      keys.fingerprint(secret.kind === 'pair' ? secret.chain : secret.pem).slice(0, 16),
    );
}
