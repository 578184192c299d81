// The metrics of the caches, computed at each scrape.
import type { Follower } from '../../ports/cluster.ts';
import type { Metrics } from './metrics.ts';

export function measureCaches(metrics: Metrics, followings: ReadonlyMap<string, Follower>, size: () => number): void {
  metrics.beforeScrape(() => {
    metrics.owners.set(size());
    for (const each of [metrics.cacheBehind, metrics.cacheMissed, metrics.cacheSynced, metrics.cacheSilence])
      each.reset();
    for (const [resource, following] of followings) {
      // Many clusters have no Gateway API, or no mover.
      if (following.absent() && !following.synced()) continue;
      metrics.cacheBehind.set({ resource }, following.isBehind() && !following.absent() ? 1 : 0);
      metrics.cacheMissed.inc({ resource }, following.missed());
      metrics.cacheSynced.set({ resource }, following.synced() ? 1 : 0);
      metrics.cacheSilence.set({ resource }, following.silentMs() / 1000);
    }
  });
}
