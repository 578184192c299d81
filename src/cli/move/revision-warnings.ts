// Warnings about the revision to which the pods of a namespace move.
import type { Prepared, Wanted } from '../../apps/mover/prepare.ts';
import { skipIfTransient } from '../../apps/shared/skipped-check.ts';
import { type DrainingListeners, listenersOf, type Pod } from '../../core/sidecar/handover/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { revisionName } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { NamespaceRisks } from '../shared/change/namespace-risks.ts';
import type { Target } from '../shared/change/namespace-sidecars.ts';
import { newDifferenceReader } from '../shared/change/revision-differences.ts';
import { newSlowClientsReader } from '../shared/change/slow-clients.ts';
import { mapConcurrently } from '../shared/map-concurrently.ts';
import { warnOfSkippedChecks } from '../shared/warn-of-skipped-checks.ts';

export interface Candidate {
  readonly pod: Pod;
  readonly prepared: Prepared;
}

/** One for all namespaces of a call. */
export class RevisionWarnings {
  readonly #readDifferences: ReturnType<typeof newDifferenceReader>;
  readonly #readSlowClients: ReturnType<typeof newSlowClientsReader>;
  readonly #cluster: ApiServer;
  readonly #targets: Target[] = [];
  #hasWarnedOfDownloads = false;

  constructor(cluster: ApiServer) {
    this.#readDifferences = newDifferenceReader(cluster);
    this.#readSlowClients = newSlowClientsReader(cluster);
    this.#cluster = cluster;
  }

  /** Warns of settings that differ between the two revisions, and once of a missing EnvoyFilter for slow clients. */
  async ofSettings(candidates: readonly Candidate[], namespace: string): Promise<readonly Problem[]> {
    const changes = candidates.flatMap(changeOf);
    const differences = await this.#readDifferences(changes).catch(skipIfTransient);
    if (this.#hasWarnedOfDownloads) return differences;
    const downloads = await this.#readSlowClients(namespace, candidates.flatMap(drainingOf));
    this.#hasWarnedOfDownloads = downloads.length > 0;
    return [...differences, ...downloads];
  }

  /** A moved pod keeps the kind and the size of its sidecar, so a move does not show whether new pods work. */
  ofNewPods(): Promise<readonly Problem[]> {
    return warnOfSkippedChecks(this.#cluster, async (cluster) => {
      const risks = new NamespaceRisks(cluster, { comparesSettings: false });
      return (await mapConcurrently(this.#targets, (target) => risks.ofLabel(target))).flat();
    });
  }

  /** `ofNewPods` checks the namespace later, so that a slow injector does not delay a rollback. */
  remember(candidates: readonly Candidate[], { namespace, revision }: Pick<Wanted, 'namespace' | 'revision'>) {
    const needsLabel = candidates.some(
      ({ prepared }) => prepared.kind === 'refused' && prepared.refusal.cause === 'namespace-label',
    );
    const to = candidates.flatMap(changeOf)[0]?.to ?? (needsLabel ? revision : undefined);
    if (to !== undefined) this.#targets.push({ namespace, revision: revisionName(to) });
  }
}

function drainingOf(candidate: Candidate): readonly DrainingListeners[] {
  const revisions = changeOf(candidate).flatMap(({ from, to }) => [from, to]);
  return revisions.flatMap((each) => listenersOf(candidate.pod, revisionName(each)));
}

function changeOf({ prepared }: Candidate) {
  return prepared.kind === 'moves' ? [{ from: prepared.from, to: prepared.move.destination.revision }] : [];
}
