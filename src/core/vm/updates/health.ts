// Whether a machine is healthy, according to its WorkloadEntries.
import { isHealthyEntry } from '../../rollout/inventory/index.ts';
import { asObject } from '../../std/json.ts';
import { type CloudMachine, namespaceOf, type Tags } from './machine.ts';

export interface WorkloadEntry {
  readonly metadata: { readonly namespace?: string; readonly labels?: Tags; readonly annotations?: Tags };
  readonly spec?: { readonly address?: string; readonly labels?: Tags };
  readonly status?: { readonly conditions?: readonly { readonly type?: string; readonly status?: string }[] };
}

/** A machine is healthy if its namespace has entries with its address, and all of them are healthy. */
export function healthTest(entries: readonly WorkloadEntry[]): (machine: CloudMachine) => boolean {
  const entriesOf = entryFinder(entries);
  return (machine) => entriesOf(machine)?.map(asObject).every(isHealthyEntry) ?? false;
}

export function entryFinder(entries: readonly WorkloadEntry[]) {
  const known = Map.groupBy(entries, ({ metadata, spec }) => `${metadata.namespace}/${spec?.address}`);
  return (machine: CloudMachine): readonly WorkloadEntry[] | undefined =>
    known.get(`${namespaceOf(machine)}/${machine.address}`);
}
