// Reads the files of the rules from a ConfigMap through the API server, and watches it: a mounted ConfigMap would show
// an edit only after the kubelet's next sync, a minute or more later.
import { setTimeout } from 'node:timers/promises';
import type { RuleFiles } from '../../core/admission/review/index.ts';
import { TransientError, UsageError } from '../../core/std/errors.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { Log } from '../../ports/log.ts';

export interface ConfigMapFiles {
  readonly ruleFiles: () => Promise<RuleFiles>;
  /** Registers the only listener for changes. */
  readonly onRuleFiles?: (changed: () => void) => void;
  readonly stop: () => void;
}

interface Options {
  readonly cluster: Cluster;
  readonly namespace: string;
  readonly name: string;
  /** Pause between two attempts of the first read. Undefined: there is only one. */
  readonly retryMs: number | undefined;
  readonly log: Log;
  /** Whether a missing ConfigMap is an error. Otherwise there are no files until it is created. */
  readonly isRequired: boolean;
}

interface ConfigMap {
  readonly metadata?: { readonly uid?: string };
  readonly data?: RuleFiles;
}

/**
 * Waits for the API server. If the ConfigMap is deleted later, there are no files, which callers treat as invalid rules.
 * @throws UsageError if there is no ConfigMap at the start, but it is required
 */
export async function configMapFiles(options: Options): Promise<ConfigMapFiles> {
  const { cluster, namespace, name } = options;
  let configMap = await firstRead(options);
  let onChange = (): void => {};
  const following = cluster.follow({ group: '', version: 'v1', plural: 'configmaps', namespace, name }, 'objects', {
    put: (object) => {
      configMap = object as ConfigMap;
      onChange();
    },
    remove: (uid) => {
      // A list can report a new ConfigMap before the deletion of the old one.
      if (uid !== configMap.metadata?.uid) return;
      options.log.warn({ configMap: `${namespace}/${name}` }, 'the ConfigMap of the rules was deleted');
      configMap = {};
      onChange();
    },
  });
  return {
    ruleFiles: () => Promise.resolve(configMap.data ?? {}),
    onRuleFiles: (changed) => void (onChange = changed),
    stop: following.stop,
  };
}

async function firstRead({ cluster, namespace, name, retryMs, log, isRequired }: Options): Promise<ConfigMap> {
  const path = `/api/v1/namespaces/${namespace}/configmaps/${name}`;
  for (;;) {
    const answer = await cluster.send({ method: 'GET', path }).catch((error: unknown) => String(error));
    if (typeof answer === 'object' && answer.status === 200) return answer.body as ConfigMap;
    if (typeof answer === 'object' && answer.status === 404 && !isRequired) return {};
    if (typeof answer === 'object' && answer.status === 404)
      throw new UsageError(`there is no ConfigMap ${namespace}/${name}`, {
        hint: 'fairway admission manifests --only server prints its manifest',
      });
    const error = typeof answer === 'string' ? answer : `HTTP ${answer.status}`;
    if (retryMs === undefined) throw unreadable(`${namespace}/${name}`, error);
    log.warn({ configMap: `${namespace}/${name}`, error }, 'cannot read the rules yet');
    await setTimeout(retryMs);
  }
}

function unreadable(configMap: string, error: string): Error {
  const message = `cannot read the ConfigMap ${configMap}: ${error}`;
  if (error !== 'HTTP 403') return new TransientError(message);
  return new UsageError(message, { hint: 'use an account that may get it, or name a folder with --config' });
}
