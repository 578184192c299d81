// Reads everything that `fairway doctor` checks from a cluster.
import { X509Certificate } from 'node:crypto';
import { readEndpoints } from '../../apps/shared/service-endpoints.ts';
import {
  type Configuration,
  injectorsOf,
  krisprsOf,
  namedRevisions,
  type Snapshot,
  validatorsOf,
} from '../../core/admission/injectors/index.ts';
import type { ClusterFacts } from '../../core/admission/policy-table/index.ts';
import { type ReadRules, servedBy, servedByAll } from '../../core/admission/review/index.ts';
import { proxyVersions } from '../../core/rollout/fleet/index.ts';
import { activeHolds, holdFindings } from '../../core/rollout/hold/index.ts';
import { UsageError } from '../../core/std/errors.ts';
import { membershipOf, overridingLabel, type ProxyVersions } from '../../core/workload/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import {
  configurationsOf,
  holdConfigMapsOf,
  namespacesOf,
  replicaSetsOf,
  validatingConfigurationsOf,
} from '../shared/cluster-objects.ts';
import { istiodImages, istiodRevisions, nativeSettings, readIstiods, readNodes } from '../shared/istiods.ts';
import type { Workload } from '../shared/lean-workload.ts';
import { podFacts, readPods } from '../shared/pods.ts';
import { ruleFacts } from '../shared/rule-facts.ts';
import { factsOf, readStuck, readWorkloads } from '../shared/workloads.ts';
import { readPolicy } from './policy.ts';
import { tryPods, withUntested } from './probes.ts';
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
  const { facts, rules, held } = await withHolds(options, clusterFacts(configurations, namespaces, workloads));
  const [nodes, services, policy, stuck, lost, described, probes] = await Promise.all([
    readNodes(cluster),
    readServices(options, configurations),
    readPolicy(cluster, { read, facts, hasWebhook: krisprsOf(configurations).length > 0 }),
    readStuck(cluster, workloads),
    readLost(cluster, { workloads, rules, versions: versionsOf(read, istiods) }),
    factsOf(cluster, workloads),
    probesOf(options, configurations, namespaces, rules),
  ]);
  const looked = { configurations, namespaces, nodes, ...services, policy, stuck, ...lost, probes };
  const ofPods = { ...podFacts({ pods, replicaSets, kinds }), ...istiodFacts(istiods, configurations) };
  return { ...looked, ...ofPods, workloads: described, rules, held, bundleExpiry, nowMs };
}

async function withHolds({ cluster, read, nowMs }: DoctorOptions, known: Omit<ClusterFacts, 'rules'>) {
  const configMaps = await holdConfigMapsOf(cluster);
  const facts = { ...known, holds: activeHolds(configMaps, nowMs) };
  const held = holdFindings(configMaps, { rules: read?.rules, served: known.served.revisions }, nowMs);
  return { facts, rules: ruleFacts(read, facts), held };
}

/** Those of webhooks, and those that moves have changed. */
async function readServices(
  { cluster, nowMs }: DoctorOptions,
  configurations: readonly Configuration[],
): Promise<Pick<Snapshot, 'trust' | 'validators' | 'services'>> {
  const found = validatorsOf(await validatingConfigurationsOf(cluster));
  const checked = found.map(async (each) => ({
    ...each,
    isSilent: (await readEndpoints(cluster, each.service)).isSilent,
  }));
  const [trust, validators] = [await readTrust(cluster, configurations), await Promise.all(checked)];
  return { trust, validators, services: await readForgottenServices(cluster, nowMs) };
}

function versionsOf(read: ReadRules | undefined, istiods: Awaited<ReturnType<typeof readIstiods>>): ProxyVersions {
  return proxyVersions(read?.fleet, istiodImages(istiods));
}

function istiodFacts(
  istiods: Awaited<ReturnType<typeof readIstiods>>,
  configurations: readonly Configuration[],
): Pick<Snapshot, 'nativeSettings' | 'istiods'> {
  return { nativeSettings: nativeSettings(istiods, configurations), istiods: istiodRevisions(istiods) };
}

function clusterFacts(
  configurations: readonly Configuration[],
  namespaces: Snapshot['namespaces'],
  workloads: readonly Workload[],
): Omit<ClusterFacts, 'rules'> {
  const records = workloads.filter(({ kind }) => kind !== 'Job').flatMap(({ record }) => record ?? []);
  return {
    served: servedByAll(configurations.map(servedBy)),
    namespaces: namespaces.map(({ name, labels }) => [name, labels] as const),
    selecting: records.filter(({ selectsRevision }) => selectsRevision === true),
  };
}

async function probesOf(
  { cluster, namespace: requested }: DoctorOptions,
  configurations: readonly Configuration[],
  namespaces: Snapshot['namespaces'],
  rules: Snapshot['rules'],
): Promise<Snapshot['probes']> {
  const injectors = injectorsOf(configurations);
  const served = namedRevisions(injectors);
  const usableIn = (name: string): string | undefined =>
    served.find((revision) => revision === rules?.revisionOf(name) && !rules.isRetired(revision));
  const tried = requested === undefined ? namespaceForPods(namespaces, usableIn) : namedIn(namespaces, requested);
  if (tried === undefined) return [];
  const { name: namespace, labels } = tried;
  // If the namespace decides about the revision, all pods get the same.
  const revisions = overridingLabel(labels) === undefined ? served : served.slice(0, 1);
  const probes = await tryPods({ cluster, namespace, revisions, expectedRevision: usableIn(namespace) });
  return withUntested(
    probes,
    injectors.map(({ revision }) => revision).filter((each) => rules?.isRetired(each) !== true),
  );
}

function namedIn(namespaces: Snapshot['namespaces'], requested: string): Snapshot['namespaces'][number] {
  const found = namespaces.find(({ name }) => name === requested);
  if (found !== undefined) return found;
  throw new UsageError(`there is no namespace ${requested} in the cluster`, {
    hint: 'name one of the cluster with -n',
  });
}

/**
 * The first that is neither terminating nor a system namespace, preferably one whose labels do not decide about its pods.
 * Only a namespace with a usable revision shows whether Krispr works.
 */
function namespaceForPods(
  namespaces: Snapshot['namespaces'],
  usableIn: (name: string) => string | undefined,
): Snapshot['namespaces'][number] | undefined {
  const ordinary = namespaces.filter(
    ({ name, labels, isDeleted }) =>
      isDeleted !== true &&
      !/^kube-|^istio-|-system$/.test(name) &&
      membershipOf({ namespace: { name, labels } }).kind !== 'out',
  );
  const assigned = ordinary.filter(({ name }) => usableIn(name) !== undefined);
  const plain = [...assigned, ...ordinary].filter(({ labels }) => overridingLabel(labels) === undefined);
  return plain[0] ?? assigned[0] ?? ordinary[0];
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
