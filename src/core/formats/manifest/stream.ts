// Transforms a stream of documents: parses each document, calls a visitor that returns changes, converts them to edits,
// and verifies the edits.
import type { Problem } from '../../std/errors.ts';
import { pushAll } from '../../std/push-all.ts';
import { aliasCost, maxAliasCost } from './alias-cost.ts';
import { type ByteString, type ByteText, findInvalidUtf8, positionOf } from './bytes.ts';
import type { ChangeWithin } from './change.ts';
import { type Edit, editObject } from './edit.ts';
import { parseToMarker } from './fast.ts';
import { findForbidden } from './forbidden.ts';
import { endOfJsonValue, forbiddenCharacter, parseDocument } from './parse.ts';
import { reparse } from './reparse.ts';
import { newSplicer, type Splicer, splice } from './splice.ts';
import { type Chunk, contentAfter, firstContent, newSplitter, type Splitter, splitStream } from './split.ts';
import { endOf, kindOf, kinds, newTape, resetTape, startOf, type Tape } from './tape.ts';
import { verifyChange } from './verify.ts';

export const hiddenBreaks = /\xc2\x85|\xe2\x80[\xa8\xa9]/g;
/** The same characters as strings, which are several times as fast to search. */
const hiddenTexts = ['\xc2\x85', '\xe2\x80\xa8', '\xe2\x80\xa9'];

/** The current document. Its tape is reused for the next one. */
export interface ParsedDocument {
  /** 1-based number among the documents that are not empty. */
  readonly number: number;
  readonly tape: Tape;
  readonly start: number;
  readonly end: number;
  readonly path: 'fast' | 'complete';
}

/** The change of the object at a node of the document. */
export interface ObjectChange {
  readonly root: number;
  readonly change: ChangeWithin;
}

/** A changed document that the complete parser has parsed. A second YAML parser should check it. */
export interface ChangeToVerify {
  readonly document: number;
  readonly before: ByteString;
  readonly after: ByteString;
}

export interface StreamResult {
  /** Sorted by offset, without overlaps. */
  readonly edits: readonly Edit[];
  readonly problems: readonly Problem[];
  readonly documents: number;
  readonly changesToVerify: readonly ChangeToVerify[];
  /** The number of parsed nodes, which measures the work. It depends only on the size of the text. */
  readonly steps: number;
}

/** Returns the changes of a document. */
export type Visit = (document: ParsedDocument) => readonly ObjectChange[];

interface Run {
  readonly source: ByteText;
  readonly visit: Visit;
  readonly tape: Tape;
  readonly after: Tape;
  readonly edits: Edit[];
  readonly problems: Problem[];
  readonly changesToVerify: ChangeToVerify[];
  readonly splicer: Splicer;
  /** Whether the stream contains line breaks that only some parsers recognize; computed at the first edit. */
  breaks: boolean | undefined;
  documents: number;
  steps: number;
}

/**
 * Visits all documents of a stream of YAML or JSON. The edits must not be used if there is a problem with severity
 * error.
 */
export function transformStream(source: ByteText, visit: Visit): StreamResult {
  const run: Run = {
    source,
    visit,
    tape: newTape(),
    after: newTape(),
    edits: [],
    problems: [],
    changesToVerify: [],
    splicer: newSplicer(source),
    breaks: source.ascii === true ? false : undefined,
    documents: 0,
    steps: 0,
  };
  const unreadable = encodingProblem(source.bytes[0], source.bytes[1]);
  if (unreadable === undefined) visitStream(run);
  else run.problems.push(unreadable);
  const { edits, problems, documents, changesToVerify, steps } = run;
  return { edits, problems, documents, changesToVerify, steps };
}

/**
 * Visits all documents. The fast parser finds the end of its documents itself; for others the next marker is searched.
 */
function visitStream(run: Run): void {
  const { source } = run;
  const { length } = source.bytes;
  const splitter = newSplitter(source);
  let start = firstContent(source);
  for (let from = start; start < length;) {
    const stop = from === start ? visitFastDocument(run, start) : -1;
    const end = stop === -1 ? splitter.endOf(start, from) : stop;
    const next = end === length ? end : contentAfter(source, end);
    if (isUnreadable(run, splitter, stop === -1 ? start : end, next)) return;
    if (stop === -1 && end > start) visitChunk(run, { start, end });
    start = next;
    from = start === end ? end + 3 : start;
  }
}

/** Checks text that no parser has read for errors that make the whole stream invalid. Then only these are reported. */
function isUnreadable(run: Run, splitter: Splitter, from: number, to: number): boolean {
  const { source } = run;
  const forbidden = findForbidden(source.bytes, from, to);
  if (forbidden === -1 && splitter.problems.length === 0) return false;
  const problems = forbidden === -1 ? splitStream(source).problems : [forbiddenCharacter(source.text, forbidden)];
  run.problems.splice(0, run.problems.length, ...problems);
  return true;
}

/** Visits the document at `start` if the fast parser supports it. Returns its end, or -1. */
function visitFastDocument(run: Run, start: number): number {
  const { tape, source } = run;
  resetTape(tape, source);
  const end = parseToMarker(tape, start, source.bytes.length);
  if (end !== -1) visitParsed(run, { start, end, path: 'fast' });
  return end;
}

/** Reports UTF-16, by the byte order mark. Callers check whether all bytes are valid UTF-8 (see `invalidUtf8`). */
function encodingProblem(first: number | undefined, second: number | undefined): Problem | undefined {
  if ((first === 0xff && second === 0xfe) || (first === 0xfe && second === 0xff)) {
    return {
      code: 'encoding',
      severity: 'error',
      line: 1,
      message: 'the text is UTF-16, which is not supported',
      hint: `convert it: iconv -f UTF-16${first === 0xff ? 'LE' : 'BE'} -t UTF-8`,
    };
  }
  return undefined;
}

/** The problem of a text with invalid UTF-8, or undefined. */
export function invalidUtf8(text: ByteString): Problem | undefined {
  const offset = findInvalidUtf8(text);
  if (offset === -1) return undefined;
  const utf16 = encodingProblem(text.charCodeAt(0), text.charCodeAt(1));
  if (utf16 !== undefined) return utf16;
  const byte = text.charCodeAt(offset).toString(16);
  return { code: 'encoding', severity: 'error', message: `byte 0x${byte} is not UTF-8`, ...positionOf(text, offset) };
}

function visitChunk(run: Run, chunk: Chunk): void {
  for (let start = chunk.start; start < chunk.end;) {
    const end = endOfJsonValue(run.tape, run.source, start, chunk.end);
    visitDocument(run, start, end);
    start = end;
  }
}

function visitDocument(run: Run, start: number, end: number): void {
  const { source, tape } = run;
  const outcome = parseDocument(tape, source, start, end);
  if (outcome.path === 'none') {
    run.steps += tape.count;
    run.documents++;
    run.problems.push({ ...outcome.problem, document: run.documents });
    return;
  }
  visitParsed(run, { start, end, path: outcome.path });
}

/** Visits the document on the tape. */
function visitParsed(run: Run, { start, end, path }: Pick<ParsedDocument, 'start' | 'end' | 'path'>): void {
  const { tape } = run;
  run.steps += tape.count;
  if (tape.count === 0) return;
  run.documents++;
  const document = { number: run.documents, tape, start, end, path };
  if (tape.aliasedNodesLeft < 0) return;
  const changes = run.visit(document);
  if (tape.aliasedNodesLeft < 0) reportAliases(run, document);
  else if (changes.length > 0) editDocument(run, document, changes);
}

function editDocument(run: Run, document: ParsedDocument, changes: readonly ObjectChange[]): void {
  const { problems } = run;
  const obstacle = document.tape.hasProperties ? aliasObstacle(run, document) : undefined;
  const hidden = obstacle ?? hiddenBreak(run, document);
  if (hidden !== undefined) {
    problems.push({ severity: 'error', document: document.number, ...hidden });
    return;
  }
  const edits: Edit[] = [];
  for (const { root, change } of changes) {
    const result = editObject(document.tape, root, change);
    pushAll(edits, result.edits);
    for (const { offset, ...refusal } of result.editProblems) {
      problems.push({
        code: 'edit-refused',
        severity: 'error',
        document: document.number,
        ...refusal,
        ...positionOf(run.source.text, offset),
      });
    }
    if (result.editProblems.length > 0) return;
  }
  edits.sort((a, b) => a.at - b.at);
  verifyEdits(run, { document, changes, edits });
}

type Obstacle = Omit<Problem, 'severity' | 'document'>;

function aliasObstacle({ source }: Run, { tape, start }: ParsedDocument): Obstacle | undefined {
  return aliasCost(tape) <= maxAliasCost ? undefined : tooManyAliases(source, start);
}

/** Later documents are not visited. */
function reportAliases({ problems, source }: Run, { number, start }: ParsedDocument): void {
  problems.push({ severity: 'error', document: number, ...tooManyAliases(source, start) });
}

function tooManyAliases(source: ByteText, start: number): Obstacle {
  return {
    code: 'too-many-aliases',
    message: 'the document has too many aliases and merge keys',
    hint: 'replace them with copies of the values',
    ...positionOf(source.text, start),
  };
}

/**
 * NEL, LS and PS are line breaks in YAML 1.1, and so for kubectl, but not in YAML 1.2, unless they are in quotes. The
 * two see different documents. Such a document is accepted, but not edited.
 */
function hiddenBreak(run: Run, { tape, start, end }: ParsedDocument): Obstacle | undefined {
  const { source } = run;
  run.breaks ??= hiddenTexts.some((one) => source.indexOf(one, 0) !== -1);
  if (!run.breaks) return undefined;
  for (const { index } of source.slice(start, end).matchAll(hiddenBreaks)) {
    const at = start + index;
    if (isQuotedAt(tape, at)) continue;
    const message = 'a Unicode line separator (U+0085, U+2028, U+2029) ends a line for kubectl, but not in YAML 1.2';
    return {
      code: 'hidden-line-break',
      message,
      hint: 'use a normal line break, or quote the text',
      ...positionOf(source.text, at),
    };
  }
  return undefined;
}

function isQuotedAt(tape: Tape, at: number): boolean {
  for (let node = 0; node < tape.count; node++) {
    const kind = kindOf(tape, node);
    const quoted = kind === kinds.single || kind === kinds.double;
    if (quoted && startOf(tape, node) < at && at < endOf(tape, node)) return true;
  }
  return false;
}

function unverifiedHint(text: ByteString): string {
  return /\r(?!\n)/.test(text)
    ? "lines end with a carriage return alone: convert them (tr '\\r' '\\n' <OLD >NEW)"
    : 'write the labels of the pod template as a plain block mapping';
}

interface Edited {
  readonly document: ParsedDocument;
  readonly changes: readonly ObjectChange[];
  readonly edits: readonly Edit[];
}

function verifyEdits(run: Run, { document, changes, edits }: Edited): void {
  const { start, end, tape } = document;
  const after = splice(run.source, edits, { start, end }, run.splicer);
  const copied = document.path === 'fast' ? reparse(run.after, after, document, edits) : undefined;
  const outcome = copied !== undefined ? document : parseDocument(run.after, after, 0, after.length);
  run.steps += run.after.count;
  const changeByRoot = new Map(changes.map(({ root, change }) => [root, change] as const));
  const proved =
    outcome.path !== 'none' &&
    verifyChange({ before: tape, after: run.after, edits, base: start, copied }, 0, 0, changeByRoot);
  if (!proved) {
    run.problems.push({
      code: 'edit-unproven',
      severity: 'error',
      document: document.number,
      message: 'the change would affect other parts of the document',
      hint: unverifiedHint(run.source.slice(start, end)),
      ...positionOf(run.source.text, edits[0]?.at ?? start),
    });
    return;
  }
  pushAll(run.edits, edits);
  if (document.path === 'complete' || outcome.path === 'complete') {
    const before = run.source.slice(start, end);
    run.changesToVerify.push({ document: document.number, before, after: after.text });
  }
}
