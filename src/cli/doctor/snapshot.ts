// Reads everything that `fairway doctor` checks from a cluster.
import { X509Certificate } from 'node:crypto';
import { readEndpoints } from '../../apps/shared/service-endpoints.ts';
import {
  type Configuration,
  injectorsOf,
  krisprsOf,
  revisionBehind,
  type Snapshot,
  validatorsOf,
} from '../../core/admission/injectors/index.ts';
import type { ClusterFacts } from '../../core/admission/policy-table/index.ts';
import { type ReadRules, servedBy, servedByAll } from '../../core/admission/review/index.ts';
import { proxyVersions } from '../../core/rollout/fleet/index.ts';
import { activeHolds, holdFindings } from '../../core/rollout/hold/index.ts';
import { type ProxyVersions, requestedByNamespace } from '../../core/workload/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import {
  configurationsOf,
  holdConfigMapsOf,
  namespacesOf,
  replicaSetsOf,
  validatingConfigurationsOf,
} from '../shared/cluster-objects.ts';
import {
  type Istiod,
  istiodImages,
  istiodRevisions,
  nativeSettings,
  readIstiods,
  readNodes,
} from '../shared/istiods.ts';
import { readLastJobProxies } from '../shared/last-jobs.ts';
import type { Workload } from '../shared/lean-workload.ts';
import { podFacts, readPods } from '../shared/pods.ts';
import { ruleFacts } from '../shared/rule-facts.ts';
import { withFailures } from '../shared/send-request.ts';
import { factsOf, readStuck, readWorkloads } from '../shared/workloads.ts';
import { readPolicy } from './policy.ts';
import { probesOf } from './probe-namespaces.ts';
import { readLost } from './selecting.ts';
import { readForgottenServices } from './services.ts';
import { readTrust } from './trust.ts';

export interface DoctorOptions {
  readonly cluster: Cluster;
  /** The namespace for dry-run pods; absent: the first that is not a system namespace. */
  readonly namespace: string | undefined;
  /** Undefined without rollouts.yml. */
  readonly read: ReadRules | undefined;
  readonly nowMs: number;
  readonly ignoresHolds?: boolean;
}

export async function readSnapshot(options: DoctorOptions): Promise<Snapshot> {
  const { cluster, read, nowMs } = options;
  const kinds = read?.fleet.kinds ?? [];
  const [configurations, namespaces, pods, replicaSets, istiods] = await Promise.all([
    configurationsOf(cluster),
    namespacesOf(cluster),
    readPods(cluster),
    replicaSetsOf(cluster),
    readIstiods(cluster),
  ]);
  const workloads = await readWorkloads(cluster, kinds, replicaSets);
  const { facts, rules, held } = await withHolds(options, clusterFacts(configurations, namespaces, workloads), istiods);
  const [nodes, services, policy, stuck, lost, described, probes] = await Promise.all([
    readNodes(cluster),
    readServices(options, configurations),
    readPolicy(cluster, { read, facts, hasWebhook: krisprsOf(configurations).length > 0 }),
    readStuck(cluster, workloads),
    readLost(cluster, { workloads, pods, rules, injectors: facts.injectors, versions: versionsOf(read, istiods) }),
    readWorkloadFacts(cluster, workloads),
    probesOf(options, configurations, namespaces, rules),
  ]);
  const looked = { configurations, namespaces, nodes, ...services, policy, stuck, ...lost, probes };
  const [ofPods, ofIstiods] = [podFacts({ pods, replicaSets, kinds, workloads }), istiodFacts(istiods, looked, rules)];
  return { ...looked, ...ofPods, ...ofIstiods, ...described, rules, held, bundleExpiry, nowMs };
}

async function readWorkloadFacts(
  cluster: Cluster,
  all: readonly Workload[],
): Promise<Pick<Snapshot, 'workloads' | 'lastJobProxies'>> {
  return { workloads: await factsOf(cluster, all), lastJobProxies: await readLastJobProxies(cluster) };
}

async function withHolds(
  { cluster, read, nowMs, ignoresHolds = false }: DoctorOptions,
  known: Omit<ClusterFacts, 'rules'>,
  istiods: readonly Istiod[],
) {
  const configMaps = ignoresHolds ? [] : await holdConfigMapsOf(cluster);
  const facts = { ...known, holds: activeHolds(configMaps, nowMs) };
  const labels = new Map(known.namespaces);
  const labelledRevisionOf = (namespace: string): string | undefined => {
    const requested = requestedByNamespace(labels.get(namespace) ?? {});
    return requested && revisionBehind(known.injectors ?? [], requested);
  };
  const held = holdFindings(
    configMaps,
    { rules: read?.rules, served: known.served.revisions, labelledRevisionOf },
    nowMs,
  );
  return { facts, rules: ruleFacts(read, facts, istiodImages(istiods)), held };
}

/** Those of webhooks, and those that moves have changed. */
async function readServices(
  { cluster, nowMs }: DoctorOptions,
  configurations: readonly Configuration[],
): Promise<Pick<Snapshot, 'trust' | 'validators' | 'services'>> {
  const found = validatorsOf(await validatingConfigurationsOf(cluster));
  const checked = found.map(async (each) => ({
    ...each,
    isSilent: (await readEndpoints(withFailures(cluster), each.service)).isSilent,
  }));
  const [trust, validators] = [await readTrust(cluster, configurations), await Promise.all(checked)];
  return { trust, validators, services: await readForgottenServices(cluster, nowMs) };
}

function versionsOf(read: ReadRules | undefined, istiods: readonly Istiod[]): ProxyVersions {
  return proxyVersions(read?.fleet, istiodImages(istiods));
}

function istiodFacts(
  istiods: readonly Istiod[],
  { configurations }: Pick<Snapshot, 'configurations'>,
  rules: Snapshot['rules'],
): Pick<Snapshot, 'nativeSettings' | 'istiods'> {
  return {
    nativeSettings: nativeSettings(istiods, configurations, rules?.versionOf),
    istiods: istiodRevisions(istiods),
  };
}

function clusterFacts(
  configurations: readonly Configuration[],
  namespaces: Snapshot['namespaces'],
  workloads: readonly Workload[],
): Omit<ClusterFacts, 'rules'> {
  const records = workloads.filter(({ kind }) => kind !== 'Job').flatMap(({ record }) => record ?? []);
  return {
    served: servedByAll(configurations.map(servedBy)),
    injectors: injectorsOf(configurations),
    namespaces: namespaces.map(({ name, labels }) => [name, labels] as const),
    selecting: records.filter(({ selectsRevision }) => selectsRevision === true),
  };
}

/** When the last root certificate expires. */
function bundleExpiry(caBundle: string): number | string {
  try {
    const text = Buffer.from(caBundle, 'base64').toString('utf8');
    const ends = text
      .split(/(?<=-----END CERTIFICATE-----)/)
      .filter((each) => each.trim() !== '')
      .map((pem) => Date.parse(new X509Certificate(pem).validTo));
    return ends.length === 0 ? 'it is empty' : Math.max(...ends);
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}
