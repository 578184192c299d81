// Clients for each kind of traffic. A call is lost if it gets no complete response with status 200, or if its stream or WebSocket ends before
// the application or the client closes it. Only refused HTTP/2 streams are retried, because the server has not processed them (RFC 9113, 8.7).
import { Agent, get } from 'node:http';
import { type ClientHttp2Session, connect, constants, type OutgoingHttpHeaders } from 'node:http2';
import { text } from 'node:stream/consumers';

export interface Answer {
  readonly status: number;
  readonly headers: object;
  readonly body: string;
}

export interface Caller {
  /** Resolves with the complete answer; rejects with the reason if the call is lost. */
  readonly call: () => Promise<string>;
  readonly close: () => void;
}

/** `new-connections` is HTTP/1.1 with a connection for each call. A WebSocket ends after `?talkMs=`, by default 15 s. */
export type Kind = 'http1' | 'new-connections' | 'http2' | 'grpc' | 'websocket';

const timeoutMs = 120_000;

export function callerOf(kind: Kind, url: string): Caller {
  switch (kind) {
    case 'http1':
    case 'new-connections':
      return http1(url, kind === 'http1');
    case 'http2':
    case 'grpc':
      return http2(url, kind === 'grpc' ? grpcHeaders : {});
    case 'websocket':
      return { call: () => conversation(url), close: () => undefined };
  }
}

/** One request over HTTP/1.1. */
export function ask(url: string, agent: Agent): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const request = get(url, { agent, timeout: timeoutMs }, (response) => {
      const { statusCode = 0, headers } = response;
      text(response).then((body) => resolve({ status: statusCode, headers, body }), reject);
    });
    request.on('timeout', () => request.destroy(new Error(`no answer within ${timeoutMs} ms`)));
    let history = '';
    request.on('socket', (socket) => {
      const lastMs = lastUseMs.get(socket);
      if (lastMs !== undefined)
        history = ` on a connection last used ${Math.round(performance.now() - lastMs)} ms before`;
      lastUseMs.set(socket, performance.now());
    });
    request.on('error', (cause) => reject(history === '' ? cause : new Error(cause.message + history, { cause })));
  });
}

/** A drain closes only connections that carry a request, so the time shows whether it could have closed one. */
const lastUseMs = new WeakMap<object, number>();

/** Checks that an answer is complete: all answers, also streams, end with JSON. */
function complete({ status, body }: Pick<Answer, 'status' | 'body'>): string {
  if (status !== 200) throw new Error(`status ${status} ${body}`);
  if (!body.endsWith('}')) throw new Error(`no end: ${body.length} bytes`);
  return body;
}

function http1(url: string, keepAlive: boolean): Caller {
  const agent = new Agent({ keepAlive });
  return { call: async () => complete(await ask(url, agent)), close: () => agent.destroy() };
}

const grpcHeaders = { ':method': 'POST', 'content-type': 'application/grpc', te: 'trailers' };

/** Uses four sessions in turn. After GOAWAY a session is replaced and finishes its running requests. */
function http2(url: string, headers: OutgoingHttpHeaders): Caller {
  const { origin, pathname } = new URL(url);
  const open = (): ClientHttp2Session => connect(origin).on('error', () => undefined);
  const sessions = Array.from({ length: 4 }, open);
  let turn = 0;
  const next = (): ClientHttp2Session => {
    turn = (turn + 1) % sessions.length;
    const session = sessions[turn];
    if (session !== undefined && !session.closed && !session.destroyed) return session;
    const replaced = open();
    sessions[turn] = replaced;
    return replaced;
  };
  const call = async (): Promise<string> => {
    for (let tries = 0; tries <= sessions.length; tries++) {
      const answer = await askStream(next(), { ...headers, ':path': pathname });
      if (answer !== 'refused') return complete(answer);
    }
    throw new Error('all sessions refused the request');
  };
  return { call, close: () => sessions.forEach((session) => session.destroy()) };
}

/** A gRPC call has its result in the trailers. */
function askStream(
  session: ClientHttp2Session,
  request: OutgoingHttpHeaders,
): Promise<Pick<Answer, 'status' | 'body'> | 'refused'> {
  return new Promise((resolve, reject) => {
    const stream = session.request(request, { endStream: true });
    let [status, body, ended, isComplete] = [0, '', false, request['te'] === undefined];
    stream.setTimeout(timeoutMs, () => stream.close(constants.NGHTTP2_CANCEL));
    stream.setEncoding('utf8');
    stream.on('response', (headers) => (status = headers[':status'] ?? 0));
    stream.on('trailers', (trailers) => (isComplete = trailers['grpc-status'] === '0'));
    stream.on('data', (chunk: string) => (body += chunk));
    stream.on('end', () => (ended = true));
    const isRefused = (): boolean => stream.rstCode === constants.NGHTTP2_REFUSED_STREAM;
    stream.on('error', (error) => (isRefused() ? resolve('refused') : reject(error)));
    stream.on('close', () => {
      if (isRefused()) resolve('refused');
      else if (ended && isComplete && stream.rstCode === constants.NGHTTP2_NO_ERROR) resolve({ status, body });
      else reject(new Error(`reset with ${stream.rstCode} after ${body.length} bytes`));
    });
  });
}

const everyMs = 500;
const [normal, goingAway] = [1000, 1001] as const;

/** The client closes the WebSocket after some time, but not before the first echo; the application may do so earlier. */
function conversation(url: string): Promise<string> {
  const talkMs = Number(new URL(url).searchParams.get('talkMs') ?? 15_000);
  return new Promise((resolve, reject) => {
    const socket = new WebSocket(url);
    let [heard, enough] = [0, false];
    const talk = setInterval(() => {
      if (socket.readyState === WebSocket.OPEN) socket.send('are you there?');
    }, everyMs);
    let hangUp = setTimeout(() => socket.close(), timeoutMs);
    const startedMs = performance.now();
    const end = (): void => {
      const isSlow = heard === 0 && performance.now() - startedMs < timeoutMs;
      if (isSlow) return void (hangUp = setTimeout(end, everyMs));
      enough = true;
      socket.close(normal);
    };
    socket.addEventListener('open', () => {
      clearTimeout(hangUp);
      hangUp = setTimeout(end, talkMs);
    });
    socket.addEventListener('message', () => heard++);
    socket.addEventListener('close', ({ code }) => {
      clearInterval(talk);
      clearTimeout(hangUp);
      const isComplete = code === goingAway || (enough && code === normal && heard > 0);
      if (isComplete) resolve('');
      else reject(new Error(`closed with ${code} after ${heard} echoes`));
    });
  });
}
