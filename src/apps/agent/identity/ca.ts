// Requests certificates from a CA with Istio's certificate service. Each call opens a new connection with the root,
// token and client certificate that the files hold at that moment: all of them are rotated, and calls are hours apart.
import {
  type CaTarget,
  certificateService,
  createCsr,
  encodeCertificateRequest,
  type Failure,
  type Identity,
  type IdentityInput,
  type KeyKind,
  pemFile,
  readCertificateResponse,
  tokenFile,
} from '../../../core/sidecar/identity/index.ts';
import type { GrpcAnswer, GrpcTarget } from '../../../ports/grpc.ts';
import type { Host } from '../../../ports/host.ts';
import type { PrivateKey } from '../../../ports/keys.ts';
import { connectTimeoutMs, tlsFrom } from '../grpc-tls.ts';

/** Contents of each certificate request. */
export interface CertificateRequests {
  readonly identity: Identity;
  readonly keyKind: KeyKind;
  readonly keyForm: 'traditional' | 'pkcs8';
  /** The CA may issue a certificate with another lifetime. */
  readonly lifetimeMs: number;
  readonly signer: string;
  readonly sendsToken: boolean;
  /** Metadata of each call, in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly keepalive?: GrpcTarget['keepalive'];
}

/** Requests a certificate; with `same`, for the key of the previous request. */
export type RequestCertificate = (key: 'new' | 'same') => Promise<CertificateResponse>;

export type CertificateResponse = Extract<IdentityInput, { kind: 'issued' | 'failed' }>;

/** A new request would join the end of the queue of a slow CA, so the limit is long. Pings detect a CA that is gone. */
const callTimeoutMs = 5 * 60_000;
const maxResponseBytes = 2 ** 20;

export function certificateRequester(host: Host, ca: CaTarget, requests: CertificateRequests): RequestCertificate {
  let key: PrivateKey | undefined;
  return async (keyChoice) => {
    if (keyChoice === 'new' || key === undefined) key = await host.keys.make(requests.keyKind, requests.keyForm);
    const target = connectionTo(ca, host);
    if (typeof target === 'string') return refused(target, 'permanent');
    const answer = await call(host, target, requests, createCsr(requests.identity, key));
    return answer.kind === 'failed' ? callFailed(answer) : checkIssued(host, answer.message, key);
  };
}

async function call(host: Host, target: GrpcTarget, requests: CertificateRequests, csr: string): Promise<GrpcAnswer> {
  const { lifetimeMs, signer, headers, sendsToken, keepalive } = requests;
  const token = sendsToken ? (host.files.read(tokenFile)?.trim() ?? '') : '';
  const message = encodeCertificateRequest({ csr, validitySeconds: lifetimeMs / 1000, signer });
  const metadata = token === '' ? headers : { ...headers, authorization: `Bearer ${token}` };
  const channel = host.grpc.connect({ ...target, keepalive });
  try {
    return await channel.unary(`/${certificateService}/CreateCertificate`, message, {
      metadata,
      timeoutMs: callTimeoutMs,
      maxBytes: maxResponseBytes,
    });
  } finally {
    channel.close();
  }
}

/** Returns a message if a file for the connection is missing or cannot be used. */
function connectionTo({ host: name, port, tls: files }: CaTarget, host: Host): GrpcTarget | string {
  const tls = files === undefined ? undefined : tlsFrom(files, host);
  return typeof tls === 'string' ? tls : { at: { kind: 'tcp', host: name, port }, tls, connectTimeoutMs };
}

function callFailed({ status }: Extract<GrpcAnswer, { kind: 'failed' }>): CertificateResponse {
  return refused(`${status.code}: ${status.message}`, transientCodes.has(status.code) ? 'transient' : 'permanent');
}

/** Status codes that are retried, as in Istio's agent (pkg/security/retry.go). */
const transientCodes = new Set<string>([
  'CANCELLED',
  'DEADLINE_EXCEEDED',
  'RESOURCE_EXHAUSTED',
  'ABORTED',
  'INTERNAL',
  'UNAVAILABLE',
]);

function checkIssued({ keys, clock }: Host, message: Uint8Array, key: PrivateKey): CertificateResponse {
  const certificates = readCertificateResponse(message);
  if (certificates === undefined) return refused('the response contains no certificate chain', 'permanent');
  const chain = pemFile(certificates);
  const facts = keys.certificate(chain);
  if (facts === undefined) return refused('the response contains a certificate that cannot be parsed', 'permanent');
  const problem = keys.pairProblem(chain, key.pem);
  if (problem !== undefined) return refused(problem, 'permanent');
  const root = pemFile(certificates.slice(-1));
  const validity = { createdMs: clock.wallMs(), expiresMs: facts.expiresMs };
  return { kind: 'issued', issued: { chain, key: key.pem, root, ...validity } };
}

function refused(problem: string, failure: Failure): CertificateResponse {
  return { kind: 'failed', problem, failure };
}
