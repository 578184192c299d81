// Checks once for each bridge that it has the Wasm modules of the pod's own proxy.
import { type ProxyFacts, proxyName } from '../../core/sidecar/handover/index.ts';
import { TransientError } from '../../core/std/errors.ts';
import { lacksModule, lostModule, type ReadAdmin } from '../shared/wasm-stand-ins.ts';
import { adminPortOf, type PodPorts } from './observe.ts';

export class WasmModules {
  readonly #ports: PodPorts;
  readonly #lacking = new Map<string, boolean>();

  constructor(ports: PodPorts) {
    this.#ports = ports;
  }

  async check(bridge: ProxyFacts): Promise<ProxyFacts> {
    const { name, isNew, isOpen, isReady } = bridge;
    if (isNew && isOpen && isReady && !this.#lacking.has(name))
      this.#lacking.set(name, await lacksModule({ old: this.#admin(proxyName), fresh: this.#admin(name) }));
    if (this.#lacking.get(name) !== true) return bridge;
    return { ...bridge, isReady: false, isServing: true, hasRejected: true, lack: lostModule };
  }

  /** An Envoy without extensions answers with 404. */
  #admin(container: string): ReadAdmin {
    return (path) =>
      this.#ports('GET', adminPortOf(container), path).catch((error: unknown) => {
        if (error instanceof TransientError) return '';
        throw error;
      });
  }
}
