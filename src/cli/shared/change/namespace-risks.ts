// What another revision does to the new pods of one namespace, for `move` and `hold`. It skips what the account may not read.
import { ignoreRefusal, readNamespaceLabels, readTaggedRevision } from '../../../apps/mover/new-pod.ts';
import type { WorkloadFacts } from '../../../core/admission/injectors/index.ts';
import { versionStep } from '../../../core/rollout/reach/index.ts';
import type { Problem } from '../../../core/std/errors.ts';
import { listNames } from '../../../core/std/list-names.ts';
import {
  initContainerProblem,
  type Labels,
  losingNamespace,
  type NextSidecar,
  requestedByNamespace,
  reselectHint,
  sidecarKindProblems,
  switchesInjectionOff,
  versionOfRevision,
  withRevision,
} from '../../../core/workload/index.ts';
import type { ApiServer } from '../../../ports/cluster.ts';
import { namespacesOf } from '../cluster-objects.ts';
import { readSidecarKinds } from '../istiods.ts';
import { readLabelUsers } from '../label-users.ts';
import { noneIfForbidden } from '../list-objects.ts';
import { enforcesPodSecurity } from '../pod-security.ts';
import { type Facts, kindsOf, readFacts, type SeenSidecar, type Target } from './namespace-sidecars.ts';
import { readChangeRisks } from './risks.ts';
import { changesKind } from './running-pods.ts';
import { newTrials, type RevisionChange } from './trials.ts';

/** Reads the lists of the whole cluster only once. */
export class NamespaceRisks {
  readonly #cluster: ApiServer;
  readonly #comparesSettings: boolean;
  #kinds: Promise<ReadonlyMap<string, boolean> | undefined> | undefined;
  #namespaces: ReturnType<typeof namespacesOf> | undefined;
  #labelUsers: Promise<Awaited<ReturnType<typeof readLabelUsers>> | undefined> | undefined;

  constructor(cluster: ApiServer, { comparesSettings = true } = {}) {
    this.#cluster = cluster;
    this.#comparesSettings = comparesSettings;
  }

  /** Warnings for a namespace with a label, before or after that has changed. It never fails, because a rollback must go on. */
  async ofLabel(target: Target): Promise<readonly Problem[]> {
    const labels = await readNamespaceLabels(this.#cluster, target.namespace).catch(ignoreRefusal);
    if (labels !== undefined && requestedByNamespace(labels) === undefined) return [];
    const found = [await this.of(target).catch(ignoreRefusal), labels && (await this.#ofSelectors(target, labels))];
    return found.flatMap((some = []) => some.map((each): Problem => ({ ...each, severity: 'warning' })));
  }

  /** @throws TransientError if a list fails */
  async of(target: Target): Promise<readonly Problem[]> {
    const facts = await readFacts(this.#cluster, target);
    const { revision, labels, sidecars, workloads } = facts;
    const changes = changesOf(facts);
    if (changes.length === 0 || switchesInjectionOff(labels)) return [];
    const kinds = await this.#kindsOf([...sidecars, { revision }]);
    const next = { revision, isNative: kinds.get(revision) === true };
    const ofKind = changes.some((each) => changesKind(each, kinds))
      ? workloads.flatMap((each) => kindProblems(each, next))
      : [];
    const { problems } = await readChangeRisks(this.#cluster, await this.#trialsOf(facts), {
      changes,
      compared: this.#comparesSettings ? changes : [],
      workloads: templateUsers(facts, changes[0]?.from),
      kinds,
      reported: new Set(ofKind.map(({ path }) => path)),
    });
    // Many accounts may not try the next sidecar. That is reported only for a namespace with Pod Security.
    const isReported = ({ code, path }: Problem) =>
      code !== 'sidecar-rejected' || path !== undefined || enforcesPodSecurity(labels);
    return [...ofKind, ...versionProblems(facts, changes), ...problems.filter(isReported)];
  }

  /** The settings need the long list of nodes, so they are read only if no pod shows the kind of a revision. */
  async #kindsOf(sidecars: readonly SeenSidecar[]) {
    const seen = new Set(sidecars.flatMap(({ revision, isNative }) => (isNative === undefined ? [] : revision)));
    if (sidecars.some(({ revision }) => !seen.has(revision)))
      this.#kinds ??= readSidecarKinds(this.#cluster, undefined, true).catch(ignoreRefusal);
    return kindsOf(sidecars, await this.#kinds);
  }

  async #trialsOf({ namespace, revision, labels, sidecars: [first] }: Facts) {
    const all = await (this.#namespaces ??= namespacesOf(this.#cluster).catch(noneIfForbidden));
    const preferred = first?.isDryRun && first.revision === revision ? namespace : undefined;
    return newTrials(this.#cluster, all.length > 0 ? all : [{ name: namespace, labels }], preferred);
  }

  async #ofSelectors({ namespace: path, revision }: Target, before: Labels): Promise<readonly Problem[]> {
    const requested = requestedByNamespace(before) ?? revision;
    if (
      requested === revision ||
      (await readTaggedRevision(this.#cluster, requested).catch(ignoreRefusal)) === revision
    )
      return [];
    this.#labelUsers ??= readLabelUsers(this.#cluster, [{ name: path, labels: before }], noneIfForbidden).catch(
      ignoreRefusal,
    );
    const objects = losingNamespace((await this.#labelUsers)?.selections ?? [], {
      before,
      after: withRevision(before, revision),
    });
    const message = `${listNames(objects)} will not select the namespace after its label has changed`;
    return objects.length === 0
      ? []
      : [{ code: 'selector-loses-pods', severity: 'warning', path, message, hint: reselectHint(objects) }];
  }
}

function changesOf({ namespace, revision: to, sidecars }: Facts): readonly RevisionChange[] {
  return [...new Set(sidecars.map(({ revision }) => revision))].flatMap((from) =>
    from === to ? [] : { namespace, from, to },
  );
}

/** Pods add the injection templates that no pod template names, such as those of operators. A Job that is not among the workloads has ended. */
function templateUsers({ namespace, revision: to, sidecars, workloads }: Facts, from: string | undefined) {
  const named = new Set(workloads.map(({ customInjection }) => JSON.stringify(customInjection)));
  const pods = sidecars
    .filter(({ revision, workload = '' }) => revision !== to && !workload.startsWith('Job/'))
    .filter((each) => !named.has(JSON.stringify(each.customInjection)));
  return [
    ...workloads.map(({ key: workload, customInjection }) => ({ workload, namespace, customInjection, from, to })),
    ...pods.map(({ workload = '', customInjection, revision }) => ({
      workload,
      namespace,
      customInjection,
      from: revision,
      to,
    })),
  ];
}

function kindProblems(
  { key: path, kindDependences = [], mayDependOnKind }: WorkloadFacts,
  { revision, isNative }: NextSidecar,
): readonly Problem[] {
  const possible = mayDependOnKind && initContainerProblem(revision, isNative);
  const [problem = possible] = sidecarKindProblems(kindDependences, { wasNative: !isNative, isNative }, revision);
  return problem === undefined ? [] : [{ ...problem, path }];
}

/** Without a label of the namespace, Krispr keeps the revision of these pods. */
function versionProblems({ namespace: path, revision, labels, workloads }: Facts, changes: readonly RevisionChange[]) {
  if (requestedByNamespace(labels) === undefined) return [];
  const to = versionOfRevision(revision);
  const hints = changes.flatMap(
    ({ from }) => versionStep(workloads, revision, { from: versionOfRevision(from), to }) ?? [],
  );
  const message = `some new pods cannot start with ${revision}`;
  return Array.from(
    new Set(hints),
    (hint): Problem => ({ code: 'pods-rejected', severity: 'warning', path, message, hint }),
  );
}
