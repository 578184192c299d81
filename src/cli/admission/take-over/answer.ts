// Checks that API servers reach Fairway's server, because its CA bundle may be there and the server not.
import {
  type Configuration,
  failedWebhook,
  injectorsOf,
  matching,
  namedRevisions,
} from '../../../core/admission/injectors/index.ts';
import { injectConfigurationName, krisprConfigurationName } from '../../../core/admission/install/index.ts';
import { localConfigKey } from '../../../core/rollout/mutate/index.ts';
import { TransientError } from '../../../core/std/errors.ts';
import { mayHaveSidecars, revisionKey, selectableLabels, unserved } from '../../../core/workload/index.ts';
import type { ApiServer } from '../../../ports/cluster.ts';
import { namespacesOf } from '../../shared/cluster-objects.ts';
import { readDeployedRules } from '../../shared/deployed-rules.ts';
import { dryRunPod } from '../../shared/dry-run-pod.ts';
import { noneIfForbidden } from '../../shared/list-objects.ts';
import { namespacesForPods } from '../../shared/trial-namespaces.ts';

const unreachableHint =
  'wait for the roll-out of fairway-admission, and check that no firewall blocks port 8443 of its pods';

/**
 * Tests Krispr, which has the same Service as the injector that is not installed yet. API servers skip Krispr if it does not answer, so
 * nothing else shows that. Without Krispr's webhook, or a namespace to which its rules give a revision, nothing is tested.
 */
export async function requireReachable(cluster: ApiServer, all: readonly Configuration[]): Promise<void> {
  if (!all.some(({ metadata }) => metadata.name === krisprConfigurationName)) return;
  const reading = (await readDeployedRules(cluster, all))?.readings[0];
  if (reading?.kind !== 'valid') return;
  const [{ rules }, installed] = [reading.value, namedRevisions(injectorsOf(all))];
  const revisionOf = (name: string): string | undefined => {
    const assignment = rules.assignmentOf(name);
    return installed.find((each) => assignment.kind === 'assigned' && each === assignment.revision);
  };
  const namespaces = namespacesForPods(await namespacesOf(cluster).catch(noneIfForbidden), revisionOf);
  const namespace = namespaces.find(({ name }) => revisionOf(name) !== undefined)?.name;
  if (namespace === undefined) return;
  const pod = await dryRunPod(cluster, namespace, { [revisionKey]: unserved });
  if (pod.kind === 'rejected' || pod.label !== unserved) return;
  throw new TransientError(
    `Krispr does not change a dry-run pod in ${namespace}, so an injector on the same server would reject all pods`,
    { hint: `${unreachableHint}; --force skips this check` },
  );
}

/**
 * Creates a pod as a dry run, in a namespace whose labels let it reach that injector. The annotation keeps Krispr from changing its label.
 * An account that may not create pods skips this check: the API server then answers before it calls webhooks.
 */
export async function requireAnswer(
  cluster: ApiServer,
  all: readonly Configuration[],
  revision: string,
): Promise<void> {
  const name = injectConfigurationName(revision);
  const [own, labels] = [
    injectorsOf(all.filter(({ metadata }) => metadata.name === name)),
    { [revisionKey]: revision },
  ];
  const namespaces = await namespacesOf(cluster).catch(noneIfForbidden);
  const served = namespaces.filter(
    (each) => mayHaveSidecars(each) && matching(own, selectableLabels(each), labels).length > 0,
  );
  const namespace = served.find((each) => each.name === 'default') ?? served[0];
  const pod = await dryRunPod(cluster, namespace?.name ?? 'default', labels, { [localConfigKey]: 'true' });
  if (pod.kind !== 'rejected' || !own.some(({ webhook }) => webhook === failedWebhook(pod.message, own))) return;
  throw new TransientError(`${name} does not respond, so pods of ${revision} could not be created: ${pod.message}`, {
    hint: `${unreachableHint}; to end the outage, run: kubectl delete mutatingwebhookconfiguration ${name}`,
  });
}
