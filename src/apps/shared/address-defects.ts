// With DNS capture, a pod's own agent answers queries also after a move. Its addresses for ServiceEntries are those that the old istiod has allocated.
import { findLost, namesOf, type Proxies, type Query, type ReadAdmin } from './read-admin.ts';

/** istiod allocates from 240.240.0.0/16 and 2001:2::/48. Only ports that are not HTTP have a listener for each address. */
const allocated: Query = ['/listeners', /^.{1,256}?::((?:240\.240\.[\d.]{3,7}|\[2001:2:[\da-f:]{1,32}\]):\d{1,5})$/gm];

/** @param own the pod's own proxy, which has the addresses of its agent. `proxies.old` can be the bridge of an earlier move */
export async function findAddressDefect(proxies: Proxies, own: ReadAdmin): Promise<string | undefined> {
  const address = await findLost(proxies, allocated, await namesOf(own, allocated));
  return (
    address &&
    `the new proxy does not serve ${address}, the address that the pod's DNS has for a ServiceEntry; set the same PILOT_ENABLE_IP_AUTOALLOCATE in both istiods, or replace the pod`
  );
}
