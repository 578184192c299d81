// A copy of the holds of all namespaces. No watch reports that a hold has expired, so each lookup reads the clock.
import { type Hold, type Holds, holdName, isActive, parseHold } from '../../core/rollout/hold/index.ts';
import { asObject, objectAt, textAt } from '../../core/std/json.ts';
import type { Follow } from './follow-mesh.ts';

export interface FollowedHolds extends Holds {
  /** Differs when a namespace gets or loses a hold, also by expiry, and when a hold's revision changes. */
  readonly version: () => string;
}

export function followHolds(follow: Follow, changed: () => void, nowMs: () => number): FollowedHolds {
  const byNamespace = new Map<string, Hold & { readonly uid: string | undefined }>();
  follow({ group: '', version: 'v1', plural: 'configmaps', name: holdName }, 'objects', {
    put: (object) => {
      const hold = parseHold(object);
      if ('problem' in hold) byNamespace.delete(hold.namespace);
      else byNamespace.set(hold.namespace, { ...hold, uid: textAt(objectAt(asObject(object), 'metadata'), 'uid') });
      changed();
    },
    remove: (uid) => {
      for (const hold of byNamespace.values()) if (hold.uid === uid) byNamespace.delete(hold.namespace);
      changed();
    },
  });
  const get = (namespace: string): Hold | undefined => {
    const hold = byNamespace.get(namespace);
    return hold !== undefined && isActive(hold, nowMs()) ? hold : undefined;
  };
  return {
    get,
    version: () => Array.from(byNamespace.keys(), (name) => `${name}=${get(name)?.revision ?? ''}`).join(),
  };
}
