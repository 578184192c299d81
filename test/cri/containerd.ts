// Starts and stops the rig's containerd without a kubelet, because a kubelet removes sandboxes that it did not create.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { join, resolve } from 'node:path';
import { layout } from '../rig/layout.ts';

const rig = resolve(import.meta.dirname, '../rig/main.ts');

export function containerdUp(): void {
  execFileSync(process.execPath, [rig, 'up', '--containerd'], { stdio: ['ignore', 'ignore', 'inherit'] });
}

export function containerdDown(): void {
  execFileSync(process.execPath, [rig, 'down'], { stdio: 'ignore' });
}

/** Runs ctr, containerd's client, in the namespace `k8s.io`. */
export function ctr(...args: readonly string[]): string {
  return execFileSync(process.execPath, [rig, 'ctr', ...args], { encoding: 'utf8' });
}

/**
 * Listens on a second socket that leads to containerd. After `cut`, its clients see a runtime that has crashed.
 * @param onRequest gets each part of a request before containerd does
 */
export async function startRelay(
  onRequest: (chunk: Buffer, client: Socket) => void = () => {},
): Promise<{ readonly path: string; cut(): void }> {
  const path = join(layout.run, 'relay.sock');
  const sockets: Socket[] = [];
  const server = createServer((client) => {
    const upstream = connect(layout.containerdSocket);
    // A killed client resets its connection.
    for (const socket of [client, upstream]) sockets.push(socket.on('error', () => {}));
    client.on('data', (chunk: Buffer) => onRequest(chunk, client));
    client.pipe(upstream, { end: false }).pipe(client);
  });
  await once(server.listen(path), 'listening');
  const cut = () => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  return { path, cut };
}
