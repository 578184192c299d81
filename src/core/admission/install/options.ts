// The options of an installation, and the names of its objects.

/** Without exact types, because the objects are only printed or sent. */
export type KubeObject = { readonly [key: string]: unknown };

export interface InstallOptions {
  /**
   * `policy`: the API server itself sets the label, from tables that the admission server writes. Excludes `inject`.
   */
  readonly mode: 'webhook' | 'policy';
  readonly namespace: string;
  readonly image: string;
  readonly replicas: number;
  /** PEM certificates in Base64; "": the server writes its own roots into the configurations. */
  readonly caBundle: string;
  /**
   * Name of a Secret of type kubernetes.io/tls that another program renews; undefined: the server has its own
   * certificate authority.
   */
  readonly tlsSecret: string | undefined;
  /** Networks of the API servers, such as 10.0.0.0/28. Empty: every client reaches the webhooks. */
  readonly apiServers: readonly string[];
  /** PEM: roots of the API servers' client certificates; undefined: clients need no certificate. */
  readonly clientCa: string | undefined;
  /** Revisions whose pods Fairway injects. Empty: only Krispr is installed, and istiod's injectors stay in use. */
  readonly inject: readonly InjectedRevision[];
  /** The cluster's name in fairway.yml; undefined: the settings of the whole fleet apply. */
  readonly cluster: string | undefined;
  /**
   * Contents of rollouts.yml, fairway.yml and rollouts.lock, or of the files that the cluster has in fairway.yml, by
   * file name.
   */
  readonly files: Readonly<Record<string, string>>;
  /** API groups and plural resources of the kinds that fairway.yml adds. */
  readonly kinds: readonly { readonly group: string; readonly resource: string }[];
  /** The cluster's version, 30 for 1.30; undefined: the manifests are for new versions. */
  readonly kubernetesMinor?: number | undefined;
}

export interface InjectedRevision {
  readonly name: string;
  /**
   * Whether this revision serves pods that request a sidecar without naming a revision: by `istio-injection=enabled` or
   * `sidecar.istio.io/inject=true`.
   */
  readonly isDefault: boolean;
  /** With `isDefault`: also pods that do not request a sidecar (Istio's enableNamespacesByDefault). */
  readonly everyNamespace: boolean;
}

export const appName = 'fairway-admission';
export const caSecretName = 'fairway-admission-ca';
/** Each mode has its own Lease. When the mode changes, old replicas stay until the new ones are ready, and these need a leader first. */
export const leaseNames = { webhook: 'fairway-admission', policy: 'fairway-admission-policy' } as const;
export const configName = 'fairway-config';
export const firstSeenName = 'fairway-first-sights';
export const clientCaName = 'fairway-client-ca';

/** Labels of every installed object. */
export const ownLabels: Readonly<Record<string, string>> = {
  'app.kubernetes.io/name': appName,
  'app.kubernetes.io/part-of': 'fairway',
};
