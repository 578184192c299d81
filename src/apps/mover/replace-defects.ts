// Compares the proxies of new pods with that of the pod that they replace, because an Envoy can be ready although it has rejected its routes.
import { type Pod, proxyName } from '../../core/sidecar/handover/index.ts';
import { TransientError } from '../../core/std/errors.ts';
import { findCalledServiceDefect } from '../shared/endpoint-defects.ts';
import { findDefect, type ReadAdmin } from '../shared/proxy-defects.ts';
import type { Proxies } from '../shared/read-admin.ts';
import { readAdminOf, recordUnanswered } from './defect-check.ts';
import { type Access, PodClient, type PodName } from './pod-client.ts';

/** After these, a proxy that cannot be reached counts as good, because some clusters forbid port forwarding. */
const mostChecks = 4;

type OldPod = PodName & Pick<Proxies, 'isRescue'>;

/** `container` names the container whose proxy serves the pod. Default: `istio-proxy` */
type ServedPod = PodName & { readonly container?: string };

export class SuccessorCheck {
  readonly #access: Access;
  readonly #old: OldPod;
  /** By the name of the new pod. */
  readonly #attempts = new Map<string, number>();
  /** Why the last attempt has failed, by the name of the new pod. */
  readonly #errors = new Map<string, string>();
  /** By the name of the new pod. Its eviction can fail, and then it must not count as good. */
  readonly #defects = new Map<string, string>();

  constructor(access: Access, old: OldPod) {
    this.#access = access;
    this.#old = old;
  }

  /** The first of the pods that still needs a check. */
  next(pods: readonly Pod[]): PodName | undefined {
    const { metadata } = pods.find((each) => (this.#attempts.get(each.metadata.name) ?? 0) < mostChecks) ?? {};
    return metadata && { namespace: this.#old.namespace, name: metadata.name, uid: metadata.uid };
  }

  /** The defect of the pod's proxy. Undefined if it has none, or does not answer. It is compared with that of `reference`. */
  async check(pod: PodName, reference: ServedPod = this.#old): Promise<string | undefined> {
    if (this.#defects.has(pod.name)) return this.#defects.get(pod.name);
    this.#attempts.set(pod.name, (this.#attempts.get(pod.name) ?? 0) + 1);
    try {
      const { isRescue } = this.#old;
      const errors: TransientError[] = [];
      const proxies = { old: this.#admin(reference), fresh: this.#admin(pod), isRescue, areOfTwoPods: true };
      const old = recordUnanswered(proxies.old, errors);
      const defect = (await findDefect({ ...proxies, old })) ?? (await findCalledServiceDefect(proxies));
      if (defect === undefined && errors[0] !== undefined && isRescue !== true) throw errors[0];
      // A rescue does not wait for the old proxy.
      if (errors[0] === undefined) this.#errors.delete(pod.name);
      else this.#errors.set(pod.name, errors[0].message);
      if (defect !== undefined) this.#defects.set(pod.name, defect);
      this.#attempts.set(pod.name, defect === undefined ? mostChecks : 0);
      return defect;
    } catch (error) {
      if (!(error instanceof TransientError)) throw error;
      this.#errors.set(pod.name, error.message);
      return undefined;
    }
  }

  /** Undefined if each new proxy was checked. */
  uncheckedBecause(): string | undefined {
    return this.#errors.values().next().value;
  }

  #admin(pod: ServedPod): ReadAdmin {
    const client = new PodClient(this.#access, pod);
    return readAdminOf((...request) => client.request(...request), pod.container ?? proxyName);
  }
}
