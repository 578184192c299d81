// The one list of checks for namespaces whose new pods get another revision.
import type { Problem } from '../../../core/std/errors.ts';
import type { ApiServer } from '../../../ports/cluster.ts';
import { readFailingRevisions } from '../failing-proxies.ts';
import { readRevisionDifferences } from './revision-differences.ts';
import { changesKind, type KnownKinds, readRunningPodProblems } from './running-pods.ts';
import { readSidecarRejections } from './sidecar-rejections.ts';
import { readTemplateRejections, type TemplateUser } from './template-rejections.ts';
import type { RevisionChange, Trials } from './trials.ts';

interface Changes extends KnownKinds {
  readonly changes: readonly RevisionChange[];
  /** The pairs of revisions for the checks that do not depend on a namespace. Default: those of `changes`. */
  readonly compared?: readonly Omit<RevisionChange, 'namespace'>[];
  readonly workloads: readonly TemplateUser[];
  /** For a caller that needs only what is rejected. */
  readonly skipsPods?: boolean;
  /** For a caller that reports each workload with a failing proxy itself. */
  readonly skipsFailing?: boolean;
}

interface ChangeRisks {
  readonly problems: readonly Problem[];
  /** The keys of the workloads whose injection templates the next revision rejects. */
  readonly rejectedTemplates: readonly string[];
  readonly rejectingNamespaces: readonly string[];
}

const fewNamespaces = 20;

export async function readChangeRisks(cluster: ApiServer, trials: Trials, given: Changes): Promise<ChangeRisks> {
  const changes = given.changes.filter(({ from, to }) => from !== to);
  const { compared = changes } = given;
  const differences = await readRevisionDifferences(cluster, compared);
  const targets = new Set(compared.flatMap(({ from, to }) => (from === to ? [] : to)));
  const failing = given.skipsFailing === true ? [] : await readFailingRevisions(cluster, targets);
  const templates = await readTemplateRejections(cluster, given.workloads, trials);
  const sidecars = await readSidecarRejections(cluster, changes, trials);
  // Whole pods are large. Those of many namespaces are read only if their next sidecar is known to differ.
  const readsAll = differences.length > 0 || new Set(changes.map(({ namespace }) => namespace)).size <= fewNamespaces;
  const differing = changes.filter((each) => readsAll || changesKind(each, given.kinds));
  const ofPods = given.skipsPods === true ? [] : await readRunningPodProblems(cluster, differing, given, trials);
  return {
    problems: [...templates.problems, ...ofPods, ...sidecars.problems, ...differences, ...failing],
    rejectedTemplates: templates.workloads,
    rejectingNamespaces: sidecars.namespaces,
  };
}
