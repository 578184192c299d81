// Chooses the cluster of fairway.yml whose rules apply to a running cluster.
import { resolve } from 'node:path';
import { currentContext } from '../../adapters/kube/kubeconfig.ts';
import type { Fleet } from '../../core/rollout/fleet/index.ts';
import { type Problem, UsageError } from '../../core/std/errors.ts';
import { withoutUndefined } from '../../core/std/json.ts';
import type { Io } from './io.ts';

export interface ClusterChoice {
  readonly cluster?: string | undefined;
  /** Absent or '': the current context. */
  readonly context?: string | undefined;
  readonly kubeconfig?: string | undefined;
  readonly manifests?: readonly string[] | undefined;
}

interface ChosenCluster {
  /** Absent: the rules that the clusters share. */
  readonly cluster?: string;
  readonly problems: readonly Problem[];
}

/** The cluster of `--cluster`, or else the one with the name of the context. @throws UsageError if they are two different ones */
export async function chooseCluster(flags: ClusterChoice, { clusters }: Fleet, io: Io): Promise<ChosenCluster> {
  const { context = '', cluster: named } = flags;
  if (clusters === undefined) return { ...withoutUndefined({ cluster: named }), problems: [] };
  const cluster = context === '' ? await currentName(flags, io) : context;
  if (cluster !== undefined && clusters.has(cluster)) {
    if (named === undefined || named === cluster) return { cluster, problems: [] };
    throw new UsageError(
      `--cluster is ${named}, but the context is ${cluster}, which is another cluster of fairway.yml`,
      {
        hint: `--cluster only chooses the rules: name the context of ${named} with --context`,
      },
    );
  }
  if (named !== undefined) return { cluster: named, problems: [] };
  const place = cluster === undefined ? 'the name of this cluster is not known' : `fairway.yml has no ${cluster}`;
  const message = `${place}, so the rules are those that the clusters share`;
  const hint = 'name the cluster with --cluster, or give the context its name: `kubectl config rename-context`';
  return { problems: [{ code: 'cluster-unknown', severity: 'warning', message, hint }] };
}

async function currentName({ manifests, kubeconfig }: ClusterChoice, io: Io): Promise<string | undefined> {
  if (manifests !== undefined) return undefined;
  const file = kubeconfig === undefined ? undefined : resolve(io.cwd, kubeconfig);
  return await currentContext({ kubeconfig: file, kubeconfigs: io.env['KUBECONFIG'] });
}
