// What gives a revision to new pods that do not name it.
import type { ClusterState } from './cluster-state.ts';

export function admissionUses(revision: string, { inventory, ownDefault, policyRevisions = [] }: ClusterState) {
  const tags = (inventory.revisions.get(revision)?.tags ?? []).map((tag) => ({
    by: `revision tag ${tag}`,
    how: 'stands for it',
    remedy: `istioctl tag set ${tag} --revision REVISION --overwrite`,
  }));
  return [
    ...tags,
    ...(ownDefault === revision ? [ownDefaultUse] : []),
    ...(policyRevisions.includes(revision) ? [policyUse] : []),
  ];
}

const ownDefaultUse = {
  by: "Fairway's injector",
  how: 'gives it to pods that name no revision',
  remedy: 'install Fairway with another default revision, or with none',
};

const policyUse = {
  by: "Krispr's policy",
  how: 'its tables give it to new pods',
  remedy: 'deploy the current rules; if `fairway doctor` still reports policy-stale, read the log of fairway-admission',
};
