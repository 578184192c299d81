// A replica of the mover as a process of this machine, with the rights of its account.
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { cli, environment, kubeconfigOf, until } from './kube.ts';

export interface MoverProcess {
  readonly child: ChildProcess;
  readonly log: () => string;
  /** Waits until the log has the text. */
  readonly logs: (text: string) => Promise<void>;
}

/** It is killed when the signal aborts. */
export function startMover(signal: AbortSignal, ...flags: readonly string[]): MoverProcess {
  const env = { ...environment(), KUBECONFIG: kubeconfigOf('fairway-system', 'fairway-mover') };
  const child = spawn(process.execPath, [cli, 'mover', 'serve', '--metrics-port', '0', ...flags], { env });
  signal.addEventListener('abort', () => child.kill('SIGKILL'));
  let log = '';
  child.stderr.on('data', (chunk: Buffer) => (log += String(chunk)));
  return { child, log: () => log, logs: (text) => until(text, () => log.includes(text)).catch(() => assert.fail(log)) };
}
