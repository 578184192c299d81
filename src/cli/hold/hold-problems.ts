// The problems of a hold for the running pods of its namespace: objects that lose them, workloads whose new pods do not follow it, and deploys that must wait.
import { lostObjects } from '../../apps/mover/lost-objects.ts';
import { readDeployRisks } from '../../apps/mover/move-warnings.ts';
import type { Hold } from '../../core/rollout/hold/index.ts';
import { isLowerVersion } from '../../core/rollout/plan/index.ts';
import { gatewayOutage, isWatchedKind } from '../../core/rollout/reach/index.ts';
import { isPodReady, type Pod } from '../../core/sidecar/handover/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { asObject, valueAt } from '../../core/std/json.ts';
import { listNames } from '../../core/std/list-names.ts';
import {
  brokenAgentReason,
  controllerKey,
  gatewayNameKey,
  injectedRevision,
  type Labels,
  labelGatewaysArguments,
  managedGatewayKey,
  namesGatewayTemplate,
  ownerOf,
  podOwnerKey,
  proxyRevision,
  qualifiedKind,
  type Reader,
  revisionKey,
  revisionName,
  versionOfRevision,
} from '../../core/workload/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { selectPods } from '../move/select-pods.ts';
import { dryRunPod, dryRunTemplate } from '../shared/dry-run-pod.ts';
import { mapConcurrently } from '../shared/map-concurrently.ts';
import { readReadableFor } from '../shared/selecting-objects.ts';
import { readGatewayProblems } from './manual-gateways.ts';
import { readTemplate } from './read-template.ts';

/** It sees only the objects that the account may list. */
export async function readHoldProblems(cluster: Cluster, hold: Hold): Promise<readonly Problem[]> {
  const { namespace, revision } = hold;
  const all = await selectPods(cluster, { namespace, workloads: [], selector: undefined, allNamespaces: true });
  const pods = all.filter(({ metadata }) => proxyRevision(metadata) !== revision);
  const gateways = pods.filter((pod) => namesGatewayTemplate(readerOf(pod)));
  const unproven = all.filter((pod) => otherRevision(pod, hold) !== undefined);
  const ignoring = [
    ...gatewayProblems(pods, hold),
    ...operatorProblems(unproven, hold),
    ...(await readUnlabelled(cluster, all, hold)),
    ...(await readBrokenAgents(cluster, pods, hold)),
    ...(await readGatewayProblems(cluster, gateways, hold)),
  ];
  const lost = await readLostObjects(cluster, pods, hold);
  const oneOfEach = new Map(pods.filter(isPodReady).map((pod) => [controllerKey(pod.metadata), pod]));
  const deploys = await mapConcurrently([...oneOfEach.values()], (pod) => readDeployRisks(cluster, namespace, pod));
  return [...upgradeProblems(pods, hold), ...lost, ...serviceProblems(lost, hold), ...ignoring, ...deploys.flat()];
}

/** A hold must be able to undo any change, so its moves skip checks also if its revision is newer. */
function upgradeProblems(pods: readonly Pod[], { namespace, revision }: Hold): readonly Problem[] {
  const present = new Set(pods.flatMap(({ metadata }) => proxyRevision(metadata) ?? []));
  const older = [...present].filter((each) => isLowerVersion(each, revision, undefined));
  if (older.length === 0) return [];
  const message = `the hold upgrades pods from ${listNames(older)} without the checks of an upgrade, so they can lose calls if the istiod of ${revision} does not know their Services`;
  const hint = 'unless this is urgent, release the hold now, and upgrade with rollouts.yml';
  return [{ code: 'hold-upgrades', severity: 'warning', path: namespace, message, hint }];
}

/** Krispr keeps the label of pods that a Service selects by it. */
function serviceProblems(lost: readonly Problem[], { namespace }: Hold): readonly Problem[] {
  const services = lost.flatMap(({ path = '' }) => (path.startsWith(`${namespace}/Service/`) ? path : []));
  if (services.length === 0) return [];
  const message = `new pods of ${listNames(services)} do not follow the hold, because they are selected by the label ${revisionKey}; if their template lacks the selected value, they leave the Service instead`;
  const hint = 'remove that label from the selector';
  return [{ code: 'hold-ignored', severity: 'error', path: namespace, message, hint }];
}

/** The objects that select these pods only with their present revision. */
export async function readLostObjects(
  cluster: Cluster,
  all: readonly Pod[],
  { namespace, revision }: Pick<Hold, 'namespace' | 'revision'>,
) {
  const pods = all.filter(({ metadata }) => proxyRevision(metadata) !== revision);
  const selecting = pods.length === 0 ? [] : await readReadableFor(cluster, namespace);
  const lost = pods.flatMap((pod) => lostObjects(pod, { revision, image: '' }, { namespace, selecting }));
  return [...new Map(lost.map((each) => [each.path, each])).values()];
}

/** A pod that has moved in place to the held revision does not show whether new pods work with it. */
export function otherRevision({ metadata }: Pod, { revision }: Pick<Hold, 'revision'>): string | undefined {
  return [proxyRevision(metadata), injectedRevision(metadata)].find((each) => each !== revision);
}

/** istiod creates the pods of a Gateway, so only the Gateway's own label changes their revision. */
function gatewayProblems(pods: readonly Pod[], { namespace, revision }: Hold): readonly Problem[] {
  const names = pods.flatMap(
    ({ metadata: { labels = {} } }) => (managedGatewayKey in labels && labels[gatewayNameKey]) || [],
  );
  const gateways = [...new Set(names)].map((name) => `${namespace}/Gateway/${name}`);
  if (gateways.length === 0) return [];
  const message = `the pods of ${listNames(gateways)} do not follow the hold, because istiod creates them, and only a new label of the Gateway moves them. ${gatewayOutage}`;
  const hint = `run: kubectl ${labelGatewaysArguments(namespace, gateways, `${revisionKey}=${revision}`)} --overwrite`;
  return [{ code: 'hold-ignored', severity: 'error', path: namespace, message, hint }];
}

/** Krispr does not know the selector of an unwatched kind, so it keeps the label. An owner cannot read which kinds fairway.yml adds. */
function operatorProblems(pods: readonly Pod[], { namespace, revision }: Hold): readonly Problem[] {
  const owners = pods.flatMap(({ metadata }) => {
    const owner = metadata.labels?.[revisionKey] === undefined ? undefined : ownerOf({ metadata });
    const kind = owner && (qualifiedKind(owner) ?? owner.kind);
    return kind === undefined || isWatchedKind(kind, []) ? [] : `${kind}/${owner?.name}`;
  });
  if (owners.length === 0) return [];
  const message = `new pods of ${listNames([...new Set(owners)])} follow the hold only if fairway.yml lists that kind in \`kinds\``;
  const hint = `otherwise set the label ${revisionKey}=${revision} for the pods in that object, or run \`fairway move\` and do not restart them`;
  return [{ code: 'hold-ignored', severity: 'warning', path: namespace, message, hint }];
}

/** Krispr leaves a pod without the label alone, unless its namespace has opted in. The default revision can still inject it. */
async function readUnlabelled(
  cluster: Cluster,
  pods: readonly Pod[],
  { namespace, revision }: Hold,
): Promise<readonly Problem[]> {
  const unlabelled = pods
    .map(({ metadata }) => metadata)
    .filter(({ labels = {} }) => labels[revisionKey] === undefined);
  const labelsByOwner = new Map(unlabelled.map((each) => [podOwnerKey(each), each.labels ?? {}]));
  const found = await mapConcurrently([...labelsByOwner], async ([owner, labels]) => {
    const pod = await dryRunPod(cluster, namespace, labels);
    return pod.kind === 'created' && pod.injected !== undefined && revisionName(pod.injected) !== revision
      ? [owner]
      : [];
  });
  if (found.flat().length === 0) return [];
  const message = `new pods of ${listNames(found.flat())} do not follow the hold, because they lack the label ${revisionKey}`;
  const hint = `deploy them with the label ${revisionKey}=${revision}`;
  return [{ code: 'hold-ignored', severity: 'error', path: namespace, message, hint }];
}

/** The workloads whose agent would not start. istiod also adds forwarded hooks to running pods, so the template decides. */
async function readBrokenAgents(cluster: Cluster, pods: readonly Pod[], { namespace, revision }: Hold) {
  const reasonOf = (pod: Pod, at: Reader) =>
    brokenAgentReason(at, {
      from: versionOfRevision(proxyRevision(pod.metadata) ?? ''),
      to: versionOfRevision(revision),
    });
  const suspects = pods.filter((pod) => reasonOf(pod, readerOf(pod)) !== undefined);
  const byOwner = new Map(suspects.map((pod) => [controllerKey(pod.metadata), pod]));
  const found = await mapConcurrently([...byOwner], async ([owner, pod]): Promise<readonly Problem[]> => {
    const template = await readTemplate(cluster, ownerOf(pod), namespace);
    const reason = template && reasonOf(pod, template.at);
    if (template === undefined || reason === undefined) return [];
    const dryRun = await dryRunTemplate(cluster, namespace, template.controller, asObject(template.at([])));
    const { code, effect } = brokenAgentEffect(dryRun, revision);
    const message = `new pods of ${owner} ${effect}: ${reason}`;
    const hint = `deploy it with a proxy that is made for ${revision}`;
    return [{ code, severity: 'error', path: namespace, message, hint }];
  });
  return found.flat();
}

/** Krispr's webhook keeps the label of such a pod, and its policy does not. An owner cannot read which one is installed. */
function brokenAgentEffect(
  dryRun: Labels | string,
  revision: string,
): Pick<Problem, 'code'> & { readonly effect: string } {
  if (typeof dryRun === 'string') return { code: 'hold-ignored', effect: 'do not follow the hold, or cannot start' };
  return revisionName(injectedRevision({ annotations: dryRun }) ?? '') === revision
    ? { code: 'pods-rejected', effect: 'follow the hold, but cannot start' }
    : { code: 'hold-ignored', effect: 'do not follow the hold' };
}

function readerOf(pod: Pod) {
  return (path: readonly string[]) => valueAt(asObject(pod), path);
}
