// What gives a revision to new pods that do not name it.
import type { ClusterState } from './cluster-state.ts';

export function admissionUses(revision: string, { inventory, ownDefault, deployedRevisions = [] }: ClusterState) {
  const tags = (inventory.revisions.get(revision)?.tags ?? []).map((tag) => ({
    by: `revision tag ${tag}`,
    how: 'stands for it',
    remedy: `istioctl tag set ${tag} --revision REVISION --overwrite`,
  }));
  return [
    ...tags,
    ...(ownDefault === revision ? [ownDefaultUse] : []),
    ...(deployedRevisions.includes(revision) ? [krisprUse] : []),
  ];
}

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
