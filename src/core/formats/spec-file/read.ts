// Reads the YAML of a specification file into a tree in which each node has its position. YAML that readers interpret differently is an error:
// several documents, duplicate keys, merge keys, unknown tags, keys that are lists or maps. All problems are reported at once.
import {
  type Alias,
  type Document,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  type Pair,
  parseAllDocuments,
} from 'yaml';
import type { Problem } from '../../std/errors.ts';
import type { MapEntry, Place, ScalarNode, SpecNode } from './node.ts';
import type { Named } from './parsed.ts';
import { syntaxProblems } from './syntax.ts';

/** Reads the only document of a YAML text. An empty file is an error. */
export function readSpecFile(text: string, { file }: Named = {}): SpecFile {
  try {
    return readDocuments(text, file);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    const [message, hint] = texts['yaml-nesting'];
    const place = { line: 1, column: 1, ...(file === undefined ? {} : { file }) };
    return { root: undefined, problems: [{ code: 'yaml-nesting', severity: 'error', message, hint, ...place }] };
  }
}

function readDocuments(text: string, file: string | undefined): SpecFile {
  const lines = new LineCounter();
  const documents: readonly Document[] = [
    ...parseAllDocuments(text, { lineCounter: lines, uniqueKeys: false, prettyErrors: false, logLevel: 'silent' }),
  ];
  const broken = syntaxProblems(text, documents, lines, file);
  if (broken.length > 0) return { root: undefined, problems: broken };
  const [document, second] = documents;
  const root = document?.contents ?? undefined;
  const reading: Reading = { lines, file, problems: [], done: new Map(), open: new Set(), anchors: new Map() };
  if (second !== undefined) report(reading, 'yaml-documents', second);
  if (root !== undefined && !(isScalar(root) && root.source === ''))
    return { root: convert(reading, root), problems: reading.problems };
  report(reading, 'yaml-empty', { range: [0] });
  return { root: undefined, problems: reading.problems };
}

/** The tree and the problems of the YAML. A file with problems may have a tree, too, so that its reader can report more of them. */
export interface SpecFile {
  readonly root: SpecNode | undefined;
  readonly problems: readonly Problem[];
}

/** The state of one call of `readSpecFile`. */
interface Reading {
  readonly lines: LineCounter;
  readonly file: string | undefined;
  /** The last node with each anchor so far. The library's `resolve` visits the whole document for each alias. */
  readonly anchors: Map<string, Node>;
  readonly problems: Problem[];
  /** Converted nodes. A node with several aliases is converted once, so that a small file cannot fill the memory. */
  readonly done: Map<Node, SpecNode>;
  readonly open: Set<Node>;
}

interface Ranged {
  readonly range?: readonly number[] | null | undefined;
}

const texts = {
  'yaml-documents': ['the file has a second document', 'keep one document, and remove the line "---"'],
  'yaml-empty': ['the file is empty', 'an empty file is an error because it may have been truncated'],
  'yaml-alias': ['there is no complete anchor before this alias', 'write the value instead of the alias'],
  'yaml-merge-key': [
    'merge keys are not supported',
    'write the entries, or use an alias for the whole value (`qa: *b`)',
  ],
  'yaml-nesting': ['lists or maps are nested too deeply', 'use at most 100 levels'],
  'yaml-key': ['the key is a list or a map', 'quote the key'],
  'yaml-duplicate-key': ['is listed twice', 'keep one of them'],
} as const;

function report(reading: Reading, code: keyof typeof texts, where: Ranged | null, about = ''): void {
  const [message, hint] = texts[code];
  reading.problems.push({
    code,
    severity: 'error',
    message: about === '' ? message : `${about} ${message}`,
    hint,
    ...placeOf(reading, where),
    ...(reading.file === undefined ? {} : { file: reading.file }),
  });
}

function placeOf({ lines }: Reading, node: Ranged | null): Place {
  const { line, col } = lines.linePos(node?.range?.[0] ?? 0);
  return { line: Math.max(line, 1), column: Math.max(col, 1) };
}

/** Specifications need only a few levels. */
const maxDepth = 100;

function convert(reading: Reading, node: Node): SpecNode {
  const known = reading.done.get(node);
  if (known !== undefined) return known;
  if (reading.open.size >= maxDepth) {
    report(reading, 'yaml-nesting', node);
    return { kind: 'scalar', text: '', quoted: false, at: placeOf(reading, node) };
  }
  if (node.anchor !== undefined) reading.anchors.set(node.anchor, node);
  reading.open.add(node);
  const result = convertNew(reading, node);
  reading.open.delete(node);
  reading.done.set(node, result);
  return result;
}

function convertNew(reading: Reading, node: Node): SpecNode {
  const at = placeOf(reading, node);
  if (isAlias(node)) return convertAlias(reading, node);
  if (isMap(node)) return { kind: 'map', entries: convertEntries(reading, node.items as readonly EntryPair[]), at };
  if (isSeq(node)) return { kind: 'list', items: node.items.map((item) => convert(reading, item as Node)), at };
  return convertScalar(node, at);
}

function convertScalar(node: Node, at: Place): ScalarNode {
  if (!isScalar(node)) return { kind: 'scalar', text: '', quoted: false, at };
  const quoted = node.type !== undefined && node.type !== 'PLAIN';
  // Not the value, because a tag such as !!binary would hide the text from the reviewers of the file.
  return { kind: 'scalar', text: node.source ?? '', quoted, at };
}

function convertAlias(reading: Reading, node: Alias): SpecNode {
  const at = placeOf(reading, node);
  const target = reading.anchors.get(node.source);
  if (target !== undefined && !reading.open.has(target)) return { ...convert(reading, target), at };
  report(reading, 'yaml-alias', node, `*${node.source}:`);
  return { kind: 'scalar', text: '', quoted: false, at };
}

type EntryPair = Pair<Node, Node | null>;

function convertEntries(reading: Reading, pairs: readonly EntryPair[]): MapEntry[] {
  const seen = new Map<string, Place>();
  return pairs.flatMap((pair) => {
    const key = convertKey(reading, pair.key);
    if (key === undefined) return [];
    const first = seen.get(key.text);
    if (first !== undefined)
      report(reading, 'yaml-duplicate-key', pair.key, `${JSON.stringify(key.text)} of line ${first.line}`);
    seen.set(key.text, first ?? key.at);
    const nothing: ScalarNode = { kind: 'scalar', text: '', quoted: false, at: key.at };
    return [{ key, value: pair.value === null ? nothing : convert(reading, pair.value) }];
  });
}

function convertKey(reading: Reading, node: Node): ScalarNode | undefined {
  if (isScalar(node) && node.source === '<<' && node.type === 'PLAIN') {
    report(reading, 'yaml-merge-key', node);
    return undefined;
  }
  const key = convert(reading, node);
  if (key.kind === 'scalar') return key;
  report(reading, 'yaml-key', node);
  return undefined;
}
