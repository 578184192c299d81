// What gives a revision to new pods that do not name it.
import { setTagCommand } from '../workload/index.ts';
import type { ClusterState } from './cluster-state.ts';

export function admissionUses(
  revision: string,
  { inventory, ownDefault, automatic, deployedRevisions = [] }: ClusterState,
) {
  const names = inventory.revisions.get(revision)?.tags ?? [];
  const tags = names.map((tag) => ({
    by: `revision tag ${tag}`,
    how: 'stands for it',
    remedy: setTagCommand(tag, automatic !== undefined),
  }));
  return [
    ...tags,
    ...(automatic === revision && !names.includes('default') ? [automaticUse] : []),
    ...(ownDefault === revision ? [ownDefaultUse] : []),
    ...(deployedRevisions.includes(revision) ? [krisprUse] : []),
  ];
}

const automaticUse = {
  by: 'namespaces without labels',
  how: 'its injector selects their pods',
  remedy: setTagCommand('default', true),
};

const ownDefaultUse = {
  by: "Fairway's injector",
  how: 'gives it to pods that name no revision',
  remedy: 'install Fairway with another default revision, or with none',
};

const krisprUse = {
  by: 'Krispr',
  how: 'its rules in the cluster give it to new pods',
  remedy: 'deploy rules without it; if that does not help, read the log of fairway-admission',
};
