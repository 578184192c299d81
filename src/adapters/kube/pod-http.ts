// Sends HTTP requests to a pod's loopback interface through the API server, as `kubectl port-forward` does. Each request has its own
// connection.

import { request as httpRequest, type IncomingMessage } from 'node:http';
import { Duplex, PassThrough, type Readable, type Writable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { KubeConfig, PortForward } from '@kubernetes/client-node';
import { TransientError } from '../../core/std/errors.ts';
import type { PodHttp, PodRequest } from '../../ports/pod-http.ts';
import { failOnUpgrade } from '../node/fail-on-upgrade.ts';
import { countPassedBytes } from '../node/garbage.ts';
import { readText } from './read-text.ts';
import { takeTurns } from './take-turns.ts';

/**
 * @param timeoutMs for opening the connection and the answer together. It begins again after `beforeSend`.
 * @param idleMs if `beforeSend` takes longer, the request gets a new connection. Fairway's agent closes an idle one after 10 s.
 */
export function podHttp(config: KubeConfig, timeoutMs = 10_000, idleMs = 8000): PodHttp {
  const waitForTurn = takeTurns();
  return async function send(request): ReturnType<PodHttp> {
    const client = await import('@kubernetes/client-node');
    const [fromPod, toPod, problems] = [new PassThrough(), new PassThrough(), new PassThrough()];
    let signal = AbortSignal.timeout(timeoutMs);
    const fail = (cause: unknown) => Promise.reject(failureOf(request, cause, signal.aborted));
    const { namespace, pod, port, beforeSend } = request;
    const open = () => new client.PortForward(config).portForward(namespace, pod, [port], fromPod, problems, toPod);
    const socket = await within(signal, repeatRefused(open)).catch(fail);
    const failed = failureOn(socket, problems);
    readInTurns(socket, (resume) => waitForTurn(namespace, resume));
    try {
      const waitedMs = beforeSend === undefined ? 0 : await discardDuring(fromPod, beforeSend);
      if (beforeSend !== undefined) signal = AbortSignal.timeout(timeoutMs);
      if (waitedMs <= idleMs)
        return await Promise.race([exchange(request, join(fromPod, toPod), signal), failed]).catch(fail);
    } finally {
      fromPod.resume();
      socket.close();
    }
    return await send({ ...request, beforeSend: undefined });
  };
}

/** Discards the pod's data during the work, because the library would buffer it without a limit. Returns the duration in milliseconds. */
async function discardDuring(fromPod: Readable, work: () => Promise<void>): Promise<number> {
  const beganMs = performance.now();
  fromPod.resume();
  await work();
  fromPod.pause();
  return performance.now() - beganMs;
}

function failureOf({ namespace, pod, port, path }: PodRequest, cause: unknown, hasTimedOut: boolean): TransientError {
  // The query for Envoy's statistics is so long that `status` would cut off the reason.
  return new TransientError(`${namespace}/${pod}:${port}${path.split('?')[0]}: ${reasonOf(cause)}`, {
    cause,
    hasTimedOut,
  });
}

/** Rejects when the connection closes. The caller need not handle that. */
function failureOn(socket: Forwarded, problems: PassThrough): Promise<never> {
  socket.addEventListener('close', () => problems.end());
  const failed = text(problems).then((reason) => Promise.reject(new Error(reason || 'the connection was closed')));
  failed.catch(() => undefined);
  return failed;
}

type Forwarded = Awaited<ReturnType<PortForward['portForward']>>;

/** Tries again if the API server is overloaded, because callers would blame the pod. That is safe: nothing has been sent to the pod yet. */
async function repeatRefused(open: () => Promise<Forwarded>): Promise<Forwarded> {
  for (const delayMs of [100, 300, 600])
    try {
      return await open();
    } catch (cause) {
      if (!/server response: (?:429|5\d\d)/.test(reasonOf(cause))) throw cause;
      await sleep(delayMs);
    }
  return await open();
}

/** Otherwise long answers of a few pods delay all other work, also the renewal of a Lease. */
function readInTurns(socket: Forwarded, waitForTurn: (resume: () => void) => void): void {
  socket.addEventListener('message', () => {
    if (!socket.isPaused) waitForTurn(() => socket.resume());
    socket.pause();
  });
}

/** Closes a connection that opens too late. */
async function within<T extends { readonly close: () => void }>(signal: AbortSignal, opening: Promise<T>): Promise<T> {
  const { promise: expired, reject } = Promise.withResolvers<never>();
  const expire = (): void => {
    reject(new Error('the API server did not open the connection in time'));
    opening.then(
      (late) => late.close(),
      () => undefined,
    );
  };
  signal.addEventListener('abort', expire, { once: true });
  try {
    return await Promise.race([opening, expired]);
  } finally {
    signal.removeEventListener('abort', expire);
  }
}

/** The event of a refused WebSocket is not an Error, but has a message too. */
function reasonOf(cause: unknown): string {
  const { message = 'no connection' } = cause as { readonly message?: string };
  return message.replace(/^.*failed to connect to /s, '').slice(0, 200);
}

function join(readable: Readable, writable: Writable): Duplex {
  // Node's types allow this form only for web streams.
  return Duplex.from({ readable, writable } as never);
}

/** The pod is not trusted: parsed JSON can need 40 times the memory of its text, and many pods move at the same time. */
const maxBytes = 2 ** 20;

async function exchange(
  { port, method, path, onLines }: PodRequest,
  connection: Duplex,
  signal: AbortSignal,
): Promise<{ readonly status: number; readonly body: string }> {
  const { promise, resolve, reject } = Promise.withResolvers<IncomingMessage>();
  const headers = { host: `localhost:${port}`, connection: 'close' };
  failOnUpgrade(httpRequest({ method, path, headers, signal, createConnection: () => connection }))
    .on('response', resolve)
    .on('error', reject)
    .end();
  const response = await promise;
  const { statusCode: status = 0 } = response;
  const body = onLines !== undefined && status < 300 ? passLines(response, onLines) : readText(response, maxBytes);
  return { status, body: await body };
}

/** Returns the text after the last line break. */
async function passLines(response: Readable, onLines: (text: string) => void): Promise<string> {
  let rest = '';
  for await (const chunk of response.setEncoding('utf8') as AsyncIterable<string>) {
    const end = chunk.lastIndexOf('\n') + 1;
    if (end > 0) onLines(rest + chunk.slice(0, end));
    rest = end > 0 ? chunk.slice(end) : rest + chunk;
    if (rest.length > maxBytes) throw new RangeError(`a line is longer than ${maxBytes} characters`);
    countPassedBytes(chunk.length);
  }
  return rest;
}
