// Checks once for each bridge that it can replace the pod's own proxy.
import { type ProxyFacts, proxyName } from '../../core/sidecar/handover/index.ts';
import { TransientError } from '../../core/std/errors.ts';
import { findDefect, type ReadAdmin } from '../shared/proxy-defects.ts';
import { adminPortOf, type PodPorts } from './observe.ts';

export class BridgeDefects {
  readonly #ports: PodPorts;
  readonly #found = new Map<string, string | undefined>();

  constructor(ports: PodPorts) {
    this.#ports = ports;
  }

  /** Checks only while the pod's own proxy serves. After that, the pod could leave the bridge only by a restart. */
  async check(bridge: ProxyFacts, own: ProxyFacts): Promise<ProxyFacts> {
    const { name, isNew, isOpen, isReady } = bridge;
    if (isNew && isOpen && isReady && own.isOpen && own.isReady && !this.#found.has(name))
      this.#found.set(name, await findDefect({ old: this.#admin(proxyName), fresh: this.#admin(name) }));
    const defect = this.#found.get(name);
    return defect === undefined ? bridge : { ...bridge, isReady: false, isServing: true, hasRejected: true, defect };
  }

  /** An Envoy without extensions answers with 404. */
  #admin(container: string): ReadAdmin {
    return (path, onLines) =>
      this.#ports('GET', adminPortOf(container), path, onLines).then(onLines, (error: unknown) => {
        if (!(error instanceof TransientError && error.httpStatus === 404)) throw error;
      });
  }
}
