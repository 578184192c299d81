// Creates a pod's network: a veth pair between the pod's namespace and this machine, one address per pod, and routes on
// both sides. The kernel removes all of it with the namespace, also after kill -9.
import { randomBytes } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import { runTool } from './children.ts';

/** The machine's address for all pods. It is link-local and the same on each interface. */
export const gateway = '169.254.86.1';
const prefix = '10.246.86.';
const firstHost = 2;
const lastHost = 254;

/** Connects the network namespace of a process and returns the pod's address. */
export async function connectPod(pid: number): Promise<string> {
  const link = `fw${randomBytes(4).toString('hex')}`;
  await runTool(['ip', 'link', 'add', link, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', String(pid)]);
  await runTool(['ip', '-batch', '-'], `addr add ${gateway}/32 dev ${link}\nlink set ${link} up\n`);
  const address = await allocateAddress(link);
  const inside = [
    'link set lo up',
    `addr add ${address}/32 dev eth0`,
    'link set eth0 up',
    `route add ${gateway} dev eth0 scope link`,
    `route add default via ${gateway}`,
  ];
  await runTool(['nsenter', '-t', String(pid), '-n', 'ip', '-batch', '-'], `${inside.join('\n')}\n`);
  // As with containerd 2, each user may listen on the ports below 1024.
  await runTool(['nsenter', '-t', String(pid), '-n', 'tee', '/proc/sys/net/ipv4/ip_unprivileged_port_start'], '0');
  // Forwarding between pods is enabled for these interfaces only.
  const forwarding = `/proc/sys/net/ipv4/conf/${link}/forwarding`;
  if (existsSync(forwarding)) writeFileSync(forwarding, '1');
  return address;
}

/**
 * Adds a route to the first free address. The kernel rejects a second route to the same address, also from another
 * fairway process.
 */
async function allocateAddress(link: string): Promise<string> {
  for (let host = firstHost; host <= lastHost; host++) {
    const address = `${prefix}${host}`;
    try {
      await runTool(['ip', 'route', 'add', `${address}/32`, 'dev', link, 'scope', 'link']);
      return address;
    } catch (error) {
      if (!(error instanceof Error && error.message.includes('File exists'))) throw error;
    }
  }
  throw new Error(`all addresses of ${prefix}0/24 are in use`);
}
