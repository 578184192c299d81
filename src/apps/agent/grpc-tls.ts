// TLS settings for gRPC connections to the control plane and the CA. Roots and certificates are rotated, so the files
// are read again for each connection. While a writer has replaced only some of them, the connection is not made; the
// next attempt reads them again.
import { pemCertificates, pemFile } from '../../core/sidecar/identity/index.ts';
import type { GrpcTls, TlsLimits } from '../../ports/grpc.ts';
import type { Host } from '../../ports/host.ts';

/** Includes the DNS lookup and the handshake, as in Go's gRPC. If the first name server is down, the lookup takes 5 s. */
export const connectTimeoutMs = 20_000;

export interface TlsFiles {
  readonly serverName: string;
  /** Undefined: the roots that the operating system trusts. */
  readonly rootFile: string | undefined;
  readonly clientFiles: { readonly chain: string; readonly key: string } | undefined;
}

/** Returns a message if a file is missing or cannot be used. */
export function tlsFrom(
  { serverName, rootFile, clientFiles }: TlsFiles,
  host: Pick<Host, 'files' | 'keys' | 'clock'>,
): GrpcTls | string {
  const { files, keys, clock } = host;
  const roots = rootFile === undefined ? undefined : files.read(rootFile);
  if (rootFile !== undefined && roots === undefined) return `the root is missing: ${rootFile}`;
  const trusted = roots === undefined ? [] : readableCertificates(roots, keys);
  if (roots !== undefined && trusted.length === 0) return `no certificate can be read in the root: ${rootFile}`;
  const chain = clientFiles === undefined ? undefined : files.read(clientFiles.chain);
  const key = clientFiles === undefined ? undefined : files.read(clientFiles.key);
  const tls = { roots: roots === undefined ? undefined : pemFile(trusted), serverName };
  // Without a valid client certificate the server can still authenticate the agent by its token.
  if (clientFiles === undefined || chain === undefined || key === undefined) return tls;
  if ((keys.certificate(chain)?.expiresMs ?? 0) <= clock.wallMs()) return tls;
  const problem = keys.pairProblem(chain, key);
  return problem === undefined
    ? { ...tls, client: { chain, key } }
    : `${clientFiles.chain} and ${clientFiles.key} cannot be used: ${problem}`;
}

/** The certificates of a PEM file, without those that cannot be parsed. */
export function readableCertificates(pem: string, keys: Host['keys']): readonly string[] {
  return pemCertificates(pem).filter((certificate) => keys.certificate(certificate) !== undefined);
}

/** Cipher suites for TLS 1.2. Envoy's gRPC connections use them too. */
export const fipsCiphers =
  'ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-RSA-AES128-GCM-SHA256:ECDHE-ECDSA-AES256-GCM-SHA384:ECDHE-RSA-AES256-GCM-SHA384';

/** TLS options that each COMPLIANCE_POLICY allows (istio/istio pkg/model/fips.go). */
const limitsOf: Readonly<Record<'fips-140-2' | 'fips-140-3', TlsLimits>> = {
  'fips-140-2': { maxVersion: 'TLSv1.2', ciphers: fipsCiphers, ecdhCurve: 'P-256' },
  'fips-140-3': {
    maxVersion: 'TLSv1.3',
    ciphers: `TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:${fipsCiphers}`,
    ecdhCurve: 'P-256:P-384',
  },
};

/** Returns the host with gRPC connections that are limited to what a compliance policy allows. */
export function withTlsLimits(host: Host, policy: '' | keyof typeof limitsOf): Host {
  if (policy === '') return host;
  const limits = limitsOf[policy];
  return {
    ...host,
    grpc: {
      ...host.grpc,
      connect: ({ tls, ...target }) =>
        host.grpc.connect({ ...target, tls: tls === undefined ? undefined : { ...tls, limits } }),
    },
  };
}
