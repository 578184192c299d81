// Finds the Gateways that the istiod of a held revision ignores.
import { readNamespaceLabels } from '../../apps/mover/new-pod.ts';
import { injectorsOf, revisionBehind } from '../../core/admission/injectors/index.ts';
import { proxyVersions } from '../../core/rollout/fleet/index.ts';
import type { Hold } from '../../core/rollout/hold/index.ts';
import type { Pod } from '../../core/sidecar/handover/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import {
  gatewaysWithoutRoutes,
  manualGatewayText,
  proxyRevision,
  revisionKey,
  templatesKey,
} from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { configurationsOf } from '../shared/cluster-objects.ts';
import { dryRunPod } from '../shared/dry-run-pod.ts';
import { readIstiodImages } from '../shared/istiods.ts';
import { readManualGateways } from '../shared/label-users.ts';
import { noneIfForbidden } from '../shared/list-objects.ts';

/** @param pods those of gateways that have another revision */
export async function readGatewayProblems(
  cluster: ApiServer,
  [pod]: readonly Pod[],
  hold: Hold,
): Promise<readonly Problem[]> {
  if (pod === undefined) return [];
  const { namespace, revision } = hold;
  const problem = { code: 'gateway-revision', severity: 'error', ...manualGatewayText(revision) } as const;
  const names = await readIgnored(cluster, hold);
  if (names.length > 0) return names.map((name) => ({ ...problem, path: `${namespace}/Gateway/${name}` }));
  // The role `edit` may not list Gateways, but Krispr's answer shows whether it keeps gateways back.
  const labels = { [revisionKey]: proxyRevision(pod.metadata) ?? revision };
  const labelWith = async (templates: string): Promise<string | undefined> => {
    const created = await dryRunPod(cluster, namespace, labels, { [templatesKey]: templates });
    return created.kind === 'created' ? created.label : undefined;
  };
  const ofGateway = await labelWith('gateway');
  if (ofGateway === undefined || ofGateway === revision) return [];
  // If other pods keep their label too, Gateways are not the cause.
  if ((await labelWith('sidecar')) !== revision) return [];
  const message = `new gateway pods do not follow the hold, because the istiod of ${revision} may ignore a Gateway of the namespace`;
  return [{ ...problem, path: namespace, message }];
}

async function readIgnored(cluster: ApiServer, { namespace, revision }: Hold): Promise<readonly string[]> {
  const gateways = await readManualGateways(cluster, namespace).catch(noneIfForbidden);
  const injectors = injectorsOf(await configurationsOf(cluster).catch(noneIfForbidden));
  const { versionOf } = proxyVersions(undefined, await readIstiodImages(cluster));
  const labels = await readNamespaceLabels(cluster, namespace);
  const mesh = { labels, versionOf, revisionBehind: (label: string) => revisionBehind(injectors, label) };
  return gatewaysWithoutRoutes(gateways, revision, mesh).map(({ name }) => name);
}
