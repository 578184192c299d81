// Injectors that are limited to some namespaces. In the others, their revision is installed, but gives no sidecar.
import {
  type Labels,
  namespaceNameKey,
  overridingLabel,
  revisionKey,
  withoutOverriding,
} from '../../workload/index.ts';
import { type Injector, injectConfigurationName, matching, namedRevisions } from './configuration.ts';

/**
 * Whether pods of a namespace get a sidecar with some revision, but not with this one. In a namespace with a revision or injection
 * label, it checks the revision as the label of the namespace too.
 */
export function skipsNamespace(injectors: readonly Injector[], namespace: Labels, revision: string): boolean {
  const plain = withoutOverriding(namespace);
  const byPod = (label: string): boolean => matching(injectors, plain, { [revisionKey]: label }).length > 0;
  const byNamespace = (label: string): boolean =>
    matching(injectors, { ...plain, [revisionKey]: label }, {}).length > 0;
  const ways = overridingLabel(namespace) === undefined ? [byPod] : [byPod, byNamespace];
  const isSkipped = ways.some((getsSidecar) => !getsSidecar(revision) && namedRevisions(injectors).some(getsSidecar));
  return isSkipped && !injectors.some((each) => isServedFrom(each, namespace));
}

/** Fairway's injectors exclude the namespace of their server on purpose. */
function isServedFrom({ configuration, revision, server }: Injector, namespace: Labels): boolean {
  return (
    configuration === injectConfigurationName(revision) &&
    server !== undefined &&
    server === namespace[namespaceNameKey]
  );
}
