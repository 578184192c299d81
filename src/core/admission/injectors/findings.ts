// Findings about a cluster's injectors. They are found without a pod: from the classes of pods that the selectors distinguish, and the names of the
// webhook configurations.
import type { Problem } from '../../std/errors.ts';
import { compareCodePoints } from '../../std/order.ts';
import {
  controlPlaneNamespace,
  injectionKey,
  injectKey,
  type Labels,
  namespaceNameKey,
  revisionKey,
  revisionTagKey,
} from '../../workload/index.ts';
import { classes, findUncovered } from './classes.ts';
import { type Configuration, type Injector, injectConfigurationName, injectorsOf, matching } from './configuration.ts';
import { isSwitchedOff, savedSelectors, selectorsBefore } from './switched-off.ts';

/**
 * Injectors read the labels that Krispr sets, so API servers must call Krispr first. They call configurations in the
 * order of their names.
 */
export function orderFindings(krisprs: readonly string[], injectors: readonly Injector[]): readonly Problem[] {
  const names = [...new Set(injectors.map(({ configuration }) => configuration))];
  return krisprs.flatMap((krispr) =>
    names
      .filter((name) => compareCodePoints(name, krispr) < 0)
      .map(
        (name): Problem => ({
          code: 'krispr-too-late',
          severity: 'error',
          path: krispr,
          message: `API servers call ${name} before Krispr, so pods whose label Krispr changes get the sidecar of the old label`,
          hint: 'install Krispr with `fairway admission manifests`: its name sorts before those of all injectors',
        }),
      ),
  );
}

/** Pods that two injectors select, and pods of the control plane that one selects. */
export function classFindings(injectors: readonly Injector[]): readonly Problem[] {
  const found = new Map<string, Problem>();
  for (const { namespace, pod, description } of classes(injectors)) {
    const selecting = matching(injectors, namespace, pod);
    if (selecting.length === 0) continue;
    const names = [...new Set(selecting.map(({ webhook, configuration }) => `${configuration}/${webhook}`))];
    if (namespace[namespaceNameKey] !== controlPlaneNamespace) {
      if (names.length > 1) addFirst(found, doubleInjection(names, description));
    } else if (!hasMeshLabel(namespace) && pod[injectKey] === undefined && pod[revisionKey] === undefined)
      addFirst(found, controlPlaneInjection(names, description));
  }
  return [...found.values()];
}

/** Injectors of istiod that are switched off, although no other injector selects all of their pods. */
export function switchedOffFindings(configurations: readonly Configuration[]): readonly Problem[] {
  const injectors = injectorsOf(configurations);
  return configurations.flatMap((configuration) => {
    const uncovered = findUncovered(injectorsOf([restored(configuration)]), injectors);
    return uncovered === undefined ? [] : [unreplaced(configuration, uncovered)];
  });
}

/**
 * The configuration as `give-back` would restore it, with only the webhooks that are switched off. If their selectors
 * are unknown, they stay off.
 */
export function restored({ metadata, webhooks = [] }: Configuration): Configuration {
  const saved = savedSelectors(metadata.annotations ?? {});
  const off = webhooks.filter(isSwitchedOff).map((webhook) => ({ ...webhook, ...selectorsBefore(webhook, saved) }));
  return { metadata, webhooks: off };
}

function unreplaced({ metadata: { name, labels = {} } }: Configuration, uncovered: string): Problem {
  return {
    code: 'taken-over-unserved',
    severity: 'error',
    path: name,
    message: `this injector is switched off, and no other injector selects ${uncovered}`,
    hint: `switch it on again: fairway admission give-back ${labels[revisionTagKey] ?? labels[revisionKey] ?? 'REVISION'}`,
  };
}

function hasMeshLabel(labels: Labels): boolean {
  return labels[injectionKey] !== undefined || labels[revisionKey] !== undefined;
}

/** Reports a set of injectors once, with the first class: it has the fewest labels. */
function addFirst(found: Map<string, Problem>, problem: Problem): void {
  const key = `${problem.code} ${problem.path}`;
  if (!found.has(key)) found.set(key, problem);
}

function doubleInjection(names: readonly string[], description: string): Problem {
  return {
    code: 'double-injection',
    severity: 'error',
    path: names.join(' and '),
    message: `two injectors select ${description}`,
    hint: doubleInjectionHint(names),
  };
}

function doubleInjectionHint(names: readonly string[]): string {
  const has = (prefix: string): boolean => names.some((name) => name.startsWith(prefix));
  if (!has(injectConfigurationName('')))
    return 'remove one of them: the older default revision, or the tag that both serve';
  return has('istio-revision-tag-')
    ? 'install Fairway without a default revision. If the tag stands for the revision `default`, run `fairway admission take-over default` instead'
    : 'switch the injector of istiod off with `fairway admission take-over REVISION`';
}

/** Only a warning: Istio's `enableNamespacesByDefault` selects such pods, and the pods of istiod switch injection off. */
function controlPlaneInjection(names: readonly string[], description: string): Problem {
  return {
    code: 'control-plane-injected',
    severity: 'warning',
    path: names.join(' and '),
    message: `an injector selects ${description} if the namespace is ${controlPlaneNamespace}: pods there need a running istiod, unless they switch injection off`,
    hint: `exclude ${controlPlaneNamespace} by ${namespaceNameKey}`,
  };
}
