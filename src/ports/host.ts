// The port to the machine on which the agent runs. One adapter implements it for Node and Bun, and a fake in virtual
// time for tests. Expected failures, such as a refused connection, a missing file or a time-out, are results, not
// errors.
import type { HostGrpc } from './grpc.ts';
import type { HostKeys } from './keys.ts';
import type { HostMessages } from './messages.ts';
import type { HostProcesses } from './processes.ts';

export interface Host {
  readonly clock: HostClock;
  readonly files: HostFiles;
  readonly processes: HostProcesses;
  readonly net: HostNet;
  readonly grpc: HostGrpc;
  readonly keys: HostKeys;
  readonly messages: HostMessages;
  /** A random text that cannot be guessed. */
  readonly nonce: () => string;
  /** `print` writes a line to stdout (a command's output or the agent's log), `printError` writes an error to stderr. */
  readonly print: (line: string) => void;
  readonly printError: (line: string) => void;
  /** Prints a long text. Resolves when stdout has taken all of it, so that the process may exit. */
  readonly printAll: (text: string) => Promise<void>;
}

export interface HostClock {
  /** Monotonic time; only differences have a meaning. */
  readonly nowMs: () => number;
  /** Unix time in milliseconds, for logs and certificates. It can jump. */
  readonly wallMs: () => number;
  /** Calls `run` once after a time; the returned function cancels that. */
  readonly after: (ms: number, run: () => void) => () => void;
  /** Calls `run` after the input that waits has been handled. */
  readonly nextTurn: (run: () => void) => void;
}

export interface HostFiles {
  /** Undefined if the file does not exist. `maxBytes` is for untrusted paths: devices, pipes and larger files then count as missing. */
  readonly read: (path: string, maxBytes?: number) => string | undefined;
  readonly exists: (path: string) => boolean;
  /** A text that changes when the file is changed or replaced. Follows links. Undefined if the file does not exist. */
  readonly stamp: (path: string) => string | undefined;
  /** Creates missing folders. Returns an error message if it fails. */
  readonly write: (path: string, content: string | Uint8Array, options?: WriteOptions) => string | undefined;
  /** Undefined if the bytes are not gzip, or if the result is longer than `maxBytes`. */
  readonly gunzip: (bytes: Uint8Array, maxBytes: number) => Promise<Uint8Array | undefined>;
  /** The SHA-256 checksum in hexadecimal. The one of core would block the agent for half a second per megabyte. */
  readonly sha256: (bytes: Uint8Array) => Promise<string>;
  readonly remove: (path: string) => void;
}

export interface HostNet {
  /** Reads the whole response, up to `maxBytes`. */
  readonly fetch: (request: HttpRequest) => Promise<FetchResult>;
  /** Returns the response's body as a stream. */
  readonly open: (request: HttpRequest) => Promise<StreamResult>;
  readonly dial: (target: DialTarget) => Promise<DialResult>;
  /** Calls grpc.health.v1.Health/Check over HTTP/2 without TLS. */
  readonly grpcHealth: (target: DialTarget, service: string) => Promise<DialResult | { readonly kind: 'not-serving' }>;
  /** Listens on all addresses of the machine. Rejects if the port is in use, unless both servers share it (SO_REUSEPORT). */
  readonly serve: (port: number, answer: RequestHandler, options?: { readonly isShared: boolean }) => Promise<Server>;
  /** Listens on one address and reports the text that each connection sent. */
  readonly listen: (
    at: { readonly host: string; readonly port: number },
    heard: (text: string) => void,
  ) => Promise<Server>;
  /** Accepts connections at one end, and passes their data on to the other. A path is one of a Unix socket. The
   * returned function ends it. `onError` gets the reason why a connection to the other end was not opened. */
  readonly relay: (from: RelayEnd, to: RelayEnd, onError?: (message: string) => void) => Promise<() => void>;
  /** Connects, sends a text and closes the connection. */
  readonly send: (target: DialTarget, text: string) => Promise<DialResult>;
  /** The machine's addresses, without loopback, link-local, and the interfaces in `except`. */
  readonly addresses: (except?: readonly string[]) => readonly string[];
  /** The addresses of a name, IPv4 first; empty if the name cannot be resolved. */
  readonly lookup: (name: string) => Promise<readonly string[]>;
}

export type RelayEnd = { readonly path: string } | { readonly host: string; readonly port: number };

export interface HttpRequest {
  readonly method: string;
  readonly host: string;
  readonly port: number;
  /** Includes the query. */
  readonly path: string;
  readonly headers?: Readonly<Record<string, string | readonly string[]>>;
  readonly tls?: boolean;
  /** Whether the machine must trust the certificate. Probes of an application accept any, as the kubelet does. */
  readonly verify?: boolean;
  /** Offers HTTP/2 to a server with TLS. */
  readonly http2?: boolean;
  /** Undefined: no limit. */
  readonly timeoutMs: number | undefined;
  readonly localAddress?: string;
  readonly maxBytes?: number;
  readonly body?: string;
  /** An environment whose HTTP_PROXY, HTTPS_PROXY and NO_PROXY apply. Absent: a direct connection. */
  readonly proxyEnv?: Readonly<Record<string, string | undefined>> | undefined;
}

type Headers = Readonly<Record<string, string | readonly string[] | undefined>>;

export type FetchResult =
  | {
      readonly kind: 'answer';
      readonly status: number;
      readonly headers: Headers;
      readonly body: Uint8Array;
      readonly cut: boolean;
    }
  | { readonly kind: 'failed'; readonly problem: string };

export type StreamResult =
  | {
      readonly kind: 'answer';
      readonly status: number;
      readonly headers: Headers;
      readonly body: AsyncIterable<Uint8Array>;
    }
  | { readonly kind: 'failed'; readonly problem: string };

export interface DialTarget {
  readonly host: string;
  readonly port: number;
  readonly timeoutMs: number | undefined;
  readonly localAddress?: string;
}

export type DialResult =
  { readonly kind: 'open' } | { readonly kind: 'refused' } | { readonly kind: 'failed'; readonly problem: string };

export interface ServerRequest {
  readonly method: string;
  readonly path: string;
  readonly query: string;
  readonly headers: Headers;
  /** The client's address. An IPv4 address has no IPv6 prefix. */
  readonly remoteAddress: string;
}

export interface ServerResponse {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: string | Uint8Array | AsyncIterable<Uint8Array>;
  /** Called after the last byte was written. For a streamed body, it is also called if the connection fails. */
  readonly afterwards?: () => void;
}

export type RequestHandler = (request: ServerRequest) => Promise<ServerResponse>;

export interface Server {
  readonly port: number;
  /** Stops listening; existing connections remain open. */
  readonly close: () => void;
  /** Also closes all connections. */
  readonly end: () => void;
}

export interface WriteOptions {
  /** Default: 0o644. */
  readonly mode?: number;
  /** Waits for the disk, so that a power loss leaves the old content or the new one. */
  readonly flush?: boolean;
}
