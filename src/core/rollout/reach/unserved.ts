// The problems of a revision that a cluster does not serve, for `doctor` and `plan`.
import type { Problem } from '../../std/errors.ts';
import { listNames } from '../../std/list-names.ts';

export function unservedProblem(revision: string, names: readonly string[]): Problem {
  const count = names.length === 1 ? '1 namespace' : `${names.length} namespaces`;
  return {
    code: 'revision-unserved',
    severity: 'error',
    path: revision,
    message: `rollouts.yml gives this revision to ${count}, but no injector of the cluster serves it, so pods that CI labels start without a proxy: ${listNames(names)}`,
    hint: 'install the revision in this cluster first, or give the cluster its own shares (clusters in fairway.yml)',
  };
}

/** The revision is installed, but its injector is limited to other namespaces. */
function skippedProblem(revision: string, names: readonly string[]): Problem {
  return {
    ...unservedProblem(revision, names),
    message: `rollouts.yml gives this revision to namespaces that its injector does not select, so pods that CI labels start without a proxy: ${listNames(names)}`,
    hint: "extend the selectors of the revision's MutatingWebhookConfiguration first, or give these namespaces another revision",
  };
}

/** @param skips whether the revision's injector leaves a namespace out; undefined if no injector serves the revision */
export function injectorProblems(
  revision: string,
  names: readonly string[],
  skips: ((namespace: string) => boolean) | undefined,
): readonly Problem[] {
  if (skips === undefined) return [unservedProblem(revision, names)];
  const skipped = names.filter(skips);
  return skipped.length === 0 ? [] : [skippedProblem(revision, skipped)];
}

/** The same for namespaces with a label that decides about their pods. Only a warning, because these pods still get a proxy. */
export function unservedBehindLabel(revision: string, names: readonly string[]): Problem {
  return {
    ...unservedProblem(revision, names),
    severity: 'warning',
    message: `rollouts.yml gives this revision to namespaces with a label, but no injector of the cluster serves it, so do not change their labels yet: ${listNames(names)}`,
  };
}
