// Checks the settings that only istiod's injector follows: the user ids of OpenShift, a fixed kind of sidecar, two variables of istiod,
// the conditions and paths of its webhooks, and templates that only istiod can run.
import {
  addedConditions,
  type Configuration,
  differsFromAuto,
  type NativeSidecarSetting,
} from '../../../core/admission/injectors/index.ts';
import { type InjectorConfig, injectReview, proxyEnvOfPath } from '../../../core/sidecar/inject/index.ts';
import { UsageError } from '../../../core/std/errors.ts';
import {
  injectedRevision,
  injectKey,
  nativeSidecarKey,
  stableNativeSidecarMinor,
} from '../../../core/workload/index.ts';
import type { ApiServer } from '../../../ports/cluster.ts';
import { hasVariable, readIstiods, readNodes, settingsOfRevision } from '../../shared/istiods.ts';
import { failedRead, list, metadataOnly, type Named, noneIfForbidden } from '../../shared/list-objects.ts';
import { sendRequest } from '../../shared/send-request.ts';
import { keepIstiod } from './templates.ts';

interface Difference {
  readonly message: string;
  /** What makes it harmless. */
  readonly remedy: string;
}

/** The webhook configurations of the revision's injectors, and the templates that they share. */
interface Injectors {
  readonly istiods: readonly Configuration[];
  /** Undefined until Fairway's is installed. */
  readonly own: Configuration | undefined;
  readonly config: InjectorConfig;
}

const openShift: Difference = {
  message:
    "the cluster is OpenShift, and Fairway's injector does not give proxies a user id from the range of their namespace",
  remedy: 'check that all pods may run as user 1337',
};

/** Variables of istiod that change sidecars, and how to get the same result without them. */
const unreadVariables = {
  COMPLIANCE_POLICY: 'set COMPLIANCE_POLICY in defaultConfig.proxyMetadata of the mesh configuration',
  SHARED_MESH_CONFIG: "copy the shared settings into the revision's own mesh configuration",
};

/**
 * Reports all differences at once, because `--force` skips all of them.
 * @throws UsageError if new pods of the revision would get other sidecars than from istiod
 */
export async function requireSameSidecars(cluster: ApiServer, revision: string, injectors: Injectors): Promise<void> {
  const [istiods, nodes] = await Promise.all([readIstiods(cluster), readNodes(cluster)]);
  const fixed = settingsOfRevision(istiods, revision).find((setting) => differsFromAuto(setting, nodes));
  const differences = [
    ...((await isOpenShift(cluster)) ? [openShift] : []),
    ...(fixed === undefined ? [] : [nativeDifference(fixed)]),
    ...conditionDifferences(injectors),
    ...pathDifferences(injectors),
    ...templateDifferences(revision, injectors),
    ...(await readSkippedPods(cluster, revision, injectors)),
    ...Object.entries(unreadVariables)
      .filter(([name]) => hasVariable(istiods, revision, name))
      .map(([name, remedy]) => ({ message: `istiod has ${name}, which Fairway's injector does not read`, remedy })),
  ];
  if (differences.length === 0) return;
  throw new UsageError(differences.map(({ message }) => message).join('; '), {
    hint: `${differences.map(({ remedy }) => remedy).join(', ')}, and add --force. Or ${keepIstiod(revision)}`,
  });
}

function nativeDifference({ injector, mode, isExplicit }: NativeSidecarSetting): Difference {
  const cause = isExplicit === true ? 'ENABLE_NATIVE_SIDECARS' : 'its version';
  return {
    message: `${injector} ${mode} injects native sidecars because of ${cause}, but Fairway's injector does so when all nodes have 1.${stableNativeSidecarMinor} or later`,
    remedy: `annotate the pods that must not change with ${nativeSidecarKey}: "${mode === 'always'}"`,
  };
}

function conditionDifferences({ istiods, own }: Injectors): readonly Difference[] {
  const conditions = addedConditions(istiods, own);
  const message = `istiod's injector is limited (${conditions.join(', ')}), but Fairway's also gives the other pods a sidecar`;
  const remedy = 'exclude them with neverInjectSelector or the namespace label istio-injection=disabled';
  return conditions.length === 0 ? [] : [{ message, remedy }];
}

/** The parameters of a path such as /inject/cluster/east/net/n2 become variables of the proxy. */
function pathDifferences({ istiods }: Injectors): readonly Difference[] {
  const called = istiods.flatMap(({ webhooks = [] }) => webhooks.map(({ clientConfig }) => clientConfig));
  const paths = called.map((each) => each?.service?.path ?? URL.parse(each?.url ?? '')?.pathname ?? '');
  const path = paths.find((each) => Object.keys(proxyEnvOfPath(each)).length > 0);
  const message = `istiod's injector gets settings from the path ${path}, but Fairway's does not`;
  const remedy = "set them in the revision's values, such as global.multiCluster.clusterName and global.network";
  return path === undefined ? [] : [{ message, remedy }];
}

const samplePod = {
  metadata: { name: 'sample', labels: { app: 'sample', [injectKey]: 'true' } },
  spec: { containers: [{ name: 'app', image: 'sample' }] },
};

/** Some errors of a template appear only when it runs. */
function templateDifferences(revision: string, { config }: Injectors): readonly Difference[] {
  const context = { config, revision, nativeSidecars: false, proxyEnv: {}, compat: 'fairway' } as const;
  const result = injectReview({ namespace: 'default', object: samplePod }, context);
  if (result.kind !== 'rejected') return [];
  const message = `Fairway's injector rejects a sample pod: ${result.message}`;
  return [{ message, remedy: 'check with `fairway inject` that it accepts your pods' }];
}

/** Fairway's injector skips the namespace of its server, because the server could not start while it is down. */
async function readSkippedPods(
  cluster: ApiServer,
  revision: string,
  { own }: Injectors,
): Promise<readonly Difference[]> {
  const namespace = own?.webhooks?.[0]?.clientConfig?.service?.namespace;
  if (namespace === undefined) return [];
  const pods = await list<Named>(cluster, `/api/v1/namespaces/${namespace}/pods`, metadataOnly).catch(noneIfForbidden);
  const pod = pods.find(({ metadata }) => injectedRevision(metadata) === revision);
  if (pod === undefined) return [];
  const message = `the pod ${pod.metadata.name} has a sidecar, but Fairway's injector skips its own namespace ${namespace}`;
  return [{ message, remedy: `check that the pods of ${namespace} need no sidecar` }];
}

async function isOpenShift(cluster: ApiServer): Promise<boolean> {
  const path = '/apis/security.openshift.io';
  const { status, body } = await sendRequest(cluster, { method: 'GET', path });
  if (status !== 200 && status !== 404) throw failedRead(path, status, body);
  return status === 200;
}
