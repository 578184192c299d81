// DNS messages over UDP and TCP on Node and Bun. Every query has its own connected socket. The kernel then drops packets from other
// addresses, reports a closed port at once, and chooses a random source port.
import { createSocket, type Socket as UdpSocket } from 'node:dgram';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import type {
  HostMessages,
  ListenAddress,
  Listener,
  MessageHandler,
  MessageRequest,
  MessageResult,
  SocketAddress,
} from '../../ports/messages.ts';

/** Limits of a TCP connection, as in Istio's agent (github.com/miekg/dns): idle time and number of queries. */
const idleMs = 8000;
const maxMessages = 128;
/** Open connections. The only clients are processes of the pod. */
const maxConnections = 256;
const sendAttempts = 4;

export const nodeMessages: HostMessages = {
  serve: (transport, at, reply) => (transport === 'udp' ? serveUdp(at, reply) : serveTcp(at, reply)),
  ask: (transport, to, question) => (transport === 'udp' ? askUdp(to, question) : askTcp(to, question)),
};

function udpSocket(host: string, reusePort = false): UdpSocket {
  return createSocket(host.includes(':') ? { type: 'udp6', ipv6Only: true, reusePort } : { type: 'udp4', reusePort });
}

async function serveUdp({ host, port, isShared = false }: ListenAddress, reply: MessageHandler): Promise<Listener> {
  const socket = udpSocket(host, isShared);
  socket.on('message', (message, { address, port: from }) => {
    // With Bun, a client that has closed its socket makes the next send fail, also one to another client.
    const send = (bytes: Uint8Array | undefined, attempts: number): void => {
      if (bytes !== undefined && isOpen && attempts > 0)
        socket.send(bytes, from, address, (error) => error && send(bytes, attempts - 1));
    };
    void reply(message).then((bytes) => send(bytes, sendAttempts));
  });
  let isOpen = true;
  const end = (): void => {
    if (isOpen) socket.close();
    isOpen = false;
  };
  await started(socket, 'listening', () => socket.bind(port, host));
  socket.on('error', () => undefined); // concerns one datagram; the socket stays usable
  return { port: socket.address().port, end };
}

/** Calls `start` and waits for the event; rejects on an error. */
function started(what: UdpSocket | ReturnType<typeof createServer>, event: string, start: () => void): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  what.once('error', reject);
  what.once(event, () => {
    what.off('error', reject);
    resolve();
  });
  start();
  return promise;
}

async function serveTcp({ host, port, isShared = false }: ListenAddress, reply: MessageHandler): Promise<Listener> {
  const sockets = new Set<Socket>();
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
    answerAll(socket, reply);
  });
  server.maxConnections = maxConnections;
  await started(server, 'listening', () => server.listen({ host, port, reusePort: isShared }));
  server.on('error', () => undefined);
  const end = (): void => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  return { port: (server.address() as AddressInfo).port, end };
}

/** Sends each reply as soon as it is ready, in any order (RFC 7766); the id assigns it to its query. */
function answerAll(socket: Socket, reply: MessageHandler): void {
  let received = 0;
  let unanswered = 0;
  let ended = false;
  const isOver = (): boolean => (ended || received >= maxMessages) && unanswered === 0;
  const next = framed((message) => {
    if (++received > maxMessages) return;
    unanswered++;
    void reply(message).then((bytes) => {
      unanswered--;
      if (bytes !== undefined && socket.writable) socket.write(withLength(bytes));
      if (isOver()) socket.end();
    });
  });
  socket.setTimeout(idleMs, () => socket.destroy());
  socket.on('error', () => undefined);
  socket.on('data', next);
  socket.on('end', () => {
    ended = true;
    if (isOver()) socket.end();
  });
}

/** Returns a function that takes chunks of a stream and calls back with each complete message. Buffers at most one message (64 KiB). */
function framed(onMessage: (message: Uint8Array) => void): (chunk: Uint8Array) => void {
  let buffered = new Uint8Array();
  return (chunk) => {
    buffered = buffered.length === 0 ? new Uint8Array(chunk) : new Uint8Array(Buffer.concat([buffered, chunk]));
    let at = 0;
    for (;;) {
      const end = at + 2 + (((buffered[at] ?? 0) << 8) | (buffered[at + 1] ?? 0));
      if (at + 2 > buffered.length || end > buffered.length) break;
      onMessage(buffered.slice(at + 2, end));
      at = end;
    }
    buffered = buffered.slice(at);
  };
}

function withLength(message: Uint8Array): Uint8Array {
  return Buffer.concat([Buffer.from([message.length >> 8, message.length & 0xff]), message]);
}

function askUdp(
  { host, port }: SocketAddress,
  { message, timeoutMs, isAnswer }: MessageRequest,
): Promise<MessageResult> {
  const socket = udpSocket(host);
  const { promise, settle } = waiting(timeoutMs, () => socket.close());
  socket.on('message', (received) => {
    if (isAnswer(received)) settle({ kind: 'answer', message: received });
  });
  socket.on('error', (error) => settle(failed(error)));
  // With a callback, `connect` would pass its error there instead of emitting it.
  socket.connect(port, host);
  socket.once('connect', () => {
    socket.send(message, (error) => {
      if (error !== null) settle(failed(error));
    });
  });
  return promise;
}

function askTcp(
  { host, port }: SocketAddress,
  { message, timeoutMs, isAnswer }: MessageRequest,
): Promise<MessageResult> {
  const socket = connect({ host, port });
  const { promise, settle } = waiting(timeoutMs, () => socket.destroy());
  socket.on('connect', () => socket.write(withLength(message)));
  socket.on(
    'data',
    framed((received) =>
      settle(
        isAnswer(received)
          ? { kind: 'answer', message: received }
          : { kind: 'failed', problem: 'the response belongs to another query' },
      ),
    ),
  );
  socket.on('error', (error) => settle(failed(error)));
  socket.on('close', () => settle({ kind: 'failed', problem: 'the server closed the connection' }));
  return promise;
}

interface Waiting {
  readonly promise: Promise<MessageResult>;
  /** Only the first call has an effect. */
  readonly settle: (replied: MessageResult) => void;
}

function waiting(timeoutMs: number, over: () => void): Waiting {
  const { promise, resolve } = Promise.withResolvers<MessageResult>();
  let isSettled = false;
  const settle = (replied: MessageResult): void => {
    if (isSettled) return;
    isSettled = true;
    clearTimeout(timer);
    over();
    resolve(replied);
  };
  const timer = setTimeout(() => settle({ kind: 'failed', problem: `no response within ${timeoutMs} ms` }), timeoutMs);
  return { promise, settle };
}

function failed(error: Error): MessageResult {
  return { kind: 'failed', problem: error.message };
}
