// Writes lines to stdout or stderr. Envoy's access log fills the same pipe as soon as its reader stalls, and a write that waited
// would also stop the agent's probes and DNS.
import { constants, fstatSync, openSync, writeSync } from 'node:fs';

type Output = NodeJS.WriteStream & { readonly fd: number };
type Print = (line: string) => void;

/** Further lines are dropped. */
const maxWaitingBytes = 2 ** 20;
const retryMs = 100;
const triesAtExit = 50;

/** Ignores errors, so that a closed log does not end the proxy. Node reports them as events, Bun as exceptions. */
export function printer(stream: Output): Print {
  if (stream.listenerCount('error') === 0) stream.on('error', () => undefined);
  let print: Print | undefined;
  return (line) => {
    try {
      print ??= pipePrinter(stream.fd) ?? ((text) => void stream.write(text));
      print(`${line}\n`);
    } catch {
      // The reader of the log is gone.
    }
  };
}

/** Keeps what a full pipe does not take. Undefined if the file is not a pipe that this process may open. */
function pipePrinter(fd: number): Print | undefined {
  const own = openAgain(fd);
  if (own === undefined) return undefined;
  let waiting: Buffer = Buffer.of();
  const flush = (): void => {
    waiting = writeSome(own, waiting);
    if (waiting.length > 0) setTimeout(flush, retryMs).unref();
  };
  process.once('exit', () => {
    const pause = new Int32Array(new SharedArrayBuffer(4));
    for (let tries = 0; waiting.length > 0 && tries < triesAtExit; tries++) {
      Atomics.wait(pause, 0, 0, retryMs);
      waiting = writeSome(own, waiting);
    }
  });
  return (text) => {
    const isIdle = waiting.length === 0;
    if (waiting.length < maxWaitingBytes) waiting = Buffer.concat([waiting, Buffer.from(text)]);
    if (isIdle) flush();
  };
}

/** O_NONBLOCK on the inherited descriptor would also apply to Envoy. */
function openAgain(fd: number): number | undefined {
  try {
    return fstatSync(fd).isFIFO()
      ? openSync(`/proc/self/fd/${fd}`, constants.O_WRONLY | constants.O_NONBLOCK)
      : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the rest; nothing if the reader is gone. */
function writeSome(fd: number, bytes: Buffer): Buffer {
  try {
    return bytes.subarray(writeSync(fd, bytes));
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EAGAIN' ? bytes : Buffer.of();
  }
}
