// Ends an agent that hangs. Its machine would have no DNS and no control plane. During a drain, its Envoy would never close its ports.
import type { Host } from '../../../ports/host.ts';
import { hangCheck, hangCheckMs } from '../hang-check.ts';
import { pause } from '../pause.ts';
import { portsOf } from './layout.ts';
import { isRunning, type Running } from './running.ts';

/** Returns when the agent has ended. */
export async function killIfHung(host: Host, proxy: Running, beforeKill: () => void): Promise<void> {
  const check = hangCheck(host, { host: '127.0.0.1', port: portsOf(proxy.slot).status });
  for (let isHung = false; isRunning(host, proxy); await pause(host, hangCheckMs)) {
    if (isHung) {
      beforeKill();
      return host.processes.kill(proxy.pid, 'SIGKILL');
    }
    isHung = await check();
  }
}
