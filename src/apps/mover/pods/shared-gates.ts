// Gives the moves in one namespace the same RestartGate, as long as any of them runs.
import type { MoveContext } from '../move-context.ts';
import { RestartGate } from '../restart-gate.ts';

type Context = Pick<MoveContext, 'cluster' | 'nowMs'>;

export class SharedGates {
  readonly #context: Context;
  readonly #gates = new Map<string, { readonly gate: RestartGate; users: number }>();

  constructor(context: Context) {
    this.#context = context;
  }

  /** The first user of a namespace restores what earlier moves have left there. */
  async use<T>(namespace: string, work: (gate: RestartGate) => Promise<T>): Promise<T> {
    const { cluster, nowMs } = this.#context;
    const used = this.#gates.get(namespace) ?? { gate: new RestartGate(cluster, namespace, nowMs), users: 0 };
    this.#gates.set(namespace, used);
    try {
      if (used.users++ === 0) await used.gate.restoreAll();
      return await work(used.gate);
    } finally {
      if (--used.users === 0) this.#gates.delete(namespace);
    }
  }
}
