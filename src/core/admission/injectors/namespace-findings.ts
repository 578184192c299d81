// Findings about the labels of namespaces that decide about the sidecars of their pods.
import type { Problem } from '../../std/errors.ts';
import {
  dataplaneModeKey,
  injectionKey,
  type Labels,
  overridingLabelHint,
  requestedByNamespace,
  revisionKey,
  selectableLabels,
  setTagCommand,
} from '../../workload/index.ts';
import { automaticRevision, type Injector, matching } from './configuration.ts';

export interface LabelledNamespace {
  /** It accepts no new pods. */
  readonly isDeleted?: true;
  readonly name: string;
  readonly labels: Labels;
}

/** The revision of pods without labels in a namespace, and what is wrong with the labels of the namespace. `nextStep` is that of `adopt`. */
export function namespaceFindings(
  { name, labels }: LabelledNamespace,
  injectors: readonly Injector[],
  isRetired: (revision: string) => boolean = () => false,
  nextStep: string = overridingLabelHint,
): { readonly effective: string | undefined; readonly problems: readonly Problem[] } {
  const effective = matching(injectors, selectableLabels({ name, labels }), {})[0]?.revision;
  const isOutdated = effective !== undefined && isRetired(effective);
  const problems = labelFindings(labels, effective, nextStep).map((problem) =>
    isOutdated && problem.code === 'label-shadowed' ? retired(labels, effective, injectors) : problem,
  );
  if (labels[injectionKey] === 'enabled' && effective === undefined)
    problems.push({
      code: 'injection-unserved',
      severity: 'error',
      message: `no injector serves ${injectionKey}=enabled`,
      hint: 'set the default revision tag: istioctl tag set default --revision REVISION',
    });
  return { effective, problems: problems.map((problem) => ({ ...problem, path: name })) };
}

function retired(labels: Labels, revision: string, injectors: readonly Injector[]): Problem {
  const label = requestedByNamespace(labels);
  const isTag = label !== undefined && label !== revision;
  return {
    code: 'revision-in-use',
    severity: 'warning',
    message: `the labels of the namespace give new pods ${revision}, which is retired, so restarting them does not help`,
    hint: isTag
      ? `let the tag lead to a newer revision: ${setTagCommand(label, automaticRevision(injectors) !== undefined)}`
      : `change the label ${revisionKey} of the namespace first`,
  };
}

/** At most one finding about the combination of both labels. */
function labelFindings(labels: Labels, effective: string | undefined, nextStep: string): readonly Problem[] {
  const { [injectionKey]: injection, [revisionKey]: revision } = labels;
  if (injection !== undefined && injection !== 'enabled' && injection !== 'disabled')
    return [
      {
        code: 'injection-value',
        severity: 'error',
        message: `${injectionKey}=${injection} is not a valid value, so pods get no sidecar`,
        hint: 'use enabled or disabled',
      },
    ];
  if (injection === 'disabled' && revision !== undefined)
    return [
      {
        code: 'injection-contradiction',
        severity: 'error',
        message: `${injectionKey}=disabled and ${revisionKey}=${revision} contradict each other, so pods get no sidecar`,
        hint: 'remove one of the two labels',
      },
    ];
  if (injection === 'enabled' && revision !== undefined)
    return [
      {
        code: 'revision-shadowed',
        severity: 'error',
        message: `${revisionKey}=${revision} has no effect, because ${injectionKey}=enabled takes precedence`,
        hint: nextStep,
      },
    ];
  if (revision !== undefined && effective === undefined && labels[dataplaneModeKey] !== 'ambient')
    return [unserved(revision)];
  if (revision !== undefined) return [shadowed(`${revisionKey}=${revision}`, effective ?? 'no sidecar', nextStep)];
  return injection === 'enabled' && effective !== undefined
    ? [shadowed(`${injectionKey}=enabled`, effective, nextStep)]
    : [];
}

function unserved(revision: string): Problem {
  return {
    code: 'injection-unserved',
    severity: 'error',
    message: `no injector serves ${revisionKey}=${revision}, and it overrides the labels of pods: new pods start without a proxy`,
    hint: 'change the label to a revision that an injector serves',
  };
}

function shadowed(label: string, result: string, hint: string): Problem {
  return {
    code: 'label-shadowed',
    severity: 'warning',
    message: `${label} overrides the labels of pods: every pod gets ${result}`,
    hint,
  };
}
