// Finds and reads the kubeconfig as kubectl does. @kubernetes/client-node parses the files, but if KUBECONFIG names several, it takes the
// current context of the last one, so a command would change another cluster than kubectl.
import { existsSync } from 'node:fs';
import { delimiter } from 'node:path';
import type { KubeConfig } from '@kubernetes/client-node';
import { TransientError, UsageError } from '../../core/std/errors.ts';
import { listNames } from '../../core/std/list-names.ts';
import type { Environment } from '../node/proxy-for.ts';

export interface KubeconfigChoice {
  /** A path. Default: the files of `kubeconfigs`, ~/.kube/config, or the pod's service account. */
  readonly kubeconfig?: string | undefined;
  /** The value of KUBECONFIG: paths, separated as in PATH. Files that do not exist are skipped. */
  readonly kubeconfigs?: string | undefined;
  /** For HTTPS_PROXY and NO_PROXY, and for kubectl if it renews an ID token. */
  readonly env?: Environment;
}

/** @throws UsageError if a file cannot be read, TransientError if there is none */
export async function loadKubeconfig({ kubeconfig, kubeconfigs = '', env }: KubeconfigChoice): Promise<KubeConfig> {
  const { KubectlConfig } = await import('./kubectl-config.ts');
  const readFile = (path: string): KubeConfig => read(new KubectlConfig(env), path);
  if (kubeconfig !== undefined) return readFile(kubeconfig);
  const paths = kubeconfigs.split(delimiter).filter((path) => path !== '');
  if (paths.length === 0) return read(new KubectlConfig(env));
  const found = paths.filter((path) => existsSync(path));
  if (found.length > 0) return merge(found.map(readFile), Object.assign(new KubectlConfig(env), { files: found }));
  throw new TransientError(`no kubeconfig found: there is no ${listNames(paths)}`, {
    hint: 'correct KUBECONFIG, or name the file with --kubeconfig',
  });
}

/** The names of all contexts. @throws as `loadKubeconfig` */
export async function contextNames(choice: KubeconfigChoice): Promise<readonly string[]> {
  return (await loadKubeconfig(choice)).getContexts().map(({ name }) => name);
}

/** Undefined if the kubeconfig has none. @throws as `loadKubeconfig` */
export async function currentContext(choice: KubeconfigChoice): Promise<string | undefined> {
  return (await loadKubeconfig(choice)).getCurrentContext() || undefined;
}

/** Without a path, the library looks for ~/.kube/config and for a service account. */
function read(config: KubeConfig, path?: string): KubeConfig {
  try {
    if (path === undefined) config.loadFromDefault();
    else config.loadFromFile(path);
    return config;
  } catch (cause) {
    const { code, message = String(cause) } = cause as Partial<NodeJS.ErrnoException>;
    const reason = code === 'EISDIR' ? 'it is a folder' : message;
    throw new UsageError(`cannot read the kubeconfig ${path ?? '~/.kube/config'}: ${reason.split('\n')[0]}`, { cause });
  }
}

/** The first file that has a name or a current context wins. */
function merge(parts: readonly KubeConfig[], into: KubeConfig): KubeConfig {
  into.loadFromOptions({
    clusters: firstOfEachName(parts.flatMap((part) => part.getClusters())),
    users: firstOfEachName(parts.flatMap((part) => part.getUsers())),
    contexts: firstOfEachName(parts.flatMap((part) => part.getContexts())),
    currentContext: parts.map((part) => part.getCurrentContext()).find((name) => (name ?? '') !== ''),
  });
  return into;
}

function firstOfEachName<T extends { readonly name: string }>(all: readonly T[]): T[] {
  return all.filter(({ name }, index) => all.findIndex((other) => other.name === name) === index);
}
