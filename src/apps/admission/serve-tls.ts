// Listens with the first certificate that there is, and uses each new one for new connections.
import { X509Certificate } from 'node:crypto';
import type { Log } from '../../ports/log.ts';
import { followFiles } from './follow-files.ts';
import type { Metrics } from './metrics.ts';
import { type Certificate, type Listener, type ListenOptions, listen } from './server.ts';

interface Options extends Omit<ListenOptions, 'certificate'> {
  /** Reads the certificate; may take as long as the first one needs. */
  readonly certificate: () => Promise<Certificate>;
  readonly pollMs: number;
  readonly metrics: Pick<Metrics, 'certificateEnd'>;
  readonly log: Log;
  readonly nowMs: () => number;
}

/** @throws UsageError if the first certificate does not match its key */
export async function serveTls(options: Options): Promise<Pick<Listener, 'port' | 'close'>> {
  const { certificate: read, pollMs, metrics, log, nowMs, ...rest } = options;
  const first = await read();
  const listener = await listen({ ...rest, certificate: first });
  let endMs = 0;
  const report = ({ cert }: Certificate): void => {
    const { validTo, serialNumber } = new X509Certificate(cert);
    endMs = Date.parse(validTo);
    metrics.certificateEnd.set(endMs / 1000);
    log.info({ serialNumber, validTo }, 'certificate loaded');
  };
  report(first);
  const following = followFiles({
    read,
    current: first,
    intervalMs: pollMs,
    onChange: (certificate) => {
      requireNotExpired(certificate, { endMs, nowMs: nowMs() });
      listener.useCertificate(certificate);
      report(certificate);
    },
    onError: (error) =>
      log.error({ error: String(error) }, 'cannot use the new certificate; the last one stays in use'),
  });
  return {
    port: listener.port,
    close: async (deadlineMs) => {
      following.stop();
      await listener.close(deadlineMs);
    },
  };
}

/** If the served certificate has expired too, the clock may be wrong, and the new one cannot be worse. */
function requireNotExpired({ cert }: Certificate, { endMs, nowMs }: Record<'endMs' | 'nowMs', number>): void {
  const { validTo } = new X509Certificate(cert);
  if (Date.parse(validTo) < nowMs && nowMs < endMs) throw new Error(`the certificate expired on ${validTo}`);
}
