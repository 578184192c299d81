// Compares the rules in Krispr's ConfigMap with those of `--config`, for all namespaces of the cluster.
import type { Rules } from '../../core/admission/review/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { listNames } from '../../core/std/list-names.ts';
import type { DeployedRules } from '../shared/deployed-rules.ts';

/** @param wanted the rules of `--config`; undefined without rollouts.yml */
export function staleRules(
  { path, readings }: DeployedRules,
  wanted: Rules | undefined,
  namespaces: readonly string[],
): readonly Problem[] {
  const valid = readings.flatMap((each) => (each.kind === 'valid' ? each.value.rules : []));
  if (valid.length === 0) return [invalid(path, readings)];
  if (wanted === undefined) return [];
  const [differing = []] = valid
    .map((rules) => namespaces.filter((name) => revisionOf(rules, name) !== revisionOf(wanted, name)))
    .toSorted((a, b) => a.length - b.length);
  if (differing.length === 0) return [];
  const message = `its rules and those of --config give different revisions to ${listNames(differing)}`;
  const hint = 'if the edit is merged, it has not arrived in this cluster: deploy it';
  return [{ code: 'krispr-stale', severity: 'warning', path, message, hint }];
}

function revisionOf(rules: Rules, namespace: string): string | undefined {
  const assignment = rules.assignmentOf(namespace);
  return assignment.kind === 'assigned' ? assignment.revision : undefined;
}

function invalid(path: string, readings: DeployedRules['readings']): Problem {
  const errors = readings.flatMap(({ problems }) => problems).filter(({ severity }) => severity === 'error');
  // The readings for other clusters miss their files, which is normal.
  const cause = errors.find(({ code }) => code !== 'rollouts-missing') ?? errors[0];
  return {
    code: 'krispr-stale',
    severity: 'error',
    path,
    message:
      cause === undefined
        ? 'it does not exist'
        : `its rules are invalid: ${[cause.file, cause.message].filter(Boolean).join(': ')}`,
    hint: 'deploy valid files; running servers keep their last valid rules, but new ones do not get them',
  };
}
