// Reads from a cluster what decides about the label of each namespace, and prints the next steps.
import { type AdoptionFacts, adopt, nextCommand } from '../../core/admission/adoption/index.ts';
import { remoteFindings } from '../../core/admission/injectors/index.ts';
import { type ReadRules, servedBy, servedByAll } from '../../core/admission/review/index.ts';
import { activeHolds } from '../../core/rollout/hold/index.ts';
import { UsageError } from '../../core/std/errors.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import type { ClusterAccess } from '../shared/cluster-flags.ts';
import {
  configurationsOf,
  holdConfigMapsOf,
  isPolicyBound,
  namespacesOf,
  replicaSetsOf,
} from '../shared/cluster-objects.ts';
import { type ClusterRulesFlags, readClusterRules } from '../shared/cluster-rules.ts';
import { readCluster } from '../shared/clusters.ts';
import type { Io } from '../shared/io.ts';
import { readIstiodImages } from '../shared/istiods.ts';
import { readLabelUsers } from '../shared/label-users.ts';
import { noneIfForbidden } from '../shared/list-objects.ts';
import { podFacts, readPods } from '../shared/pods.ts';
import { printData, writeProblems } from '../shared/print.ts';
import { adoptionFacts, readAdoptions } from '../shared/read-adoptions.ts';
import { ruleFacts } from '../shared/rule-facts.ts';
import { withAccess } from '../shared/with-access.ts';
import { readWorkloads, workloadFacts } from '../shared/workloads.ts';
import { earlierTemplates } from './earlier-templates.ts';
import { adoptionTable, notes } from './print.ts';

export interface AdoptFlags extends ClusterAccess, ClusterRulesFlags {
  readonly manifests?: readonly string[];
  readonly namespace?: string;
  readonly output: 'table' | 'json' | 'yaml';
}

export async function runAdopt(flags: AdoptFlags, io: Io): Promise<void> {
  const { read, missing, problems } = await readClusterRules(flags, io);
  const found = await readCluster(flags, io, async (cluster) => {
    const all = await readFacts(cluster, read, io, flags.namespace);
    const namespaces = all.namespaces.filter(({ name, isDeleted }) =>
      flags.namespace === undefined ? !isDeleted : name === flags.namespace,
    );
    const facts = { ...all, namespaces, ...(await readLabelUsers(cluster, namespaces)) };
    return flags.manifests === undefined
      ? await readAdoptions(cluster, facts, (each) => writeProblems(each, io))
      : adopt(facts);
  });
  if (flags.namespace !== undefined && found.length === 0) throw unknownNamespace(flags.namespace);
  if (flags.output === 'table') io.stdout.write(adoptionTable(found, flags, io.columns));
  else
    await printData(
      io,
      flags.output,
      found.map((each) => ({ ...each, next: withAccess(nextCommand(each), flags) })),
    );
  writeProblems(problems, io);
  io.stderr.write(notes(found, missing));
  if (found.some(({ step }) => step !== 'done')) io.exitCode = 1;
}

async function readFacts(
  cluster: ApiServer,
  read: ReadRules | undefined,
  io: Io,
  namespace?: string,
): Promise<AdoptionFacts> {
  const [configurations, namespaces, replicaSets, hasPolicy, pods] = await Promise.all([
    configurationsOf(cluster),
    namespacesOf(cluster),
    replicaSetsOf(cluster),
    isPolicyBound(cluster),
    readPods(cluster, namespace),
  ]);
  const kinds = read?.fleet.kinds ?? [];
  const objects = await readWorkloads(cluster, kinds, replicaSets);
  writeProblems([...remoteFindings(configurations), ...earlierTemplates(objects, namespace)], io);
  const workloads = objects.map((each) => workloadFacts(each));
  const holds = activeHolds(await holdConfigMapsOf(cluster).catch(noneIfForbidden), io.nowMs());
  const served = servedByAll(configurations.map(servedBy));
  const rules = ruleFacts(read, { holds, served }, await readIstiodImages(cluster));
  return adoptionFacts(
    { ...podFacts({ pods, replicaSets, kinds }), configurations, namespaces, workloads, rules },
    hasPolicy,
  );
}

function unknownNamespace(namespace: string): UsageError {
  return new UsageError(`there is no namespace ${namespace} with sidecars in the cluster`, {
    hint: '`fairway adopt` without -n lists all of them',
  });
}
