// Verifies the certificate of a server with the rules of Go's crypto/x509, which Istio and Kubernetes use.
import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { ConnectionOptions } from 'node:tls';

/**
 * Unlike Node, Go trusts each given certificate, also one that is not a root. It ignores the common name, and accepts
 * `*` only as a whole label.
 * @param name the server's name or IP address
 */
export function goTrust(name: string): ConnectionOptions {
  // A name in the handshake has no dot at its end (RFC 6066).
  const whole = name.replace(/\.$/, '');
  return {
    allowPartialTrustChain: true,
    ...(isIP(name) === 0 ? { servername: whole } : {}),
    checkServerIdentity: (_, { raw }) =>
      isNamed(new X509Certificate(raw), whole)
        ? undefined
        : new Error(`${name} is not among its subject alternative names`),
  };
}

function isNamed(certificate: X509Certificate, name: string): boolean {
  if (isIP(name) !== 0) return certificate.checkIP(name) !== undefined;
  // OpenSSL's wildcard does not match `_`, so this looks for two literal names: `a.b.c` and `*.b.c`.
  return [name, name.replace(/^[^.]+/, '*')].some(
    (each) => certificate.checkHost(each, { subject: 'never', wildcards: false }) !== undefined,
  );
}
