// Compares the proxies of new pods with that of the pod that they replace, because an Envoy also gets ready without its routes.
import { type Pod, proxyName } from '../../core/sidecar/handover/index.ts';
import { TransientError } from '../../core/std/errors.ts';
import { findDefect } from '../shared/proxy-defects.ts';
import { readAdminOf } from './defect-check.ts';
import { type Access, PodClient, type PodName } from './pod-client.ts';

export interface Defective extends PodName {
  readonly defect: string;
}

/** A proxy that cannot be reached counts as good, because some clusters forbid port forwarding. */
export async function findDefective(access: Access, old: PodName, pods: readonly Pod[]): Promise<readonly Defective[]> {
  const adminOf = (pod: PodName) => {
    const client = new PodClient(access, pod);
    return readAdminOf((...request) => client.request(...request), proxyName);
  };
  const found: Defective[] = [];
  for (const { metadata } of pods) {
    const fresh = { namespace: old.namespace, name: metadata.name, uid: metadata.uid };
    const defect = await findDefect({ old: adminOf(old), fresh: adminOf(fresh) }).catch((error: unknown) => {
      if (!(error instanceof TransientError)) throw error;
    });
    if (defect !== undefined) found.push({ ...fresh, defect });
  }
  return found;
}
