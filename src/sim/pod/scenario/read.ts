// Parses and validates a scenario file. It does not know the pod: `assumptionsOf` reports containers that the pod does
// not have.

import type { z } from 'zod';
import { type Parsed, parsed, problemAt, readSpecFile, type SpecNode } from '../../../core/formats/spec-file/index.ts';
import { gateNames } from '../../../core/pod/lifecycle/index.ts';
import { closest } from '../../../core/std/closest.ts';
import type { Problem } from '../../../core/std/errors.ts';
import { formatFieldPath } from '../../../core/std/field-path.ts';
import { parseCommand } from '../shell/command.ts';
import { type Scenario, scenarioSchema } from './format.ts';
import { expandedSize, nodeAt, toValue } from './yaml-value.ts';

/**
 * Parses YAML or JSON. Returns the scenario, or all problems with their positions; `file` is the file name in the
 * problems.
 */
export function readScenario(text: string, file: string): Parsed<Scenario> {
  const { root, problems } = readSpecFile(text, { file });
  if (root === undefined || problems.length > 0) return parsed<Scenario>(undefined, problems);
  if (expandedSize(root) > maxValues) return parsed<Scenario>(undefined, [problemAt(root, tooLarge, { file })]);
  const checked = scenarioSchema.safeParse(toValue(root));
  return checked.success
    ? parsed(checked.data, [...scriptProblems(root, file), ...gateProblems(checked.data, { root, file })])
    : parsed<Scenario>(
        undefined,
        checked.error.issues.flatMap((issue) => issueProblems(issue, [], { root, file })),
      );
}

const maxValues = 100_000;
const tooLarge = {
  code: 'scenario-invalid',
  message:
    'the scenario has more than 100,000 values, including those that aliases repeat; 8 characters count as a value',
  hint: 'use fewer aliases inside of anchors',
};

type Issue = z.core.$ZodIssue;

/** Steps `sh` whose script the simulated shell does not support. */
function scriptProblems(node: SpecNode, file: string): readonly Problem[] {
  if (node.kind === 'list') return node.items.flatMap((item) => scriptProblems(item, file));
  if (node.kind === 'scalar') return [];
  return node.entries.flatMap(({ key, value }) => {
    if (key.text !== 'sh' || value.kind !== 'scalar') return scriptProblems(value, file);
    const parsedScript = parseCommand(['sh', '-c', value.text]);
    if (parsedScript.kind === 'supported') return [];
    const hint = 'docs/reference/scenario.md lists the supported shell syntax';
    return [
      problemAt(
        value,
        { code: 'scenario-invalid', message: `cannot simulate this script: ${parsedScript.reason}`, hint },
        { file },
      ),
    ];
  });
}

function gateProblems(scenario: Scenario, source: Source): readonly Problem[] {
  return Object.keys(scenario.kubelet?.featureGates ?? {})
    .filter((gate) => !gateNames.includes(gate))
    .map((gate) => {
      const meant = closest(gate, gateNames);
      const hint =
        meant === undefined ? 'docs/reference/pod-simulate.md lists the feature gates' : `did you mean ${meant}?`;
      return problem(
        { message: `${gate} is not a feature gate that affects pods`, hint },
        ['kubelet', 'featureGates', gate],
        source,
      );
    });
}

interface Source {
  readonly root: SpecNode;
  readonly file: string;
}

function issueProblems(issue: Issue, above: readonly PropertyKey[], source: Source): readonly Problem[] {
  const path = [...above, ...issue.path];
  if (issue.code === 'invalid_union' && issue.errors.length > 0) {
    const branch = bestBranch(issue.errors);
    if (branch !== undefined) return branch.flatMap((inner) => issueProblems(inner, path, source));
  }
  if (issue.code === 'unrecognized_keys') return issue.keys.map((key) => unknownKey(key, path, source));
  return [problem({ message: issue.message, hint: 'see docs/reference/scenario.md' }, path, source)];
}

/**
 * Selects the alternative of a union that the author probably meant: the one with the fewest problems, all below its
 * root.
 */
function bestBranch(branches: readonly (readonly Issue[])[]): readonly Issue[] | undefined {
  const depth = (issues: readonly Issue[]) =>
    Math.min(...issues.map((issue) => (issue.code === 'unrecognized_keys' ? 1 : issue.path.length)));
  const deep = branches.filter((issues) => depth(issues) > 0);
  return deep.sort((a, b) => a.length - b.length)[0];
}

function unknownKey(key: string, path: readonly PropertyKey[], source: Source): Problem {
  const meant = closest(key, keys);
  const hint = meant === undefined ? 'see docs/reference/scenario.md' : `did you mean ${meant}?`;
  return problem({ message: `unknown key ${JSON.stringify(key)}`, hint }, [...path, key], source);
}

function problem(
  text: { readonly message: string; readonly hint: string },
  path: readonly PropertyKey[],
  { root, file }: Source,
): Problem {
  const found = problemAt(nodeAt(root, path), { code: 'scenario-invalid', ...text }, { file });
  return path.length === 0 ? found : { ...found, path: formatFieldPath(path) };
}

/** All keys of the format, for "did you mean". */
const keys: readonly string[] = [
  'kubelet version featureGates maxContainerRestartPeriod allocatable restartAllCondition images present takes fails message times',
  'volumes sandbox containers run runs steps probes hooks startup liveness readiness postStart preStop events at do grace force',
  'sleep busy touch rm trap exit repeat sh file from answer code reason type status container spec labels annotations gates down',
]
  .join(' ')
  .split(' ');
