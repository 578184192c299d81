// The port to the place from which virtual machines get their artifacts. src/core/vm/artifact has the layout of an artifact.

export interface ArtifactSource {
  /**
   * Downloads the artifact of a revision for this machine, verifies it and unpacks it into `folder`. A later call continues an
   * interrupted download. A folder that exists is complete and is not changed; after a failure there is none. Never rejects.
   */
  readonly install: (request: ArtifactRequest) => Promise<ArtifactResult>;
  /** Removes everything in a folder but the artifacts with these names. Never rejects. */
  readonly keep: (folder: string, names: readonly string[]) => Promise<void>;
}

export interface ArtifactRequest {
  readonly revision: string;
  /** An absolute path. Its parent is created. */
  readonly folder: string;
  /** Called when all bytes have arrived, before they are verified. */
  readonly onDownloaded?: () => void;
  /** Ends the download, as a failure. */
  readonly signal?: AbortSignal;
}

export type ArtifactResult =
  | { readonly kind: 'installed'; readonly folder: string }
  /** `isFinal`: the artifact itself is wrong, so another attempt cannot help until a new one is published. */
  | { readonly kind: 'failed'; readonly because: string; readonly isFinal: boolean };
