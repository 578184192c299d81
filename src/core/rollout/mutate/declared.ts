// Mutators that a YAML or JSON file declares: one patch for workloads of the given kinds.
import type { Value } from '../../formats/manifest/index.ts';
import type { Problem } from '../../std/errors.ts';
import { asObject, valueAt } from '../../std/json.ts';
import { applies, type Mutator, type PatchOperation, skips } from './mutator.ts';

const keys = ['name', 'target', 'kinds', 'patch'];
const form = 'name: NAME, target: template|workload, kinds: [KIND…], patch: [{op, path, value}…]';

/** The mutator that a parsed file declares, or the problems of the file. */
export function declaredMutator(value: Value, file: string): Mutator | readonly Problem[] {
  const problems: Problem[] = [];
  const complain = (path: string, message: string) =>
    problems.push({ code: 'mutator-invalid', severity: 'error', file, path, message, hint: `expected ${form}` });
  const name = valueAt(value, ['name']);
  const target = valueAt(value, ['target']) ?? 'template';
  const kinds = valueAt(value, ['kinds']) ?? [];
  const patch = valueAt(value, ['patch']);
  for (const key of Object.keys(asObject(value))) if (!keys.includes(key)) complain(key, 'is an unknown key');
  if (typeof name !== 'string' || name === '') complain('name', 'is required');
  if (target !== 'template' && target !== 'workload') complain('target', 'is template or workload');
  if (!isTexts(kinds)) complain('kinds', 'is a list of kinds');
  if (!Array.isArray(patch) || patch.length === 0) complain('patch', 'is a list of operations');
  const operations = Array.isArray(patch)
    ? patch.map((operation: Value, i) => readOperation(operation, (message) => complain(`patch.${i}`, message)))
    : [];
  if (problems.length > 0 || typeof name !== 'string') return problems;
  const found = operations.filter((operation) => operation !== undefined);
  return build(name, target === 'workload' ? 'workload' : 'template', {
    kinds: kinds as readonly string[],
    operations: found,
    file,
  });
}

interface Declared {
  readonly kinds: readonly string[];
  readonly operations: readonly PatchOperation[];
  readonly file: string;
}

function build(name: string, target: Mutator['target'], { kinds, operations, file }: Declared): Mutator {
  return {
    name,
    target,
    origin: file,
    scope: operations.map(({ path }) => path),
    applies: (subject) => {
      if (kinds.length > 0 && !kinds.includes(subject.kind))
        return skips('other-kind', `${name} is for ${kinds.join(', ')}`);
      return target === 'template' && subject.stateAt('template', []) !== 'map'
        ? skips('no-template', 'no pod template here')
        : applies;
    },
    mutate: () => operations,
  };
}

function readOperation(value: Value, complain: (message: string) => void): PatchOperation | undefined {
  const [op, path, operand] = ['op', 'path', 'value'].map((key) => valueAt(value, [key]));
  if (typeof path !== 'string' || !/^(?:\/(?:[^~/]|~[01])+)+$/.test(path)) complain('path is not a JSON pointer');
  else if (op === 'remove') return { op, path };
  else if (op !== 'add' && op !== 'replace' && op !== 'test') complain('op is add, replace, remove or test');
  else if (operand === undefined) complain(`${op} needs a value`);
  else return { op, path, value: operand };
  return undefined;
}

function isTexts(value: Value): boolean {
  return Array.isArray(value) && value.every((item) => typeof item === 'string');
}
