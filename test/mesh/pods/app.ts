// A configurable application for tests. It answers after DELAY_MS with the request's headers (/ready at once), streams for DELAY_MS at
// /stream, answers gRPC calls with a stream of messages, and echoes messages of WebSockets. On SIGTERM it does what ON_TERM says: `exit` at once, `close` the listener and finish running
// requests, or `call-out`: make calls first, then close. It runs as process 1, which ignores signals without a handler.
import { createServer as createHttp1, get, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createHttp2, type Http2ServerRequest, type Http2ServerResponse } from 'node:http2';
import type { Server } from 'node:net';
import { hostname } from 'node:os';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { accept, type Peer } from './websocket.ts';

type Request = IncomingMessage | Http2ServerRequest;
type Response = ServerResponse | Http2ServerResponse;

const {
  DELAY_MS = '0',
  /** If not empty, running requests are answered as soon as the application closes. */
  LONG_POLL = '',
  PROTOCOL = 'http1',
  ON_TERM = 'exit',
  PORT = '8080',
  /** Time until the application listens. */
  START_MS = '0',
  /** Time from SIGTERM until WebSockets are closed with code 1001. */
  GOODBYE_MS = '0',
  /** The number of calls of `call-out`, their URL, and the URL that receives the result without passing the proxy. */
  CALLS = '100',
  CALL_URL = '',
  REPORT_URL = '',
  /** If not empty, /ready fails when a call to this URL fails. */
  READY_URL = '',
  /** The size of the answer to /large. */
  LARGE_BYTES = '0',
} = process.env;
const chunkMs = 250;
const calls = { count: Number(CALLS), everyMs: 100, timeoutMs: 20_000 } as const;
const goingAway = 1001;
const grpc = 'application/grpc';

/** Number of open responses, WebSockets and HTTP/2 sessions. */
let running = 0;
let closing = false;
const beginsToClose = Promise.withResolvers<void>();
const peers = new Set<Peer>();
const sessions = new Set<{ close: () => void }>();

const server = PROTOCOL === 'http2' ? http2() : http1();
await setTimeout(Number(START_MS));
server.listen(Number(PORT));

process.on('SIGTERM', () => {
  if (ON_TERM === 'exit') process.exit(0);
  void (ON_TERM === 'call-out' ? callOut() : Promise.resolve()).then(finish);
});

function http1(): Server {
  const created = createHttp1(answer);
  created.keepAliveTimeout = 600_000;
  created.on('upgrade', (request: IncomingMessage, socket: Duplex) => {
    const peer = accept(request, socket);
    peers.add(peer);
    track(socket);
    socket.on('close', () => peers.delete(peer));
  });
  return created;
}

function http2(): Server {
  const created = createHttp2(answer);
  created.on('session', (session) => {
    sessions.add(session);
    track(session);
    session.on('error', () => undefined).on('close', () => sessions.delete(session));
  });
  return created;
}

function track(what: { on(event: 'close', then: () => void): unknown }): void {
  running++;
  what.on('close', () => {
    running--;
    endIfIdle();
  });
}

function answer(request: Request, response: Response): void {
  track(response);
  if (request.url === '/ready' && READY_URL !== '') return void answerByDependency(response);
  if (request.url === '/large') return void response.end(Buffer.alloc(Number(LARGE_BYTES)));
  const ms = request.url === '/ready' ? 0 : Number(DELAY_MS);
  const isGrpc = request.headers['content-type'] === grpc;
  const encode = isGrpc ? grpcMessage : (content: string) => Buffer.from(content);
  if (isGrpc) response.addTrailers({ 'grpc-status': '0' });
  response.setHeader('content-type', isGrpc ? grpc : 'application/json');
  void (request.url === '/stream' ? stream(response, ms, encode(' ')) : waited(ms)).then(() => {
    if ('shouldKeepAlive' in response && !response.headersSent) response.shouldKeepAlive = !closing;
    response.end(encode(JSON.stringify({ pod: hostname(), running, headers: request.headers })));
  });
}

async function answerByDependency(response: Response): Promise<void> {
  response.statusCode = await ask(READY_URL).then(
    () => 200,
    () => 503,
  );
  response.end();
}

/** A message that is not compressed, after its length. */
function grpcMessage(content: string): Buffer {
  const head = Buffer.alloc(5);
  head.writeUInt32BE(Buffer.byteLength(content), 1);
  return Buffer.concat([head, Buffer.from(content)]);
}

async function waited(ms: number): Promise<void> {
  await Promise.race([setTimeout(ms), ...(LONG_POLL === '' ? [] : [beginsToClose.promise])]);
}

/** Sends spaces, which precede the JSON answer. */
async function stream(response: Response, ms: number, blank: Buffer): Promise<void> {
  if ('shouldKeepAlive' in response) response.shouldKeepAlive = false; // the application may be closing when the stream ends
  const blanks = setInterval(() => (response as ServerResponse).write(blank), chunkMs);
  await waited(ms);
  clearInterval(blanks);
}

async function finish(): Promise<void> {
  closing = true;
  beginsToClose.resolve();
  server.close(); // closes the listener and idle connections; its callback would also wait for connections that were never used
  for (const session of sessions) session.close();
  if (peers.size > 0) await setTimeout(Number(GOODBYE_MS));
  for (const peer of peers) peer.close(goingAway);
  endIfIdle();
}

function endIfIdle(): void {
  if (closing && running === 0) process.exit(0);
}

/** Calls that an application makes before it exits. Each uses a new connection and is not retried. */
async function callOut(): Promise<void> {
  const failed: string[] = [];
  const pending: Promise<void>[] = [];
  for (let call = 0; call < calls.count; call++) {
    pending.push(
      ask(CALL_URL).then(
        () => undefined,
        (error: unknown) => void failed.push(`call ${call}: ${String(error)}`),
      ),
    );
    await setTimeout(calls.everyMs);
  }
  await Promise.all(pending);
  const report = { pod: hostname(), calls: calls.count, failed };
  await ask(`${REPORT_URL}?of=${encodeURIComponent(JSON.stringify(report))}`).catch(() => undefined);
}

function ask(url: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const request = get(url, { agent: false, timeout: calls.timeoutMs }, (response) => {
      text(response).then(
        (body) => (response.statusCode === 200 ? resolve() : reject(new Error(`${response.statusCode} ${body}`))),
        reject,
      );
    });
    request.on('timeout', () => request.destroy(new Error(`no answer within ${calls.timeoutMs} ms`)));
    request.on('error', reject);
  });
}
