// Updates that fail while the old Envoy does not answer. SIGSTOP stands for a large push, which blocks it for half a minute.
import { execFileSync } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../istiod/mesh.ts';
import type { Machine } from '../vm/machine.ts';
import type { Scene } from './faults.ts';

/** Longer than istiod keeps the entry of a disconnected proxy, and longer than mxagent waits for an answer. */
const blockedMs = 15_000;

/** The new proxy takes the WorkloadEntry, and then crashes. */
export async function crashWhileBlocked({ machine }: Scene, hasTakenEntry: () => boolean): Promise<void> {
  await whileBlocked(machine, async () => {
    await eventually('the new proxy has the entry', hasTakenEntry);
    process.kill(envoyOf(machine, '1-31-0'), 'SIGKILL');
    await machine.logs(/1-31-0 failed: its agent ended/);
    await sleep(blockedMs);
  });
  await restoreTag(machine);
}

/** Only a comparison with the old proxy shows that the new one lacks keys. */
export async function loseKeysWhileBlocked({ mesh, machine }: Scene): Promise<void> {
  const key = generateKeyPairSync('rsa', { modulusLength: 2048 }).publicKey.export({ format: 'jwk' });
  const rule = (revision: string, keys: object): object => ({
    apiVersion: 'security.istio.io/v1',
    kind: 'RequestAuthentication',
    metadata: { name: `for-${revision}`, namespace: 'shop', labels: { 'istio.io/rev': revision } },
    spec: { jwtRules: [{ issuer: 'login', ...keys }] },
  });
  mesh.apply(
    rule('1-32-0', { jwks: JSON.stringify({ keys: [key] }) }),
    rule('1-31-0', { jwksUri: 'http://127.0.0.1:9' }),
  );
  await whileBlocked(machine, () => sleep(2 * blockedMs));
  await machine.logs(/1-31-0 failed: the new proxy lacks the keys/);
  mesh.kubectl('-n', 'shop', 'delete', 'requestauthentication', '--all');
  await restoreTag(machine);
}

/** Begins an update from 1-32-0 to 1-31-0, and stops the old Envoy after the trial. */
async function whileBlocked(machine: Machine, meanwhile: () => Promise<void>): Promise<void> {
  const old = envoyOf(machine, '1-32-0');
  machine.setTag('1-31-0');
  await machine.logs(/now joining/);
  process.kill(old, 'SIGSTOP');
  await meanwhile().finally(() => process.kill(old, 'SIGCONT'));
}

async function restoreTag(machine: Machine): Promise<void> {
  machine.setTag('1-32-0');
  await machine.reports('1-32-0');
  await eventually('one proxy runs', () => machine.status().proxies.length === 1);
}

function envoyOf(machine: Machine, revision: string): number {
  const agent = machine.status().proxies.find((each) => each.revision === revision);
  return Number(execFileSync('pgrep', ['--parent', String(agent?.pid), 'envoy'], { encoding: 'utf8' }));
}
