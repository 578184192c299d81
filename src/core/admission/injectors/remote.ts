// Recognises a remote cluster. Its istiod may read Istio's configuration from another cluster, which Fairway's checks do not see.
import type { Problem } from '../../std/errors.ts';
import { type Configuration, isIstioWebhook } from './configuration.ts';

/** A shared istiod learns the pod's cluster from the path of its webhook (`injectionPath` or `injectionURL` of Istio's chart). */
export function remoteFindings(configurations: readonly Configuration[]): readonly Problem[] {
  const isRemote = configurations
    .flatMap(({ webhooks = [] }) => webhooks)
    .filter(({ name }) => isIstioWebhook(name))
    .some(({ clientConfig }) =>
      /\/inject\/(.*[/:])?cluster[/=]/.test(clientConfig?.url ?? clientConfig?.service?.path ?? ''),
    );
  return isRemote ? [remoteCluster] : [];
}

const remoteCluster: Problem = {
  code: 'cluster-remote',
  severity: 'warning',
  message:
    "istiod runs outside this cluster, so Istio's configuration in the primary cluster was not checked for these pods",
  hint: 'before pods move or a label goes, check there that no object has the label istio.io/rev, no EnvoyFilter names a proxy version, and discoverySelectors do not use istio.io/rev or istio-injection',
};
