// A copy of the Gateways that an ordinary Deployment serves. Other Gateways are not kept.
import { asObject, objectAt, textAt } from '../../core/std/json.ts';
import { type ManualGateway, manualGatewayOf } from '../../core/workload/index.ts';
import type { Follow } from './follow-mesh.ts';
import { LimitedCopies } from './limited-copies.ts';

export const gatewayResource = { group: 'gateway.networking.k8s.io', version: 'v1', plural: 'gateways' };

/** Returns those of a namespace. Only reviews of gateways ask for them. */
export function followGateways(follow: Follow): (namespace: string) => readonly ManualGateway[] {
  const byUid = new LimitedCopies<ManualGateway>((gateway) => ({ ...gateway, listeners: [gateway.name] }));
  follow(gatewayResource, 'objects', {
    put: (object) => {
      const uid = textAt(objectAt(asObject(object), 'metadata'), 'uid') ?? '';
      const gateway = manualGatewayOf(asObject(object));
      if (gateway === undefined) byUid.delete(uid);
      else byUid.set(uid, gateway);
    },
    remove: (uid) => void byUid.delete(uid),
  });
  return (namespace) => byUid.values().filter((each) => each.namespace === namespace);
}
