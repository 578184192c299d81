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

export function outputCertificates(output: OutputFolder, secrets: Pick<Secrets, 'get'>, context: Context): OutputFiles {
  let cancelRetry = (): void => undefined;
  const write = (): void => {
    cancelRetry();
    if (!writeFiles(output, secrets, context)) cancelRetry = context.host.clock.after(retryMs, write);
  };
  return { write, stop: () => cancelRetry() };
}

/**
 * Replaces each file atomically, the key first, as Istio's agent does. Returns false if a file could not be written.
 * If the chain fails, it tries to restore the old key, because a VM whose token has expired needs a pair that matches.
 */
function writeFiles({ folder, mode }: OutputFolder, secrets: Pick<Secrets, 'get'>, { host, log }: Context): boolean {
  const write = (name: string, text: string): boolean => {
    const path = `${folder}/${name}`;
    const problem = host.files.read(path) === text ? undefined : host.files.write(path, text, { mode });
    if (problem !== undefined) log('error', 'cannot write a certificate file', { path, problem });
    return problem === undefined;
  };
  const [pair, roots] = [secrets.get(workloadName)?.secret, secrets.get(rootsName)?.secret];
  const oldKey = host.files.read(`${folder}/key.pem`);
  const hasPair = pair?.kind !== 'pair' || (write('key.pem', pair.key) && write('cert-chain.pem', pair.chain));
  if (!hasPair && oldKey !== undefined) write('key.pem', oldKey);
  const hasRoots = roots?.kind !== 'roots' || write('root-cert.pem', roots.pem);
  return hasPair && hasRoots;
}
