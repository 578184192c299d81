// `agent-client.ts PORT NAME` uses the ports of the agent: it checks readiness, and resolves a name of the mesh. At SIGTERM it prints
// the same result as `client.ts`.
import { Resolver } from 'node:dns/promises';
import { setTimeout as sleep } from 'node:timers/promises';

const [port, name = ''] = process.argv.slice(2);
// Two tries, as in libc: the kernel drops a datagram that arrives just as its socket closes.
const resolver = new Resolver({ timeout: 5000, tries: 2 });
resolver.setServers(['203.0.113.53']);
const lost: string[] = [];
let sent = 0;

process.once('SIGTERM', () => {
  const result = { sent, seconds: Math.round(process.uptime()), lost: lost.length, first: lost.slice(0, 20) };
  process.stdout.write(`${JSON.stringify(result)}\n`);
});
process.stdout.write('sending\n');
for (; ; sent += 2)
  await Promise.all([checkReadiness(), resolver.resolve4(name), sleep(20)]).catch((error: Error) =>
    lost.push(`${new Date().toISOString()} ${error.message} ${String(error.cause)}`),
  );

async function checkReadiness(): Promise<void> {
  const response = await fetch(`http://127.0.0.1:${port}/healthz/ready`);
  const text = await response.text();
  if (!response.ok) throw new Error(text);
}
