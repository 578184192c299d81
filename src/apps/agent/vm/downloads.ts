// Downloads and removes versions, one task after the other.
import type { HostInput } from '../../../core/vm/host/index.ts';
import type { ArtifactSource } from '../../../ports/artifacts.ts';
import type { Context } from '../part.ts';
import { type Folders, versionPath } from './layout.ts';
import { Queue } from './queue.ts';
import { startProgram } from './running.ts';

export interface DownloadOptions {
  readonly folders: Folders;
  readonly versions: ArtifactSource;
}

export class Downloads {
  readonly #options: DownloadOptions;
  readonly #context: Context;
  readonly #feed: (input: HostInput) => void;
  readonly #queue: Queue;
  #requested = new AbortController();
  #isRestoring = false;

  constructor(options: DownloadOptions, context: Context, feed: (input: HostInput) => void) {
    this.#options = options;
    this.#context = context;
    this.#feed = feed;
    this.#queue = new Queue(context);
  }

  /** Reports `downloaded`, and then `fetched` or `fetch-failed`. */
  fetch(revision: string): void {
    const { versions, folders } = this.#options;
    const { signal } = this.#requested;
    const onDownloaded = (): void => this.#feed({ kind: 'downloaded', revision });
    this.#queue.add(async () => {
      const request = { revision, folder: versionPath(folders, revision), onDownloaded, signal };
      const result = signal.aborted ? undefined : await versions.install(request);
      if (result === undefined || signal.aborted) return;
      this.#feed(
        result.kind === 'installed' ? { kind: 'fetched', revision } : { ...result, kind: 'fetch-failed', revision },
      );
    });
  }

  /** Ends all downloads without a report, so that another revision does not wait for them. */
  abort(): void {
    this.#requested.abort();
    this.#requested = new AbortController();
  }

  /** Downloads a version again if its folder was deleted. Its start fails until then, and is repeated. */
  restore(revision: string): void {
    const { host, log } = this.#context;
    const { versions, folders } = this.#options;
    if (this.#isRestoring || host.files.exists(startProgram(folders, revision))) return;
    this.#isRestoring = true;
    const { signal } = this.#requested;
    this.#queue.add(async () => {
      const result = await versions.install({ revision, folder: versionPath(folders, revision), signal });
      this.#isRestoring = false;
      if (result.kind === 'failed' && !signal.aborted)
        log('error', `cannot download ${revision} again`, { problem: result.because });
    });
  }

  /** Removes all other versions. `revisions` is called when the earlier tasks have ended. */
  keep(revisions: () => readonly string[]): void {
    const { versions, folders } = this.#options;
    this.#queue.add(() => versions.keep(versionPath(folders, ''), revisions()));
  }
}
