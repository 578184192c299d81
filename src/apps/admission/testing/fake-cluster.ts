// A cluster in memory, for tests of the server. Tests put objects into it, which it passes to the watches. A function
// answers requests, and the cluster records them.
import type { Cluster, ClusterRequest, ClusterResponse, Sink } from '../../../ports/cluster.ts';

export interface FakeCluster extends Cluster {
  /** `resource` is the plural name, or "plural/name" for a watch of one object. */
  readonly put: (resource: string, object: object) => void;
  readonly remove: (resource: string, uid: string) => void;
  /** Completes the first list of every watch, except for these resources. */
  readonly sync: (...except: readonly string[]) => void;
  /** Fails the first list of a resource. */
  readonly fail: (resource: string) => void;
  readonly sent: readonly ClusterRequest[];
  readonly followed: readonly string[];
}

export function fakeCluster(
  answer: (request: ClusterRequest) => ClusterResponse = () => ({ status: 201, body: {} }),
): FakeCluster {
  const sinks = new Map<string, Sink>();
  const sent: ClusterRequest[] = [];
  const failed = new Set<string>();
  let unsynced: readonly string[] | undefined;
  return {
    sent,
    get followed() {
      return [...sinks.keys()].sort();
    },
    put: (resource, object) => sinks.get(resource)?.put(object),
    remove: (resource, uid) => sinks.get(resource)?.remove(uid),
    sync: (...except) => void (unsynced = except),
    fail: (resource) => void failed.add(resource),
    send: (request) => {
      sent.push(request);
      return Promise.resolve(answer(request));
    },
    follow: ({ plural, name }, _what, sink) => {
      const key = name === undefined ? plural : `${plural}/${name}`;
      sinks.set(key, sink);
      return {
        synced: () => unsynced?.includes(key) === false,
        hasFailed: () => failed.has(key),
        absent: () => false,
        missed: () => 2,
        isBehind: () => false,
        silentMs: () => 0,
        stop: () => void sinks.delete(key),
      };
    },
  };
}
