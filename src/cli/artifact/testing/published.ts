// A store with one published artifact, for tests.
import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { capture } from '../../testing/capture.ts';

/** Writes all files that an artifact needs. The bytes of `envoy` cannot be compressed. */
export function writeArtifactFiles(folder: string, envoyBytes = 200_000): void {
  mkdirSync(folder, { recursive: true });
  for (const name of ['agent', 'start.sh', 'intercept.sh'])
    writeFileSync(join(folder, name), `#!/bin/sh\n# ${name}\n`, { mode: 0o755 });
  writeFileSync(join(folder, 'envoy'), randomBytes(envoyBytes), { mode: 0o755 });
  writeFileSync(join(folder, 'bootstrap.json'), '{}\n');
  writeFileSync(join(folder, 'root-cert.pem'), '-----BEGIN CERTIFICATE-----\n');
  writeFileSync(join(folder, 'discovery-address'), 'istiod.example.com:15012\n');
}

/** Runs `fairway artifact LINE` and returns stdout. Throws if the exit code is not 0. */
export async function artifact(line: string, cwd: string, nowMs = Date.now()): Promise<string> {
  const { code, stdout, stderr } = await capture(['artifact', ...line.split(' ')], { cwd, nowMs });
  if (code !== 0) throw new Error(`fairway artifact ${line}: exit code ${code}\n${stderr}`);
  return stdout;
}

export const signing = '--store store --keys keys';

/** Creates `files`, `keys` and `store` in a folder, and publishes the artifact of 1-25-2. */
export async function publishOne(folder: string, nowMs = Date.now()): Promise<void> {
  writeArtifactFiles(join(folder, 'files'));
  await artifact(`init ${signing}`, folder, nowMs);
  await publishRevision('1-25-2', folder, nowMs);
}

export async function publishRevision(revision: string, folder: string, nowMs = Date.now()): Promise<void> {
  const path = await artifact(`build --revision ${revision} --platform linux-x64 --from files`, folder);
  await artifact(`publish ${path.trim()} ${signing}`, folder, nowMs);
}
