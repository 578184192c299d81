// A copy of the few Services that select pods by the revision label. Other Services are not kept.
import { type SelectingService, selectingService } from '../../core/admission/review/index.ts';
import { asObject, objectAt, textAt } from '../../core/std/json.ts';
import { revisionKey } from '../../core/workload/index.ts';
import type { Follow } from './follow-mesh.ts';
import { LimitedCopies } from './limited-copies.ts';

export const serviceResource = { group: '', version: 'v1', plural: 'services' };

export interface FollowedServices {
  readonly all: () => readonly SelectingService[];
  readonly inNamespace: (namespace: string) => readonly SelectingService[];
}

export function followServices(follow: Follow, changed: () => void): FollowedServices {
  const byUid = new LimitedCopies(byRevisionOnly);
  let byNamespace: ReadonlyMap<string, readonly SelectingService[]> | undefined;
  const set = (uid: string, service?: SelectingService): void => {
    if (service !== undefined) byUid.set(uid, service);
    else if (!byUid.delete(uid)) return;
    byNamespace = undefined;
    changed();
  };
  follow(serviceResource, 'objects', {
    put: (object) => set(textAt(objectAt(asObject(object), 'metadata'), 'uid') ?? '', selectingService(object)),
    remove: (uid) => set(uid),
  });
  return {
    all: () => byUid.values(),
    inNamespace: (name) => (byNamespace ??= Map.groupBy(byUid.values(), ({ namespace }) => namespace)).get(name) ?? [],
  };
}

/** It selects more pods than the Service does, so that the Service loses none. */
function byRevisionOnly(service: SelectingService): SelectingService {
  return { ...service, selector: { [revisionKey]: service.selector[revisionKey] ?? '' } };
}
