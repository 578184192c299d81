// All objects of an installation, in the order in which they must be applied. The webhooks come last, so that API
// servers do not call them before the server runs.
import { type InstallOptions, type KubeObject, ownLabels } from './options.ts';
import { admissionPolicy, policyBinding, tableDefinition } from './policy.ts';
import { rights } from './rights.ts';
import { injectConfiguration, krisprConfiguration } from './webhooks.ts';
import { serverObjects } from './workload.ts';

export function installManifests(options: InstallOptions): readonly KubeObject[] {
  if (options.mode === 'webhook')
    return [namespace(options), ...rights(options), ...serverObjects(options), ...webhookConfigurations(options)];
  const policy = [admissionPolicy(options), policyBinding(options)];
  return [namespace(options), tableDefinition(), ...rights(options), ...serverObjects(options), ...policy];
}

/** Whether the object makes the API server change or reject pods. Such objects are applied last and deleted first. */
export function affectsPods({ kind }: KubeObject): boolean {
  return admissionKinds.has(kind);
}

const admissionKinds: ReadonlySet<unknown> = new Set([
  'MutatingWebhookConfiguration',
  'MutatingAdmissionPolicy',
  'MutatingAdmissionPolicyBinding',
]);

function webhookConfigurations(options: InstallOptions): readonly KubeObject[] {
  // kubectl applies them in this order. A new default revision must get its webhooks before the old one loses them.
  const revisions = options.inject.toSorted((a, b) => Number(b.isDefault) - Number(a.isDefault));
  return [krisprConfiguration(options), ...revisions.map((revision) => injectConfiguration(options, revision))];
}

function namespace({ namespace: name }: InstallOptions): KubeObject {
  const secured = { 'pod-security.kubernetes.io/enforce': 'restricted' };
  return { apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels: { ...ownLabels, ...secured } } };
}
