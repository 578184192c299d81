// The port for DNS messages over UDP and TCP. A message is one UDP datagram; over TCP it follows its length in two
// bytes. Expected failures, such as a refused port or a time-out, are results, not errors.

export type Transport = 'udp' | 'tcp';

export interface SocketAddress {
  /** An IP address. */
  readonly host: string;
  readonly port: number;
}

export interface ListenAddress extends SocketAddress {
  /** Other processes of the same user may listen there too (SO_REUSEPORT). */
  readonly isShared?: boolean;
}

/** Returns the response to a message; undefined means no response. */
export type MessageHandler = (message: Uint8Array) => Promise<Uint8Array | undefined>;

export interface MessageRequest {
  readonly message: Uint8Array;
  readonly timeoutMs: number;
  /** Other messages are ignored over UDP, and are a failure over TCP. */
  readonly isAnswer: (message: Uint8Array) => boolean;
}

export type MessageResult =
  { readonly kind: 'answer'; readonly message: Uint8Array } | { readonly kind: 'failed'; readonly problem: string };

export interface Listener {
  readonly port: number;
  /** Stops listening and closes all connections. */
  readonly end: () => void;
}

export interface HostMessages {
  /** Responds to each message that arrives at an address; rejects if the address is in use. */
  readonly serve: (transport: Transport, at: ListenAddress, reply: MessageHandler) => Promise<Listener>;
  /** Sends one message from a new port and waits for the response. */
  readonly ask: (transport: Transport, to: SocketAddress, question: MessageRequest) => Promise<MessageResult>;
}
