// Finds the workloads whose own injection templates work with their present revision, but not with the next one. A template that changes
// istio-proxy names the list of containers that it is in, and that differs between classic and native sidecars.
import { localConfigKey } from '../../core/rollout/mutate/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { listNames } from '../../core/std/list-names.ts';
import { revisionKey, templatesKey } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { dryRunPod } from './dry-run-pod.ts';
import { inBatches } from './in-batches.ts';

export interface TemplateUser {
  readonly workload: string;
  /** For the dry runs. It must let the pod's label choose the injector. */
  readonly namespace: string;
  /** The value of `inject.istio.io/templates`. */
  readonly templates: string | undefined;
  readonly from: string;
  readonly to: string;
}

const stockTemplates: readonly (string | undefined)[] = [undefined, 'sidecar', 'gateway', 'grpc-agent', 'grpc-simple'];

/** Two dry runs for each combination of namespace, templates and revisions. */
export async function readTemplateRejections(
  cluster: ApiServer,
  users: readonly TemplateUser[],
): Promise<readonly Problem[]> {
  const moving = users.filter(({ templates, from, to }) => from !== to && !stockTemplates.includes(templates));
  const groups = Map.groupBy(moving, ({ namespace, templates, from, to }) =>
    [namespace, templates, from, to].join(' '),
  );
  return (await inBatches([...groups.values()], (group) => tryGroup(cluster, group))).flat();
}

async function tryGroup(cluster: ApiServer, group: readonly TemplateUser[]): Promise<readonly Problem[]> {
  const { namespace, templates = '', from, to } = group[0] as TemplateUser;
  // Krispr skips a pod with the second annotation, so its label reaches the injectors.
  const annotations = { [templatesKey]: templates, [localConfigKey]: 'true' };
  const create = (revision: string) => dryRunPod(cluster, namespace, { [revisionKey]: revision }, annotations);
  const next = await create(to);
  if (next.kind !== 'rejected' || (await create(from)).kind === 'rejected') return [];
  const names = listNames([...new Set(group.map(({ workload }) => workload))]);
  const message = `${to} rejects the new pods of ${names}, which have the templates ${templates}: ${next.message}`;
  const hint = `first correct the templates of ${to}. They must change istio-proxy in \`initContainers\` for native sidecars, else in \`containers\``;
  return [{ code: 'template-rejected', severity: 'error', message, hint }];
}
