// Whether Krispr labels the pods that have no label. Only a dry run proves it, because Krispr can be down or use other files.
import type { Labels } from '../../workload/index.ts';
import { assignsServed, type Injector, type RuleFacts, skipsNamespace } from '../injectors/index.ts';

/** The result of creating a pod without labels by server-side dry run. */
export type DryRun =
  | { readonly kind: 'created'; readonly label: string | undefined }
  | { readonly kind: 'rejected'; readonly message: string };

export interface CoverageFacts {
  readonly injectors: readonly Injector[];
  /** Whether its webhook or its policy is installed. */
  readonly hasKrispr: boolean;
  /** Undefined without rollouts.yml. */
  readonly rules: RuleFacts | undefined;
  /** By namespace. */
  readonly dryRuns: ReadonlyMap<string, DryRun>;
}

/** `off`: the rules do not request these labels. `untried`: only the dry run is missing. */
export type Coverage =
  { readonly kind: 'covered' } | { readonly kind: 'off' | 'untried' | 'failing'; readonly remedy: string };

export function coverageOf(namespace: string, labels: Labels, facts: CoverageFacts): Coverage {
  const { rules, hasKrispr, dryRuns } = facts;
  const setting = `admission: {unlabelled: {${namespace}: label}}`;
  const unrequested = off(`let Krispr label pods that have no label: \`${setting}\` in fairway.yml`);
  if (rules === undefined) return unrequested;
  const revision = rules.revisionOf(namespace);
  if (revision === undefined) return off('give the namespace a revision in rollouts.yml, and do not exclude it');
  if (!rules.labelsUnlabelled(namespace)) return unrequested;
  if (!hasKrispr) return failing('install Krispr: `fairway admission manifests` prints its manifests');
  if (!assignsServed(namespace, facts))
    return failing(`install ${revision}, or choose another revision in rollouts.yml`);
  if (skipsNamespace(facts.injectors, labels, revision))
    return failing(`let the injector of ${revision} select the namespace, or choose another revision in rollouts.yml`);
  return checkDryRun(dryRuns.get(namespace), revision);
}

function checkDryRun(dryRun: DryRun | undefined, revision: string): Coverage {
  if (dryRun === undefined)
    return { kind: 'untried', remedy: 'run `fairway adopt` with access to the cluster, to test Krispr' };
  if (dryRun.kind === 'rejected') return failing(`allow the dry-run pod that tests Krispr: ${dryRun.message}`);
  if (dryRun.label === revision) return { kind: 'covered' };
  return failing(
    `check that Krispr runs with these files: a dry-run pod got ${dryRun.label ?? 'no label'} instead of ${revision}`,
  );
}

function failing(remedy: string): Coverage {
  return { kind: 'failing', remedy };
}

function off(remedy: string): Coverage {
  return { kind: 'off', remedy };
}
