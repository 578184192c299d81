// The port to HTTP servers on the loopback interface of a pod.

export interface PodRequest {
  readonly namespace: string;
  readonly pod: string;
  readonly port: number;
  readonly method: 'GET' | 'POST';
  readonly path: string;
  /** Gets the whole lines of a successful response as they arrive, so that it can have any length. The body is then only the rest. */
  readonly onLines?: ((text: string) => void) | undefined;
  /**
   * Runs when the connection is open. So the request cannot reach a process that starts later, unless this takes many seconds. If it rejects, nothing is sent, and the
   * request rejects with the same error.
   */
  readonly beforeSend?: (() => Promise<void>) | undefined;
}

/** Returns responses of any status; rejects with a TransientError if there is none within a few seconds. */
export type PodHttp = (request: PodRequest) => Promise<{ readonly status: number; readonly body: string }>;
