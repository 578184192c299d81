// The next safe step for the label of each namespace, for `adopt` and `doctor`.
import {
  type Adoption,
  type AdoptionFacts,
  adopt,
  type DryRun,
  needsConfiguration,
  needsDryRun,
  type PodTemplate,
} from '../../core/admission/adoption/index.ts';
import {
  injectedByFairway,
  injectorsOf,
  krisprsOf,
  revisionBehind,
  type Snapshot,
} from '../../core/admission/injectors/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { dataplaneModeKey, initContainerProblem, revisionKey } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { readChangeRisks } from './change/risks.ts';
import { changesKind } from './change/running-pods.ts';
import { newTrials } from './change/trials.ts';
import { namespacesOf } from './cluster-objects.ts';
import { dryRunPod } from './dry-run-pod.ts';
import { readSidecarKinds } from './istiods.ts';
import { readSelecting } from './selecting-objects.ts';
import { readSilentRevisions } from './silent-revisions.ts';

/** A dry run can take two seconds while Krispr is down. */
const atOnce = 16;

/** Tests Krispr with a dry-run pod in each namespace whose step depends on it. `report` gets the findings about injection templates and sidecars. */
export async function readAdoptions(
  cluster: ApiServer,
  facts: AdoptionFacts,
  report?: (problems: readonly Problem[]) => void,
): Promise<readonly Adoption[]> {
  const dryRuns = await readDryRuns(cluster, facts);
  const tried = adopt({ ...facts, dryRuns });
  if (!tried.some(needsConfiguration)) return tried;
  const [configuration, { silent, problems: unchecked }, sidecarKinds] = await Promise.all([
    readSelecting(cluster, undefined, 'removed'),
    readSilentRevisions(cluster),
    readSidecarKinds(cluster, facts.rules?.versionOf),
  ]);
  const options = { kinds: sidecarKinds, skipsPods: report === undefined };
  const { problems, ...rejected } = await readRisks(cluster, tried.filter(needsConfiguration), facts, options);
  report?.([...unchecked, ...problems]);
  const ownInjectors = injectedByFairway(facts.injectors);
  return adopt({ ...facts, ...rejected, dryRuns, silent, sidecarKinds, ownInjectors, configuration });
}

async function readDryRuns(cluster: ApiServer, facts: AdoptionFacts): Promise<ReadonlyMap<string, DryRun>> {
  const open = adopt(facts).filter(needsDryRun);
  const dryRuns = new Map<string, DryRun>();
  const tryIn = async ({ namespace }: Adoption) => dryRuns.set(namespace, await dryRunPod(cluster, namespace, {}));
  for (let i = 0; i < open.length; i += atOnce) await Promise.all(open.slice(i, i + atOnce).map(tryIn));
  return dryRuns;
}

/** @param adoptions those whose next step changes a revision */
async function readRisks(
  cluster: ApiServer,
  adoptions: readonly Adoption[],
  facts: AdoptionFacts,
  { kinds, skipsPods }: { readonly kinds: ReadonlyMap<string, boolean>; readonly skipsPods: boolean },
) {
  const workloads = templateUsers(adoptions, facts);
  const known = workloads.filter((each) => each.mayDependOnKind ?? each.kindDependences);
  const ofInitContainers = known
    .filter(({ mayDependOnKind, from = '', to }) => mayDependOnKind && changesKind({ from, to }, kinds))
    .map(({ workload, to }) => [workload, { ...initContainerProblem(to, kinds.get(to)), path: workload }] as const);
  const reported = new Set(known.map(({ workload }) => workload));
  const trials = newTrials(cluster, await namespacesOf(cluster));
  const changes = changesOf(adoptions);
  const risks = await readChangeRisks(cluster, trials, { changes, workloads, kinds, reported, skipsPods });
  return { ...risks, problems: [...risks.problems, ...new Map(ofInitContainers).values()] };
}

function changesOf(adoptions: readonly Adoption[]) {
  return adoptions.flatMap(({ namespace, now: [from = ''], after }) => after.map((to) => ({ namespace, from, to })));
}

/** The workloads of these namespaces, with each revision that their new pods may get. */
export function templateUsers(adoptions: readonly Pick<Adoption, 'namespace' | 'now'>[], facts: AdoptionFacts) {
  const changing = new Map(adoptions.map(({ namespace, now: [from] }) => [namespace, from]));
  const { indirectTemplates = [], templatePods = [], injectors, rules } = facts;
  // The label of a running pod may be from Krispr, so its successor may have none.
  const successors = templatePods.map((each) => ({ ...each, labels: {} }));
  return [...facts.templates, ...indirectTemplates, ...templatePods, ...successors].flatMap((each: PodTemplate) => {
    const [own, assigned] = [each.labels[revisionKey], rules?.revisionOf(each.namespace)];
    const label = facts.isPolicy === true ? (assigned ?? own) : (own ?? assigned);
    return changing.has(each.namespace) && label !== undefined
      ? { ...each, from: changing.get(each.namespace), to: revisionBehind(injectors, label) }
      : [];
  });
}

type ClusterObjects = Pick<
  Snapshot,
  'configurations' | 'namespaces' | 'workloads' | 'rules' | 'operatorPods' | 'templatePods' | 'distinctPods'
>;

/** The facts before any dry run. */
export function adoptionFacts(objects: ClusterObjects, isPolicyBound: boolean): AdoptionFacts {
  const { configurations, namespaces, workloads, rules, operatorPods = [], templatePods = [] } = objects;
  const meshed = workloads.filter(({ isOutside }) => isOutside !== true);
  return {
    injectors: injectorsOf(configurations),
    isPolicy: isPolicyBound,
    hasKrispr: isPolicyBound || krisprsOf(configurations).length > 0,
    rules,
    namespaces,
    // Krispr labels the pods of an operator's workload, unless its selector contains the label.
    templates: meshed
      .filter(
        ({ isIndirect, revision, selectsRevision }) => isIndirect !== true || revision !== undefined || selectsRevision,
      )
      .map(templateOf),
    operatorPods,
    runningLabels: Map.groupBy(objects.distinctPods ?? [], ({ namespace }) => namespace),
    templatePods,
    indirectTemplates: meshed.filter(({ isIndirect }) => isIndirect === true).map(templateOf),
    ambientTemplates: workloads.map(templateOf).filter(({ labels }) => labels[dataplaneModeKey] === 'ambient'),
    dryRuns: new Map(),
  };
}

function templateOf(workload: Snapshot['workloads'][number]): PodTemplate {
  return { ...workload, workload: workload.key, labels: workload.podLabels ?? {} };
}
