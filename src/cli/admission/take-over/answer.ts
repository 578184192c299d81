// Checks that Fairway's injector answers, because its CA bundle may be there and the server not.
import { type Configuration, failedWebhook, injectorsOf, matching } from '../../../core/admission/injectors/index.ts';
import { injectConfigurationName } from '../../../core/admission/install/index.ts';
import { localConfigKey } from '../../../core/rollout/mutate/index.ts';
import { TransientError } from '../../../core/std/errors.ts';
import { mayHaveSidecars, revisionKey, selectableLabels } from '../../../core/workload/index.ts';
import type { ApiServer } from '../../../ports/cluster.ts';
import { namespacesOf } from '../../shared/cluster-objects.ts';
import { dryRunPod } from '../../shared/dry-run-pod.ts';
import { noneIfForbidden } from '../../shared/list-objects.ts';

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
    hint: 'wait until the server is ready: kubectl -n fairway-system rollout status deployment/fairway-admission',
  });
}
