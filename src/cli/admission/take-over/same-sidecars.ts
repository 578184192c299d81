// Checks two settings that only istiod's injector follows: the user ids of OpenShift, and a fixed kind of sidecar.
import { differsFromAuto } from '../../../core/admission/injectors/index.ts';
import { injectConfigurationName } from '../../../core/admission/install/index.ts';
import { UsageError } from '../../../core/std/errors.ts';
import { nativeSidecarKey, stableNativeSidecarMinor } from '../../../core/workload/index.ts';
import type { ApiServer } from '../../../ports/cluster.ts';
import { readIstiods, readNodes, settingsOfRevision } from '../../shared/istiods.ts';
import { failedRead } from '../../shared/list-objects.ts';
import { sendRequest } from '../../shared/send-request.ts';

/** @throws UsageError if new pods of the revision would get other sidecars than from istiod */
export async function requireSameSidecars(cluster: ApiServer, revision: string): Promise<void> {
  const keep = `keep istiod's injector: delete the MutatingWebhookConfiguration ${injectConfigurationName(revision)}, then install Fairway without --inject ${revision}`;
  if (await isOpenShift(cluster))
    throw new UsageError(
      "the cluster is OpenShift, and Fairway's injector does not give proxies a user id from the range of their namespace",
      { hint: `add --force if all pods may run as user 1337. Otherwise ${keep}` },
    );
  const [istiods, nodes] = await Promise.all([readIstiods(cluster), readNodes(cluster)]);
  const fixed = settingsOfRevision(istiods, revision).find((setting) => differsFromAuto(setting, nodes));
  if (fixed === undefined) return;
  const cause = fixed.isExplicit === true ? 'ENABLE_NATIVE_SIDECARS' : 'its version';
  throw new UsageError(
    `${fixed.injector} ${fixed.mode} injects native sidecars because of ${cause}, but Fairway's injector does so when all nodes have 1.${stableNativeSidecarMinor} or later`,
    {
      hint: `annotate the pods that must not change with ${nativeSidecarKey}: "${fixed.mode === 'always'}", and add --force. Or ${keep}`,
    },
  );
}

async function isOpenShift(cluster: ApiServer): Promise<boolean> {
  const path = '/apis/security.openshift.io';
  const { status, body } = await sendRequest(cluster, { method: 'GET', path });
  if (status !== 200 && status !== 404) throw failedRead(path, status, body);
  return status === 200;
}
