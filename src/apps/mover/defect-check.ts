// Checks once for each new proxy of a pod that it can replace the one that serves.
import { type ProxyFacts, proxyName } from '../../core/sidecar/handover/index.ts';
import { isUnanswered, TransientError } from '../../core/std/errors.ts';
import type { Labels } from '../../core/workload/index.ts';
import { findCalledServiceDefect } from '../shared/endpoint-defects.ts';
import { findDefect, findInPlaceDefect, findMissingTunnel, type ReadAdmin } from '../shared/proxy-defects.ts';
import type { Proxies } from '../shared/read-admin.ts';
import type { DefectKind, MoveContext } from './move-context.ts';
import { adminPortOf, type PodPorts } from './observe.ts';
import { mostAttempts } from './pod-client.ts';

const tunnelKey = 'networking.istio.io/tunnel';

type Leniency = Pick<Proxies, 'isRescue' | 'mayLoseHosts'>;

export class DefectCheck {
  readonly #ports: PodPorts;
  readonly #move: Leniency;
  readonly #found = new Map<string, string | undefined>();
  readonly #attempts = new Map<string, number>();
  readonly #onDefect: MoveContext['onDefect'];

  constructor(ports: PodPorts, { isRescue, mayLoseHosts }: Leniency, onDefect?: MoveContext['onDefect']) {
    this.#onDefect = onDefect;
    this.#move = { isRescue, mayLoseHosts };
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
    return withDefect(bridge, await this.#find(bridge, old));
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
    if (fresh.isNew && serves(fresh) && old !== undefined && serves(old) && !this.#found.has(name))
      this.#found.set(name, await this.#compare(name, old.name));
    return this.#found.get(name);
  }

  /** A rescue does not wait for an old proxy that hangs. @throws TransientError if the comparison has to be repeated */
  async #compare(name: string, oldName: string): Promise<string | undefined> {
    const errors: TransientError[] = [];
    const proxies = { old: readAdminOf(this.#ports, oldName), fresh: readAdminOf(this.#ports, name), ...this.#move };
    const old = recordUnanswered(proxies.old, errors);
    const own = oldName === proxyName ? old : readAdminOf(this.#ports, proxyName);
    const both = { ...proxies, old };
    const [ofConfig, inPlace] = await Promise.all([findDefect(both), findInPlaceDefect(both, own)]);
    const defect = this.#report(ofConfig, 'configuration') ?? this.#report(inPlace, 'in-place');
    const [error] = errors;
    if (defect !== undefined || this.#move.isRescue === true) return defect;
    // This check can be slow, so it comes last. The pod's own proxy has the istiod of its bridge, and does not need it.
    if (error === undefined)
      return name === proxyName ? undefined : this.#report(await findCalledServiceDefect(proxies), 'configuration');
    const attempts = (this.#attempts.get(name) ?? 0) + 1;
    this.#attempts.set(name, attempts);
    if (attempts < mostAttempts) throw error;
    // The restarted proxy has the configuration of the bridge, which was checked.
    return name === proxyName ? undefined : `the new proxy could not be compared with the old one: ${error.message}`;
  }

  #report(defect: string | undefined, kind: DefectKind): string | undefined {
    if (defect !== undefined) this.#onDefect?.(kind);
    return defect;
  }
}

/** A bridge with a defect is not used, but it has connections until it is closed. */
export function withDefect(bridge: ProxyFacts, defect: string | undefined): ProxyFacts {
  return defect === undefined ? bridge : { ...bridge, isReady: false, isServing: true, hasRejected: true, defect };
}

/** Without these answers of the old proxy, a comparison can find a defect that the new one does not have. */
const repeatedPaths = /^\/(?:stats|listeners|server_info)/;

/** Adds the errors of unanswered requests to `errors`. A comparison treats them as empty answers, so it may then miss a defect. */
export function recordUnanswered(read: ReadAdmin, errors: TransientError[]): ReadAdmin {
  const readTwice: ReadAdmin = (path, onLines) => read(path, onLines).catch(() => read(path, onLines));
  return (path, onLines) =>
    (repeatedPaths.test(path) ? readTwice : read)(path, onLines).catch((error: unknown) => {
      if (isUnanswered(error)) errors.push(error);
      throw error;
    });
}

/** An Envoy without extensions answers with 404. */
export function readAdminOf(ports: PodPorts, container: string): ReadAdmin {
  return (path, onLines) =>
    ports('GET', adminPortOf(container), path, onLines).then(onLines, (error: unknown) => {
      if (!(error instanceof TransientError && error.httpStatus === 404)) throw error;
    });
}

const serves = ({ isOpen, isReady }: ProxyFacts): boolean => isOpen && isReady;
