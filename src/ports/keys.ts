// The port for private keys and certificates.
import type { KeyKind, Signer } from '../core/sidecar/identity/index.ts';

export interface HostKeys {
  /**
   * Runs outside the main thread, because an RSA key takes 100 ms or more. `traditional` is PKCS#1 or SEC 1, as in
   * Istio.
   */
  readonly make: (kind: KeyKind, form: 'traditional' | 'pkcs8') => Promise<PrivateKey>;
  /** The first certificate of a PEM text; undefined if the text has none. */
  readonly certificate: (pem: string) => CertificateFacts | undefined;
  /** Returns why the key does not match the first certificate of the chain; undefined if it matches. */
  readonly pairProblem: (chain: string, key: string) => string | undefined;
  /** The SHA-256 of a PEM text in hexadecimal. Core's SHA-256 would need 100 ms for a CA bundle. */
  readonly fingerprint: (pem: string) => string;
}

export interface PrivateKey extends Signer {
  readonly pem: string;
}

export interface CertificateFacts {
  readonly expiresMs: number;
}
