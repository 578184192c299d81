// Watches everything that injection depends on: each revision's ConfigMaps (the ones that istiod reads too), the nodes'
// versions, and the ProxyConfig resources.

import { injectorConfigMaps } from '../../core/admission/install/index.ts';
import {
  InjectError,
  type InjectorConfig,
  indexProxyConfigs,
  type NodeVersion,
  nativeSidecars,
  type ProxyConfigs,
  parseInjector,
  proxyConfigResource,
  withoutSettings,
} from '../../core/sidecar/inject/index.ts';
import { controlPlaneNamespace } from '../../core/workload/index.ts';
import type { Cluster, Follower } from '../../ports/cluster.ts';
import type { Log } from '../../ports/log.ts';
import { LimitedCopies } from './limited-copies.ts';

export interface InjectorConfigs {
  /** Those of `--inject`. */
  readonly revisions: readonly string[];
  /** The last valid configuration of a revision; undefined before the first. */
  readonly of: (revision: string) => InjectorConfig | undefined;
  /** Whether every node supports native sidecars; false until the nodes are known. */
  readonly native: () => boolean;
  /** Returns the same object until a ProxyConfig changes, so that callers can compare identities. */
  readonly proxyConfigs: () => ProxyConfigs;
  /**
   * Whether everything that exists is known. A revision without a valid configuration does not stop the others. But if none is valid
   * and one is invalid, the server must not replace replicas that still have the last valid one.
   */
  readonly ready: () => boolean;
  readonly stop: () => void;
}

/** Used by a server that injects no revision. */
export const noInjectors: InjectorConfigs = {
  revisions: [],
  of: () => undefined,
  native: () => false,
  proxyConfigs: () => indexProxyConfigs([]),
  ready: () => true,
  stop: () => {},
};

export function followInjectors(cluster: Cluster, revisions: readonly string[], log: Log): InjectorConfigs {
  const { configs, configMaps, areAllInvalid } = followRevisions(cluster, revisions, log);
  const nodes = followNodes(cluster);
  const unreported = [...revisions];
  const proxyConfigs = followProxyConfigs(cluster);
  return {
    revisions,
    of: (revision) => configs.get(revision),
    native: nodes.native,
    proxyConfigs: proxyConfigs.current,
    ready: () => {
      const isReady = proxyConfigs.known() && [nodes.following, ...configMaps].every(({ synced }) => synced());
      if (isReady) for (const revision of unreported.splice(0)) reportMissing(configs, revision, log);
      return isReady && !areAllInvalid();
    },
    stop: () => {
      for (const { stop } of [...configMaps, nodes.following, proxyConfigs.following]) stop();
    },
  };
}

function followRevisions(cluster: Cluster, revisions: readonly string[], log: Log) {
  const configs = new Map<string, InjectorConfig>();
  let hasSeenInvalid = false;
  const configMaps = revisions.flatMap((revision) => {
    const use = (config: InjectorConfig | undefined): void => {
      if (config === undefined) hasSeenInvalid = true;
      else configs.set(revision, config);
    };
    return followConfigMaps(cluster, { revision, log, use });
  });
  return { configs, configMaps, areAllInvalid: () => hasSeenInvalid && configs.size === 0 };
}

function reportMissing(configs: ReadonlyMap<string, unknown>, revision: string, log: Log): void {
  if (!configs.has(revision))
    log.error({ revision }, 'this revision has no valid injector configuration, so its pods cannot be injected');
}

interface ConfigMap {
  readonly data?: Readonly<Record<string, string>>;
}

interface RevisionOptions {
  readonly revision: string;
  readonly log: Log;
  /** Undefined: the configuration is invalid. */
  readonly use: (config: InjectorConfig | undefined) => void;
}

/** Follows both ConfigMaps of a revision: the injector's templates and values, and the mesh configuration. */
function followConfigMaps(cluster: Cluster, { revision, log, use }: RevisionOptions): readonly Follower[] {
  const found: { injector?: ConfigMap; mesh?: ConfigMap } = {};
  const follow = (part: keyof typeof found): Follower => {
    const name = injectorConfigMaps(revision)[part];
    const resource = { group: '', version: 'v1', plural: 'configmaps', namespace: controlPlaneNamespace, name };
    return cluster.follow(resource, 'objects', {
      put: (object) => {
        found[part] = object as ConfigMap;
        if (found.injector === undefined || found.mesh === undefined) return;
        use(readConfig(found.injector, found.mesh, { revision, log }));
      },
      remove: () =>
        log.warn(
          { revision, configMap: name },
          'a ConfigMap of the injector was deleted; its last contents stay in use',
        ),
    });
  };
  return [follow('injector'), follow('mesh')];
}

function readConfig(
  injector: ConfigMap,
  mesh: ConfigMap,
  { revision, log }: Omit<RevisionOptions, 'use'>,
): InjectorConfig | undefined {
  const { config = '', values = '' } = injector.data ?? {};
  try {
    const parsed = parseInjector({ config, values, mesh: mesh.data?.['mesh'] ?? '' });
    log.info({ revision }, 'injector configuration loaded');
    return parsed;
  } catch (error) {
    if (!(error instanceof InjectError)) throw error;
    log.error({ revision, error: error.message }, 'invalid injector configuration; the last valid one stays in use');
    return undefined;
  }
}

interface Node {
  readonly metadata: { readonly uid: string; readonly name: string };
  readonly status?: { readonly nodeInfo?: { readonly kubeletVersion?: string } };
}

/** The result is computed once after a change, because there are far more reviews than changes of nodes. */
function followNodes(cluster: Cluster): { readonly following: Follower; readonly native: () => boolean } {
  const nodes = new Map<string, NodeVersion>();
  let isNative: boolean | undefined;
  const following = cluster.follow({ group: '', version: 'v1', plural: 'nodes' }, 'objects', {
    put: (object) => {
      const { metadata, status } = object as Node;
      nodes.set(metadata.uid, { name: metadata.name, kubelet: status?.nodeInfo?.kubeletVersion ?? '' });
      isNative = undefined;
    },
    remove: (uid) => {
      nodes.delete(uid);
      isNative = undefined;
    },
  });
  return { following, native: () => following.synced() && (isNative ??= nativeSidecars('auto', [...nodes.values()])) };
}

interface FollowedProxyConfigs {
  readonly following: Follower;
  readonly current: () => ProxyConfigs;
  /** Whether the list is complete, or the cluster does not serve Istio's types. */
  readonly known: () => boolean;
}

function followProxyConfigs(cluster: Cluster): FollowedProxyConfigs {
  const byUid = new LimitedCopies(withoutSettings);
  let index: ProxyConfigs | undefined;
  const resource = { group: 'networking.istio.io', version: 'v1beta1', plural: 'proxyconfigs' };
  const following = cluster.follow(resource, 'objects', {
    put: (object) => {
      const read = proxyConfigResource(object);
      if (read !== undefined) byUid.set((object as Node).metadata.uid, read);
      index = undefined;
    },
    remove: (uid) => {
      byUid.delete(uid);
      index = undefined;
    },
  });
  return {
    following,
    current: () => (index ??= indexProxyConfigs(byUid.values())),
    known: () => following.synced() || following.absent(),
  };
}
