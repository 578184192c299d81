// OUTPUT_CERTS: writes the workload's certificate to files, for other containers and for the next start of an agent on
// a VM.
import { rootsName, workloadName } from '../../../core/sidecar/identity/index.ts';
import type { Context } from '../part.ts';
import type { Secrets } from './secrets.ts';

export interface OutputFolder {
  readonly folder: string;
  readonly mode: 0o644 | 0o600;
}

export interface OutputFiles {
  /** Writes the files that differ. If a write fails (a full disk), it is repeated every minute. */
  readonly write: () => void;
  readonly stop: () => void;
}

const retryMs = 60_000;

export function outputCertificates(output: OutputFolder, secrets: Secrets, context: Context): OutputFiles {
  let cancelRetry = (): void => undefined;
  const write = (): void => {
    cancelRetry();
    if (!writeFiles(output, secrets, context)) cancelRetry = context.host.clock.after(retryMs, write);
  };
  return { write, stop: () => cancelRetry() };
}

/**
 * Replaces each file atomically, the key first, as Istio's agent does. Returns false if a file could not be written.
 */
function writeFiles({ folder, mode }: OutputFolder, secrets: Secrets, { host, log }: Context): boolean {
  const pair = secrets.get(workloadName)?.secret;
  const roots = secrets.get(rootsName)?.secret;
  const files: (readonly [name: string, text: string])[] = [];
  if (pair?.kind === 'pair') files.push(['key.pem', pair.key], ['cert-chain.pem', pair.chain]);
  if (roots?.kind === 'roots') files.push(['root-cert.pem', roots.pem]);
  let isComplete = true;
  for (const [name, text] of files) {
    const path = `${folder}/${name}`;
    if (host.files.read(path) === text) continue;
    const problem = host.files.write(path, text, { mode });
    if (problem === undefined) continue;
    log('error', 'cannot write a certificate file', { path, problem });
    isComplete = false;
  }
  return isComplete;
}
