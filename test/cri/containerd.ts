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
 * @param unanswered the first request with this text is performed, but its client loses the connection
 */
export async function startRelay(unanswered?: string): Promise<{ readonly path: string; cut(): void }> {
  const path = join(layout.run, 'relay.sock');
  const sockets: Socket[] = [];
  let wanted = unanswered;
  const server = createServer((client) => {
    const upstream = connect(layout.containerdSocket);
    sockets.push(client, upstream);
    client.pipe(upstream, { end: false }).pipe(client);
    client.on('data', (chunk) => {
      if (wanted === undefined || !chunk.includes(wanted)) return;
      wanted = undefined;
      client.destroy();
    });
  });
  await once(server.listen(path), 'listening');
  const cut = () => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  return { path, cut };
}
