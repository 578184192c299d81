// Checks that the admission server can use the templates of a revision. Without them, its webhooks reject every pod.
import { injectConfigurationName, injectorConfigMaps } from '../../../core/admission/install/index.ts';
import { InjectError, type InjectorConfig, parseInjector } from '../../../core/sidecar/inject/index.ts';
import { UsageError } from '../../../core/std/errors.ts';
import { asObject } from '../../../core/std/json.ts';
import { controlPlaneNamespace, type Labels, textMap } from '../../../core/workload/index.ts';
import type { ApiServer } from '../../../ports/cluster.ts';
import { failedRead } from '../../shared/list-objects.ts';
import { sendRequest } from '../../shared/send-request.ts';

/** @throws UsageError if a ConfigMap of the revision is missing or invalid */
export async function requireTemplates(cluster: ApiServer, revision: string): Promise<InjectorConfig> {
  const names = injectorConfigMaps(revision);
  const { config = '', values = '' } = await readData(cluster, names.injector, revision);
  const { mesh = '' } = await readData(cluster, names.mesh, revision);
  try {
    return parseInjector({ config, values, mesh });
  } catch (error) {
    if (!(error instanceof InjectError)) throw error;
    throw new UsageError(`Fairway's injector cannot use the configuration of ${revision}: ${error.message}`, {
      hint: `correct the ConfigMaps ${names.injector} and ${names.mesh} in ${controlPlaneNamespace}, or ${keepIstiod(revision)}`,
    });
  }
}

async function readData(cluster: ApiServer, name: string, revision: string): Promise<Labels> {
  const path = `/api/v1/namespaces/${controlPlaneNamespace}/configmaps/${name}`;
  const { status, body } = await sendRequest(cluster, { method: 'GET', path });
  if (status === 200) return textMap(asObject(body)['data']);
  if (status !== 404) throw failedRead(path, status, body);
  throw new UsageError(
    `there is no ConfigMap ${controlPlaneNamespace}/${name}, so Fairway's injector would reject every pod of ${revision}`,
    { hint: `it needs a control plane in ${controlPlaneNamespace} of this cluster. Otherwise ${keepIstiod(revision)}` },
  );
}

/** The way out if Fairway's injector cannot take over. */
export function keepIstiod(revision: string): string {
  return `keep istiod's injector: delete the MutatingWebhookConfiguration ${injectConfigurationName(revision)} if it exists, and install Fairway without --inject ${revision}`;
}
