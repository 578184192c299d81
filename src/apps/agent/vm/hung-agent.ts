// Ends a draining agent that hangs. Only the agent applies the drain deadline, so its Envoy would never close its ports.
import type { Host } from '../../../ports/host.ts';
import { pause } from '../pause.ts';
import { portsOf } from './layout.ts';
import { hasTimedOut, isRunning, type Running } from './running.ts';

const checkMs = 5000;
const mostTimeOuts = 6;

/** Returns when the agent has ended. A closed port is not a sign of a hang, because an agent may close it during its drain. */
export async function killIfHung(host: Host, proxy: Running): Promise<void> {
  const at = { host: '127.0.0.1', port: portsOf(proxy.slot).status, path: '/' };
  for (let timeOuts = 0; isRunning(host, proxy); await pause(host, checkMs)) {
    if (timeOuts === mostTimeOuts) return host.processes.kill(proxy.pid, 'SIGKILL');
    timeOuts = hasTimedOut(await host.net.fetch({ method: 'GET', ...at, timeoutMs: checkMs })) ? timeOuts + 1 : 0;
  }
}
