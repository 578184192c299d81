// The HTTPS listener: limits for slow and idle clients, new certificates without a restart, and a drain that loses no
// request. It speaks HTTP/1.1 only, as API servers do with webhooks (kubernetes, apiserver/pkg/util/webhook/client.go).
// Node's HTTP/2 could not end a session without rejecting requests that are on their way.
import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { UsageError } from '../../core/std/errors.ts';
import { limitConnections } from '../../core/std/limit-connections.ts';
import { limitPipelining } from '../../core/std/limit-pipelining.ts';
import type { Address } from '../shared/health.ts';
import { limitInput } from './limit-input.ts';
import { limitBodyTime, timeLimits } from './limit-time.ts';

export interface Certificate {
  /** PEM, the leaf first. */
  readonly cert: string;
  readonly key: string;
  /** PEM: only clients with a certificate from one of these roots are accepted. Absent: all clients. */
  readonly clientCa?: string;
}

export interface Listener {
  readonly port: number;
  /** Changes the certificate of new connections. @throws UsageError if certificate and key do not match */
  readonly useCertificate: (certificate: Certificate) => void;
  /** Stops listening, lets open requests finish until the deadline, then closes their connections. */
  readonly close: (deadlineMs: number) => Promise<void>;
}

export interface ListenOptions {
  readonly address: Address;
  readonly certificate: Certificate;
  readonly onRequest: (request: IncomingMessage, response: ServerResponse) => Promise<void>;
  /** Called when a connection closes because of a limit. */
  readonly onCut?: (because: 'connections' | 'pipelining' | 'input' | 'certificate') => void;
  /** Replaces the time for the body of a request. */
  readonly bodyMs?: number | undefined;
}

/** An API server opens one for each review that it waits for. Each needs up to 100 KB. */
const maxConnections = 1000;

export async function listen(options: ListenOptions): Promise<Listener> {
  requireValid(options.certificate);
  const server = limitedServer(options);
  const unused = trackUnused(server);
  let { clientCa } = options.certificate;
  if (clientCa !== undefined) closeAfterNewRoots(server, () => clientCa);
  return {
    port: await open(server, options.address),
    useCertificate: (next) => {
      requireValid(next);
      server.setSecureContext(tlsOptions(next));
      ({ clientCa } = next);
    },
    close: (deadlineMs) => close(server, unused, deadlineMs),
  };
}

function limitedServer({ certificate, onRequest, onCut, bodyMs }: ListenOptions): Server {
  const requestCert = certificate.clientCa !== undefined;
  const server = createServer(
    { ...tlsOptions(certificate), ...timeLimits, requestCert, requireHostHeader: false },
    limitPipelining(answerWith(onRequest), () => onCut?.('pipelining')),
  );
  // Node would answer requests without a host or with an unknown expectation by itself, so that no limit would count them.
  server.on('checkExpectation', (request, response) => server.emit('request', request, response));
  // An answer could otherwise wait up to 40 ms for an acknowledgement of the handshake.
  server.on('connection', (socket: Socket) => void socket.setNoDelay());
  limitConnections(server, maxConnections, () => onCut?.('connections'));
  limitBodyTime(server, bodyMs);
  limitInput(server, () => onCut?.('input'));
  if (requestCert) server.on('tlsClientError', () => onCut?.('certificate'));
  return server;
}

function answerWith(onRequest: ListenOptions['onRequest']) {
  return (request: IncomingMessage, response: ServerResponse): void => void onRequest(request, response);
}

async function open(server: Server, address: Address): Promise<number> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  server.once('error', reject);
  server.listen({ ...address }, resolve);
  await promise;
  // Without a listener, an error event ends the process.
  server.on('error', () => {});
  return (server.address() as AddressInfo).port;
}

function tlsOptions({ cert, key, clientCa }: Certificate) {
  return { cert, key, minVersion: 'TLSv1.2', ...(clientCa === undefined ? {} : { ca: clientCa }) } as const;
}

/**
 * Node accepts an empty certificate or key, and then fails every handshake. Without client roots, it accepts clients of
 * every public authority. A file can be empty while it is being written.
 */
function requireValid({ cert, key, clientCa }: Certificate): void {
  if (!isPair(cert, key))
    throw new UsageError('the certificate and its key do not match', {
      hint: 'use PEM files: the chain with the leaf first, and its key without a passphrase',
    });
  if (clientCa !== undefined && readCertificate(clientCa) === undefined)
    throw new UsageError('the roots of client certificates cannot be read', { hint: 'use a PEM file' });
}

function isPair(cert: string, key: string): boolean {
  try {
    return readCertificate(cert)?.checkPrivateKey(createPrivateKey(key)) === true;
  } catch {
    return false;
  }
}

function readCertificate(pem: string): X509Certificate | undefined {
  try {
    return new X509Certificate(pem);
  } catch {
    return undefined;
  }
}

/** Only a handshake checks the client. A connection from before a change of the roots gets one more answer, so that no review is lost. */
function closeAfterNewRoots(server: Server, roots: () => string | undefined): void {
  const checkedWith = new WeakMap<Socket, string | undefined>();
  server.on('secureConnection', (socket: TLSSocket) => void checkedWith.set(socket, roots()));
  server.prependListener('request', ({ socket }, response) => {
    if (checkedWith.get(socket) !== roots()) response.setHeader('connection', 'close');
  });
}

/** Returns the connections without a request so far. Node does not treat them as idle when the server closes. */
function trackUnused(server: Server): ReadonlySet<Socket> {
  const unused = new Set<Socket>();
  server.on('secureConnection', (socket: TLSSocket) => {
    unused.add(socket);
    socket.on('close', () => unused.delete(socket));
  });
  server.on('request', ({ socket }) => void unused.delete(socket));
  return unused;
}

async function close(server: Server, unused: ReadonlySet<Socket>, deadlineMs: number): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  server.close(() => resolve());
  for (const socket of unused) socket.end();
  const cut = setTimeout(() => server.closeAllConnections(), deadlineMs);
  await promise;
  clearTimeout(cut);
}
