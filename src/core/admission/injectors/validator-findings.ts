// Findings about the webhooks with which Istio validates its own resources. If their control plane is gone, API servers reject every change of a
// VirtualService or an AuthorizationPolicy.
import type { Problem } from '../../std/errors.ts';
import { setTagCommand } from '../../workload/index.ts';
import type { Configuration } from './configuration.ts';
import { automaticRevision } from './configuration.ts';
import type { ControlPlanes } from './proxy-findings.ts';

/** The Service that validates Istio's resources for one webhook configuration. */
export interface Validator {
  readonly configuration: string;
  readonly service: { readonly namespace: string; readonly name: string };
}

export interface CheckedValidator extends Validator {
  /** There is no Service, or none of its pods is ready. */
  readonly isSilent: boolean;
}

/** Those whose failure blocks changes. */
export function validatorsOf(configurations: readonly Configuration[]): readonly Validator[] {
  return configurations.flatMap(({ metadata, webhooks = [] }) => {
    const found = webhooks.find(
      ({ failurePolicy, rules = [] }) =>
        failurePolicy !== 'Ignore' && rules.some(({ apiGroups = [] }) => apiGroups.some(isIstioGroup)),
    );
    const { namespace, name } = found?.clientConfig?.service ?? {};
    if (namespace === undefined || name === undefined) return [];
    return [{ configuration: metadata.name, service: { namespace, name } }];
  });
}

function isIstioGroup(group: string): boolean {
  return group.endsWith('.istio.io');
}

export function validatorFindings(
  validators: readonly CheckedValidator[],
  { isRetired, injectors }: ControlPlanes,
): readonly Problem[] {
  return validators.flatMap(({ configuration: path, service: { namespace, name }, isSilent }): readonly Problem[] => {
    const code = 'validator-silent';
    if (isSilent) {
      const message = `the Service ${namespace}/${name} has no ready pod, so API servers reject changes of Istio's resources`;
      const hint = `start its pods; if its revision is removed: kubectl delete validatingwebhookconfiguration ${path}`;
      return [{ code, severity: 'error', path, message, hint }];
    }
    const revision = /^istiod-(.+)$/.exec(name)?.[1] ?? 'default';
    if (!isRetired(revision)) return [];
    const message = `istiod of ${revision}, which is retired, validates Istio's resources: without it, API servers reject their changes`;
    const hint = `before you remove it: ${setTagCommand('default', automaticRevision(injectors) !== undefined)}`;
    return [{ code, severity: 'warning', path, message, hint }];
  });
}
