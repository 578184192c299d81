// An upgrade that removes a revision from `--inject` starts new servers before it deletes the revision's webhooks, and
// `kubectl apply` never deletes them. These reject all pods that a new server gets. So a new server becomes ready only
// after their removal, and the old ones keep running.
import { injectConfigurationName } from '../../core/admission/install/index.ts';
import type { Log } from '../../ports/log.ts';

interface Options {
  /** The names of all configurations with injectors. */
  readonly configurations: () => readonly string[];
  /** Those that this server injects. */
  readonly revisions: readonly string[];
  readonly log: Log;
}

/** Returns a function for whether API servers called only injectors that this server has, at this call or an earlier one. */
export function awaitRemovals({ configurations, revisions, log }: Options): () => boolean {
  const own = new Set(revisions.map(injectConfigurationName));
  const isRemoved = (name: string): boolean => name.startsWith(injectConfigurationName('')) && !own.has(name);
  const reported = new Set<string>();
  let isDone = false;
  return () => {
    if (isDone) return true;
    const waiting = configurations().filter(isRemoved);
    for (const configuration of waiting) {
      if (!reported.has(configuration)) log.error({ configuration }, message);
      reported.add(configuration);
    }
    isDone = waiting.length === 0;
    return isDone;
  };
}

const message =
  'not ready, because this webhook configuration calls an injector that the server does not have: add its revision to --inject, or run `fairway admission give-back` and delete the configuration';
