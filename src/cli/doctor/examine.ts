// Connects to a cluster and examines it for `fairway doctor`.
import { nextCommand } from '../../core/admission/adoption/index.ts';
import {
  diagnose,
  injectedByFairway,
  injectorsOf,
  lifecycleFindings,
  revisionBehind,
  type Snapshot,
} from '../../core/admission/injectors/index.ts';
import { injectConfigurationName } from '../../core/admission/install/index.ts';
import type { ReadRules } from '../../core/admission/review/index.ts';
import { hiddenDefault } from '../../core/rollout/plan/index.ts';
import { type Problem, TransientError, UsageError } from '../../core/std/errors.ts';
import { overridingLabel } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { requireTemplates } from '../admission/take-over/templates.ts';
import type { ClusterAccess } from '../shared/cluster-flags.ts';
import { type ClusterRulesFlags, readClusterRules } from '../shared/cluster-rules.ts';
import { connectCluster } from '../shared/connect-cluster.ts';
import { readFailingProxies } from '../shared/failing-proxies.ts';
import type { Io } from '../shared/io.ts';
import { readLabelUsers } from '../shared/label-users.ts';
import { notAnApiServer } from '../shared/list-objects.ts';
import { adoptionFacts, readAdoptions } from '../shared/read-adoptions.ts';
import { readStaleRules } from '../shared/stale-rules.ts';
import { problemWithAccess } from '../shared/with-access.ts';
import { afterHolds } from './after-holds.ts';
import { readGatewayProblems } from './gateways.ts';
import { readGuardProblems } from './guard.ts';
import { readNextSidecarProblems } from './next-sidecars.ts';
import { readSnapshot } from './snapshot.ts';

type Check = (cluster: ApiServer, snapshot: Snapshot) => Promise<readonly Problem[]>;
const furtherChecks: readonly Check[] = [readTemplateProblems, readGatewayProblems, readFailingProxies];

export interface ExamineFlags extends ClusterAccess, ClusterRulesFlags {
  readonly namespace?: string;
}

/** Returns all findings. Without rollouts.yml some checks are skipped, with a warning. */
export async function examine(flags: ExamineFlags, io: Io): Promise<readonly Problem[]> {
  const { read, missing, problems } = await readClusterRules(flags, io);
  const cluster = await connectCluster(flags, io);
  try {
    const options = { cluster, namespace: flags.namespace, read, nowMs: io.nowMs() };
    const skipped = missing === undefined ? [] : [withoutRules(missing)];
    const snapshot = await readSnapshot(options);
    const now = await readFindings(cluster, snapshot, flags);
    const unheld = snapshot.held?.length ? await readSnapshot({ ...options, ignoresHolds: true }) : undefined;
    const later = unheld === undefined ? [] : afterHolds(now, await readFindings(cluster, unheld, flags));
    const unused = lifecycleFindings(read?.fleet.lifecycle, injectedByIstiod(snapshot));
    const stale = await readStaleRules(cluster, snapshot, read);
    const guard = await readGuardProblems(cluster, snapshot, read);
    const found = [now, later, unused, guard, hiddenRevision(snapshot, read), stale].flat();
    return [...found.map((each) => problemWithAccess(each, flags)), ...problems, ...skipped];
  } catch (error) {
    throw error instanceof TypeError ? malformed(error) : error;
  } finally {
    cluster.close();
  }
}

async function readFindings(cluster: ApiServer, snapshot: Snapshot, { namespace }: ExamineFlags) {
  const diagnosed = diagnose(snapshot, await readNextSteps(cluster, snapshot));
  const further = await Promise.all(furtherChecks.map((check) => check(cluster, snapshot)));
  return [diagnosed, ...further, await readNextSidecarProblems(cluster, snapshot, diagnosed, namespace)].flat();
}

/** What `fairway adopt` prints for the namespaces with a label. */
async function readNextSteps(cluster: ApiServer, snapshot: Snapshot) {
  const namespaces = snapshot.namespaces.filter(({ labels }) => overridingLabel(labels) !== undefined);
  const facts = adoptionFacts({ ...snapshot, namespaces }, snapshot.policy?.isBound === true);
  const adoptions = await readAdoptions(cluster, { ...facts, ...(await readLabelUsers(cluster, namespaces)) });
  return new Map(adoptions.map((each) => [each.namespace, `next safe step: ${nextCommand(each)}`]));
}

function hiddenRevision({ namespaces, configurations }: Snapshot, read: ReadRules | undefined): readonly Problem[] {
  if (read === undefined) return [];
  const assignments = namespaces.map(({ name }) => read.rules.assignmentOf(name));
  return hiddenDefault(assignments, revisionBehind(injectorsOf(configurations), 'default'), read.fleet);
}

function injectedByIstiod({ configurations }: Snapshot): readonly string[] {
  const injectors = injectorsOf(configurations);
  const revisions = new Set(injectors.map(({ revision }) => revision));
  for (const revision of injectedByFairway(injectors)) revisions.delete(revision);
  return [...revisions];
}

/** Fairway's injector keeps its last templates until it restarts, so a dry run does not show that they are gone. */
async function readTemplateProblems(cluster: ApiServer, { configurations }: Snapshot): Promise<readonly Problem[]> {
  const problems = injectedByFairway(injectorsOf(configurations)).map(async (revision): Promise<readonly Problem[]> => {
    const error = await requireTemplates(cluster, revision).catch((thrown: unknown) => thrown);
    if (!(error instanceof UsageError)) return [];
    return [
      {
        code: 'injector-silent',
        severity: 'error',
        path: injectConfigurationName(revision),
        message: error.message,
        hint: error.hint ?? '',
      },
    ];
  });
  return (await Promise.all(problems)).flat();
}

function withoutRules(path: string): Problem {
  return {
    code: 'rollouts-missing',
    severity: 'warning',
    message: `there is no ${path}, so doctor did not look for retired revisions, unlabelled workloads, and workloads that do not move`,
    hint: 'name the folder of rollouts.yml with --config',
  };
}

/** API servers check the types of all fields, so the readers rely on them. */
function malformed(cause: TypeError): TransientError {
  return new TransientError(`a field in an answer of the API server has a wrong type: ${cause.message}`, {
    cause,
    hint: `${notAnApiServer}; otherwise this is a bug in Fairway`,
  });
}
