// The port to a Kubernetes API server: single requests, and copies of objects that are kept up to date.

export interface Resource {
  /** Empty for the core group. */
  readonly group: string;
  readonly version: string;
  /** "replicasets" */
  readonly plural: string;
  /** Undefined: all namespaces, or a resource without namespaces. */
  readonly namespace?: string;
  /** Selects only the object with this name. */
  readonly name?: string;
  /** A field selector, instead of `name`. */
  readonly fields?: string;
}

export interface ClusterRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** Path and query, starting with `/api` or `/apis`. */
  readonly path: string;
  readonly body?: unknown;
  /** Media type of the body; default: JSON. */
  readonly contentType?: string;
  /** Accepted media type of the response; default: JSON. */
  readonly accept?: string;
  /** For lists of metadata. The managedFields in the response may then be empty, which halves the time to parse it. */
  readonly skipsManagedFields?: boolean;
  /** Asks for `dateMs` in the response. */
  readonly readsDate?: boolean;
  /** A longer response is an error, whose cause is a RangeError. */
  readonly maxBytes?: number;
  /** Like `maxBytes`, for the number of maps, lists and commas in the response. */
  readonly maxValues?: number;
}

/** Responses with an error status are returned as well; `send` rejects only if there is no response. */
export interface ClusterResponse {
  readonly status: number;
  readonly body: unknown;
  /** How long the server asks to wait before the next try. */
  readonly retryAfterMs?: number;
  /** The server's time from the header Date, in whole seconds. */
  readonly dateMs?: number;
}

/** Receives the objects, or only their metadata. */
export interface Sink {
  readonly put: (object: unknown) => void;
  readonly remove: (uid: string) => void;
}

export interface Follower {
  /** Whether the copy has been complete once. */
  readonly synced: () => boolean;
  /** Whether the server did not have this resource at the last list request. The request is repeated. */
  readonly absent: () => boolean;
  /** Whether any request has failed since the start. */
  readonly hasFailed: () => boolean;
  /** How many objects had a change or deletion that the server did not report; found by checks. */
  readonly missed: () => number;
  /** Whether the copy may be older than a few seconds: no watch runs, or it cannot keep up. */
  readonly isBehind: () => boolean;
  /** Time since the last data from the server. */
  readonly silentMs: () => number;
  readonly stop: () => void;
}

export interface ApiServer {
  readonly send: (request: ClusterRequest) => Promise<ClusterResponse>;
}

export interface Cluster extends ApiServer {
  /** `metadata` requests only the objects' metadata. */
  readonly follow: (resource: Resource, what: 'metadata' | 'objects', sink: Sink) => Follower;
}
