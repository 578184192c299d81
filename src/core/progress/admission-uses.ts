// What gives a revision to new pods that do not name it.
import { setTagCommand } from '../workload/index.ts';
import type { ClusterState } from './cluster-state.ts';

export function admissionUses(
  revision: string,
  { inventory, ownInjectors = [], ownDefault, automatic, deployedRevisions = [] }: ClusterState,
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
    ...(ownInjectors.includes(revision) ? [ownInjectorUse(revision)] : []),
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
  remedy: 'install Fairway with another default revision',
};

/** This injector keeps running after istiod is removed, so Krispr and `hold` would still send pods to the revision. */
function ownInjectorUse(revision: string) {
  const remedy = `run \`fairway admission give-back ${revision}\`, delete its webhook configuration, and install Fairway without --inject ${revision}`;
  return { by: "Fairway's injector", how: 'injects it', remedy };
}

const krisprUse = {
  by: 'Krispr',
  how: 'its rules in the cluster give it to new pods',
  remedy: 'deploy rules without it; if that does not help, read the log of fairway-admission',
};
