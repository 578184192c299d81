// The port for gRPC: a server on a unix socket for Envoy, and a client for the control plane. Messages are bytes. Every
// call ends with a status; expected failures do not throw. A slow receiver stops the sender, so that HTTP/2's flow
// control limits the buffered data.

export interface HostGrpc {
  /**
   * Listens on a unix socket that all users can open. Creates its folder and replaces an existing file. Rejects if it
   * cannot listen.
   */
  readonly serve: (path: string, answer: GrpcHandler) => Promise<GrpcServer>;
  /** Connects with the first call, and with the first call after the connection was lost. */
  readonly connect: (target: GrpcTarget) => GrpcChannel;
}

/** Handles a call and returns its status. If it rejects, the status is INTERNAL. */
export type GrpcHandler = (call: GrpcServerCall) => Promise<GrpcStatus>;

export interface GrpcServer {
  /** Stops listening, ends all calls with UNAVAILABLE and removes the socket's file. */
  readonly end: () => void;
}

export interface GrpcTarget {
  readonly at:
    | { readonly kind: 'unix'; readonly path: string }
    | { readonly kind: 'tcp'; readonly host: string; readonly port: number };
  /** Undefined: no TLS. */
  readonly tls: GrpcTls | undefined;
  /** Includes the TLS handshake. */
  readonly connectTimeoutMs: number;
  /**
   * Sends pings, also without calls. If a response is missing, the connection is closed and its calls end with
   * UNAVAILABLE.
   */
  readonly keepalive?: { readonly everyMs: number; readonly timeoutMs: number } | undefined;
}

export interface GrpcTls {
  /** PEM; default: the machine's root certificates. */
  readonly roots: string | undefined;
  /** PEM; the client's certificate. */
  readonly client?: { readonly chain: string; readonly key: string };
  /** The expected name in the server's certificate; default: the host. */
  readonly serverName?: string;
  /** Default: those of the JavaScript runtime. */
  readonly limits?: TlsLimits;
}

/** The minimum is TLS 1.2. Ciphers and curves have OpenSSL's names. */
export interface TlsLimits {
  readonly maxVersion: 'TLSv1.2' | 'TLSv1.3';
  readonly ciphers: string;
  readonly ecdhCurve: string;
}

export interface GrpcChannel {
  /** `method` is `/package.Service/Method`. */
  readonly open: (method: string, options?: GrpcOptions) => GrpcClientCall;
  readonly unary: (method: string, message: Uint8Array, options: GrpcUnaryOptions) => Promise<GrpcAnswer>;
  /** Also ends all calls. */
  readonly close: () => void;
}

export interface GrpcOptions {
  /** Keys are in lower case. */
  readonly metadata?: Readonly<Record<string, string>>;
  /** The time limit of the whole call; default: none. */
  readonly timeoutMs?: number;
}

export interface GrpcUnaryOptions extends GrpcOptions {
  readonly timeoutMs: number;
  /** The call ends with RESOURCE_EXHAUSTED if the response is longer. */
  readonly maxBytes: number;
}

export type GrpcAnswer =
  { readonly kind: 'answer'; readonly message: Uint8Array } | { readonly kind: 'failed'; readonly status: GrpcStatus };

/**
 * A message, or a part of one. Messages above 256 KiB are split, so that they need not be held in memory. The first
 * piece of such a message has 256 KiB; the last piece ends at `size`.
 */
export interface GrpcPiece {
  readonly bytes: Uint8Array;
  /** The position of the piece in its message. */
  readonly offset: number;
  /** The length of the whole message. */
  readonly size: number;
}

/** A bidirectional stream. Read either `pieces` or `messages`, and only once. */
interface GrpcStream {
  /** Ends when the peer has sent everything, or when the call has ended. */
  readonly pieces: () => AsyncIterable<GrpcPiece>;
  /** Complete messages. A longer one ends the call with RESOURCE_EXHAUSTED. */
  readonly messages: (maxBytes: number) => AsyncIterable<Uint8Array>;
  /** Resolves when the next message can be sent; false if the call has ended. */
  readonly send: (message: Uint8Array) => Promise<boolean>;
  /** Send all pieces of a message in order before the next message. */
  readonly sendPiece: (piece: GrpcPiece) => Promise<boolean>;
  /** The status of the call. On the server it is CANCELLED if the client has disconnected. */
  readonly ended: Promise<GrpcStatus>;
}

export interface GrpcClientCall extends GrpcStream {
  /** Signals the end of the client's messages. */
  readonly closeSend: () => void;
  readonly cancel: () => void;
}

export interface GrpcServerCall extends GrpcStream {
  readonly method: string;
  readonly metadata: Readonly<Record<string, string | readonly string[] | undefined>>;
}

export interface GrpcStatus {
  readonly code: GrpcCode;
  readonly message: string;
}

export type GrpcCode =
  | 'OK'
  | 'CANCELLED'
  | 'UNKNOWN'
  | 'INVALID_ARGUMENT'
  | 'DEADLINE_EXCEEDED'
  | 'NOT_FOUND'
  | 'ALREADY_EXISTS'
  | 'PERMISSION_DENIED'
  | 'RESOURCE_EXHAUSTED'
  | 'FAILED_PRECONDITION'
  | 'ABORTED'
  | 'OUT_OF_RANGE'
  | 'UNIMPLEMENTED'
  | 'INTERNAL'
  | 'UNAVAILABLE'
  | 'DATA_LOSS'
  | 'UNAUTHENTICATED';
