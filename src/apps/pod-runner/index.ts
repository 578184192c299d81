// Public API of the pod runner.
export { runClient } from './client.ts';
export { keyOf, PodHost } from './host.ts';
export type { Manifests } from './manifests.ts';
export { objectStore } from './objects.ts';
export type { Observer } from './observer.ts';
export { serve } from './server.ts';
