// Finds Istio's configuration that machines would lose with their next revision, such as an AuthorizationPolicy for only one revision.
import { lostProblem } from '../../../core/admission/injectors/index.ts';
import { proxyVersions } from '../../../core/rollout/fleet/index.ts';
import type { Problem } from '../../../core/std/errors.ts';
import {
  entryFinder,
  type Machine,
  namespaceOf,
  revisionOf,
  type UpdateRules,
  type WorkloadEntry,
} from '../../../core/vm/updates/index.ts';
import { isConfiguration, lostSelections, revisionKey, type Selecting } from '../../../core/workload/index.ts';

/** The objects of the namespace and of the whole mesh that depend on a revision. */
export type ReadConfiguration = (namespace: string) => Promise<readonly Selecting[]>;

/** Reads only namespaces whose machines have to change. */
export async function withLost(
  machines: readonly Machine[],
  entries: readonly WorkloadEntry[],
  { targetOf, fleet }: UpdateRules,
  read: ReadConfiguration,
): Promise<readonly Machine[]> {
  const [entriesOf, versions] = [entryFinder(entries), proxyVersions(fleet)];
  const lost = new Map<Machine, readonly Problem[]>();
  for (const [namespace, some] of Map.groupBy(machines, namespaceOf)) {
    const target = namespace === undefined ? undefined : targetOf(namespace);
    const pending = some.filter((each) => ![target, ''].includes(revisionOf(each)));
    if (namespace === undefined || target === undefined || pending.length === 0) continue;
    const configuration = (await read(namespace)).filter(isConfiguration);
    for (const machine of pending) {
      const [entry] = entriesOf(machine) ?? [];
      const change = changeOf(entry, { namespace, from: revisionOf(machine), target });
      const found = lostSelections(configuration, [change], versions);
      lost.set(
        machine,
        found.map((each) => lostProblem(each, versions, `machines with ${target}`)),
      );
    }
  }
  return machines.map((each) => ({ ...each, lost: lost.get(each) ?? [] }));
}

function changeOf(
  entry: WorkloadEntry | undefined,
  { namespace, from, target }: Readonly<Record<'namespace' | 'from' | 'target', string>>,
) {
  const labels = { ...entry?.spec?.labels, ...entry?.metadata.labels };
  return { namespace, before: { ...labels, [revisionKey]: from }, after: { ...labels, [revisionKey]: target } };
}
