// Checks once for each new proxy of a pod that it can replace the one that serves.
import { type ProxyFacts, proxyName } from '../../core/sidecar/handover/index.ts';
import { TransientError } from '../../core/std/errors.ts';
import type { Labels } from '../../core/workload/index.ts';
import { findInPlaceDefect, findMissingTunnel, type ReadAdmin } from '../shared/proxy-defects.ts';
import type { PodMove } from './move-context.ts';
import { adminPortOf, type PodPorts } from './observe.ts';

const tunnelKey = 'networking.istio.io/tunnel';

export class DefectCheck {
  readonly #ports: PodPorts;
  readonly #isRescue: boolean | undefined;
  readonly #found = new Map<string, string | undefined>();

  constructor(ports: PodPorts, { isRescue }: Pick<PodMove, 'isRescue'>) {
    this.#isRescue = isRescue;
    this.#ports = ports;
  }

  /** Compares only while an old proxy serves: the pod's own, or the bridge of an earlier move. After that, the pod could leave the new bridge only by a restart. */
  async check(
    bridge: ProxyFacts,
    own: ProxyFacts,
    bridges: readonly ProxyFacts[],
    labels: Labels = {},
  ): Promise<ProxyFacts> {
    const old = own.isNew ? undefined : [own, ...bridges].find((each) => !each.isNew && serves(each));
    // An old proxy that is not ready has no listeners to compare.
    const needsTunnel = !own.isNew && !own.isReady && old === undefined && labels[tunnelKey] === 'http';
    if (needsTunnel && bridge.isNew && serves(bridge) && !this.#found.has(bridge.name))
      this.#found.set(bridge.name, await findMissingTunnel(readAdminOf(this.#ports, bridge.name)));
    const defect = await this.#find(bridge, old);
    return defect === undefined ? bridge : { ...bridge, isReady: false, isServing: true, hasRejected: true, defect };
  }

  /** After its restart, the pod's own proxy downloads its configuration and its Wasm modules again. It is not compared with a bridge of another revision. */
  async checkOwn(own: ProxyFacts, bridges: readonly ProxyFacts[]): Promise<ProxyFacts> {
    // A late request for the old container can reach the new one, because both have the same port.
    if (own.isNew && serves(own) && own.isDraining === true) this.#found.set(own.name, 'its own proxy is draining');
    const defect = await this.#find(
      own,
      bridges.find((each) => each.isNew && serves(each)),
    );
    return defect === undefined ? own : { ...own, defect };
  }

  async #find(fresh: ProxyFacts, old: ProxyFacts | undefined): Promise<string | undefined> {
    const { name } = fresh;
    if (fresh.isNew && serves(fresh) && old !== undefined && serves(old) && !this.#found.has(name)) {
      const proxies = { old: readAdminOf(this.#ports, old.name), fresh: readAdminOf(this.#ports, name) };
      const own = old.name === proxyName ? proxies.old : readAdminOf(this.#ports, proxyName);
      // A rescue must not wait for an old proxy that hangs.
      const options = { isRescue: this.#isRescue, isStrict: this.#isRescue !== true };
      this.#found.set(name, await findInPlaceDefect({ ...proxies, ...options }, own));
    }
    return this.#found.get(name);
  }
}

/** An Envoy without extensions answers with 404. */
export function readAdminOf(ports: PodPorts, container: string): ReadAdmin {
  return (path, onLines) =>
    ports('GET', adminPortOf(container), path, onLines).then(onLines, (error: unknown) => {
      if (!(error instanceof TransientError && error.httpStatus === 404)) throw error;
    });
}

const serves = ({ isOpen, isReady }: ProxyFacts): boolean => isOpen && isReady;
