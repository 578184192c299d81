// Limits what the server's account may write into its webhook configurations, Secrets and ConfigMaps, because RBAC cannot limit fields. With the
// whole configurations, the account could read and change every object of the cluster.
import { accountPolicy, isMetadataSame, isSame, minAccountPolicyMinor } from '../../std/account-policy.ts';
import { namespaceNameKey, uninjectedNamespaces } from '../../workload/index.ts';
import { declaredWebhooksKey } from './declared-webhooks.ts';
import { appName, caSecretName, firstSeenName, type InstallOptions, type KubeObject, ownLabels } from './options.ts';

/** Empty if the account may not write configurations, and for clusters without such policies. */
export function caBundlePolicy({ mode, namespace, tlsSecret, kubernetesMinor }: InstallOptions): readonly KubeObject[] {
  const isWriter = mode === 'webhook' && tlsSecret === undefined;
  if (!isWriter || (kubernetesMinor ?? minAccountPolicyMinor) < minAccountPolicyMinor) return [];
  return accountPolicy({
    name: appName,
    labels: ownLabels,
    user: `system:serviceaccount:${namespace}:${appName}`,
    resources: {
      apiGroups: ['', 'admissionregistration.k8s.io'],
      operations: ['CREATE', 'UPDATE'],
      resources: ['mutatingwebhookconfigurations', 'secrets', 'configmaps'],
    },
    rules: {
      [`only the caBundle of webhooks may change, and webhooks that ${declaredWebhooksKey} declares`]: `${isOwnState} || ${onlyCaBundles(namespace)}`,
      'a Secret must have the type Opaque': `!(${isSecret}) || variables.after.type == "Opaque"`,
      'a Secret or ConfigMap must have its usual name, and not the label owner=helm': `!(${isOwnState}) || ${isNoRelease}`,
    },
  });
}

/** Kubernetes fills a Secret of the type service-account-token with the token of any account of the namespace. */
const isSecret = 'request.resource.resource == "secrets"';
const isOwnState = 'request.resource.group == ""';
/** RBAC cannot limit `create` by name. Helm takes any object with its labels for a release, and would run its hooks with an administrator's rights. */
const isNoRelease = [
  `variables.after.metadata.name == (${isSecret} ? "${caSecretName}" : "${firstSeenName}")`,
  'variables.after.metadata.?labels.?owner.orValue("") != "helm"',
].join(' && ');

const webhooks = (configuration: string): string => `variables.${configuration}.?webhooks.orValue([])`;
const isSameWebhook = [
  isSame('w', 'o', ['clientConfig']),
  isSame('w.clientConfig', 'o.clientConfig', ['caBundle']),
].join(' && ');

/** A declared webhook can do no more than those of `fairway admission manifests`. */
function isForNewPods(namespace: string): string {
  const excluded = JSON.stringify([...uninjectedNamespaces, namespace]);
  return [
    `w.clientConfig.?service.?name.orValue("") == "${appName}"`,
    `w.clientConfig.?service.?namespace.orValue("") == "${namespace}"`,
    'w.?rules.orValue([]).all(r, r.operations == ["CREATE"] && r.resources == ["pods"])',
    `w.?namespaceSelector.?matchExpressions.orValue([]).exists(e, e.key == "${namespaceNameKey}" && e.operator == "NotIn" && ${excluded}.all(n, n in e.values))`,
  ].join(' && ');
}

/** The names of a configuration's webhooks are unique. */
function onlyCaBundles(namespace: string): string {
  const hasDeclared = `"${declaredWebhooksKey}" in variables.after.metadata.?annotations.orValue({})`;
  return [
    isMetadataSame({ labels: [], annotations: [] }),
    `(${hasDeclared} || ${webhooks('after')}.size() == ${webhooks('before')}.size())`,
    `${webhooks('after')}.all(w, ${webhooks('before')}.exists(o, ${isSameWebhook}) || ${hasDeclared} && ${isForNewPods(namespace)})`,
  ].join(' && ');
}
