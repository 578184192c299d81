// Finds the statements of a template that read only steady parts of its data: parts that are usually the same in the
// next execution, such as Helm values. Their output can be reused (reuse.ts). When in doubt a statement is not steady.
import type { Command, Operand, Pipe, Statement } from './ast.ts';
import { changingFunctions } from './sprig/collections.ts';
import type { Value } from './value.ts';

/** Which parts of a template's data are steady. Functions must not read anything but their arguments. */
export interface SteadyData {
  /** The name of the steady part that contains a path, such as `Values` for `.Values.global.hub`; else undefined. */
  readonly partOf: (path: readonly string[]) => string | undefined;
  /** Returns a function that reads what identifies the current content of a part; compared with `===`. */
  readonly identityOf: (part: string) => (data: Value) => unknown;
  /**
   * Functions that read only one entry of a map, with the path of the map in their first argument. The second argument
   * is the key.
   */
  readonly lookups: Readonly<Record<string, readonly string[]>>;
}

export type Trees = ReadonlyMap<string, readonly Statement[]>;

/** The steady parts that a statement reads; undefined if it is not steady. */
export type SteadyReads = readonly string[] | undefined;

/** What each statement at the top level of a template reads. */
export function steadyReads(trees: Trees, name: string, data: SteadyData): readonly SteadyReads[] {
  const hasChanges = changesMaps([...trees.values()]);
  const changing = new Set<string>();
  return (trees.get(name) ?? []).map((statement) => {
    // A reused variable would carry a changed map from one execution into the next.
    const mayChange = hasChanges && statement.kind === 'action' && statement.pipe.declares.length > 0;
    const parts = new Set<string>();
    const reader: Reader = { trees, data, changing, parts, templates: [name] };
    if (!mayChange && readStatement(reader, statement, { dot: true, dollar: true })) return [...parts];
    for (const variable of variablesSetBy(statement)) changing.add(variable);
    return undefined;
  });
}

/** Whether a part of a syntax tree calls a function that changes its argument. */
function changesMaps(node: unknown): boolean {
  if (typeof node !== 'object' || node === null) return false;
  const operand = node as Operand;
  return operand.kind === 'function'
    ? Object.hasOwn(changingFunctions, operand.name)
    : Object.values(node).some(changesMaps);
}

function variablesSetBy(node: Statement): readonly string[] {
  if (!('pipe' in node) || node.pipe === undefined) return [];
  const inner = 'body' in node ? [...node.body, ...(node.otherwise ?? [])] : [];
  return [...node.pipe.declares, ...inner.flatMap(variablesSetBy)];
}

interface Reader {
  readonly trees: Trees;
  readonly data: SteadyData;
  /** Variables that statements set which are not steady. */
  readonly changing: ReadonlySet<string>;
  readonly parts: Set<string>;
  /** The templates that are being read, to find recursion. */
  readonly templates: readonly string[];
}

/** Whether `.` and `$` are the template's data. Otherwise they come from a pipeline that was read before. */
interface Roots {
  readonly dot: boolean;
  readonly dollar: boolean;
}

// The functions below return whether a node is steady, and add the parts that it reads.

function readStatement(reader: Reader, node: Statement, roots: Roots): boolean {
  switch (node.kind) {
    case 'action':
      return readPipe(reader, node.pipe, roots);
    case 'if':
    case 'with':
    case 'range': {
      const inner = { ...roots, dot: roots.dot && node.kind === 'if' };
      return (
        readPipe(reader, node.pipe, roots) &&
        node.body.every((each) => readStatement(reader, each, inner)) &&
        (node.otherwise ?? []).every((each) => readStatement(reader, each, roots))
      );
    }
    case 'template':
      return readTemplate(reader, node, roots);
    default:
      return true;
  }
}

function readTemplate(reader: Reader, node: Statement & { readonly kind: 'template' }, roots: Roots): boolean {
  const { name, pipe } = node;
  const body = reader.trees.get(name);
  if (body === undefined || reader.templates.includes(name)) return false;
  const only = pipe?.commands.length === 1 ? pipe.commands[0]?.operands : undefined;
  const passesRoot = roots.dot && only?.length === 1 && only[0]?.kind === 'dot';
  if (!passesRoot && pipe !== undefined && !readPipe(reader, pipe, roots)) return false;
  const inner = { ...reader, templates: [...reader.templates, name] };
  return body.every((each) => readStatement(inner, each, { dot: passesRoot, dollar: passesRoot }));
}

/** Assignments are not steady, because they change variables of other statements. */
function readPipe(reader: Reader, pipe: Pipe, roots: Roots): boolean {
  return !pipe.assigns && pipe.commands.every((each) => readCommand(reader, each, roots));
}

function readCommand(reader: Reader, { operands }: Command, roots: Roots): boolean {
  const [head, map, key, ...others] = operands;
  const lookup = head?.kind === 'function' ? lookupOf(reader, head.name) : undefined;
  const path = map === undefined ? undefined : rootPath(map, roots);
  if (lookup === undefined || path === undefined || key?.kind !== 'string')
    return operands.every((each) => readOperand(reader, each, roots));
  return readPath(reader, [...path, ...lookup, key.value]) && others.every((each) => readOperand(reader, each, roots));
}

function lookupOf({ data }: Reader, name: string): readonly string[] | undefined {
  return Object.hasOwn(data.lookups, name) ? data.lookups[name] : undefined;
}

/** The path of an operand in the template's data; undefined if it is something else. */
function rootPath(node: Operand, roots: Roots): readonly string[] | undefined {
  if (node.kind === 'dot') return roots.dot ? [] : undefined;
  if (node.kind === 'field') return roots.dot ? node.path : undefined;
  return node.kind === 'variable' && node.name === '$' && roots.dollar ? node.path : undefined;
}

function readOperand(reader: Reader, node: Operand, roots: Roots): boolean {
  const path = rootPath(node, roots);
  if (path !== undefined) return readPath(reader, path);
  if (node.kind === 'pipe') return readPipe(reader, node, roots);
  if (node.kind === 'chain') return readOperand(reader, node.of, roots);
  return node.kind !== 'variable' || !reader.changing.has(node.name);
}

function readPath({ data, parts }: Reader, path: readonly string[]): boolean {
  const part = data.partOf(path);
  if (part !== undefined) parts.add(part);
  return part !== undefined;
}
