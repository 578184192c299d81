// Crashes a real Envoy.
import { existsSync } from 'node:fs';

/** Envoy's signal handler hangs if the signal interrupts a log line, because both need the same lock. A second signal has no handler. */
export function crashEnvoy(pid: number): void {
  process.kill(pid, 'SIGSEGV');
  setTimeout(() => existsSync(`/proc/${pid}`) && process.kill(pid, 'SIGSEGV'), 2000).unref();
}
