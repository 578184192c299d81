// Interprets the statements of one simulated process in virtual time. The process has no clock: it returns the time
// until which it waits, and its caller calls `wake` then.
//
//   start ──▶ waiting ──wake──▶ waiting … ──▶ ended
//                └──signal with a trap──▶ the trap's statements, then it continues where it was
//
// As in a container, the process is PID 1 of its namespace: a signal without a trap has no effect, except KILL. In a
// shared namespace it is not PID 1, and such a signal ends it.
//
// A script may wait for days in steps of a millisecond. So its simulation is limited: a loop whose iteration changed
// nothing waits for a signal or for the change of a file, and a process runs at most `maxStatements`.

import type { FileView } from './files.ts';
import { done, expand, runSimple, type ShellState } from './simple-statement.ts';
import { type Statement, signalNumber } from './statement.ts';

export interface Exit {
  readonly code: number;
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
}

export type Progress =
  | {
      readonly kind: 'waiting';
      readonly untilMs: number;
      /** What may end a wait whose `untilMs` is Infinity: call `wake` after a file has changed. */
      readonly orUntil?: OpenEnd | undefined;
    }
  | { readonly kind: 'ended'; readonly exit: Exit };

/** `unknown`: the process has reached `maxStatements`, so its further course is not simulated. */
type OpenEnd = 'file changes' | 'unknown';

export interface Process {
  /** Continues at `nowMs`. Call it once to start the process, and then whenever its wait is over. */
  wake(nowMs: number): Progress;
  /** A signal by name, without SIG. */
  signal(name: string, nowMs: number): Progress;
  /** Whether the signal has no effect. */
  ignores(name: string): boolean;
  /** Whether its duration is not certain: it has run a command that is not simulated, or missed a file that may really exist. */
  isUncertain(): boolean;
}

export interface ProcessOptions {
  readonly maxStatements?: number | undefined;
  /** Default: true. */
  readonly isPid1?: boolean;
}

/** A process that has not started yet. */
export function createProcess(
  statements: readonly Statement[],
  files: FileView,
  options: ProcessOptions = {},
): Process {
  const self = newSelf(files, options);
  push(self, statements);
  return {
    wake: (nowMs) => advance(self, nowMs),
    signal: (name, nowMs) => receive(self, name, nowMs),
    ignores: (name) => exitBy(self, name) === undefined && trapOf(self, name) === undefined,
    isUncertain: () => self.counts.unknown + self.counts.misses > 0,
  };
}

function newSelf(files: FileView, { maxStatements = defaultMaxStatements, isPid1 = true }: ProcessOptions): Self {
  const self: Self = {
    files,
    traps: new Map(),
    variables: new Map(),
    frames: [],
    pending: [],
    status: 0,
    output: undefined,
    counts: { statements: 0, waits: 0, reads: 0, misses: 0, changes: 0, unknown: 0 },
    steadyAt: undefined,
    maxStatements,
    isPid1,
    runUntilWait: (script) => void sequence(self, script).next(),
  };
  return self;
}

/** A process that runs more statements than this after its start or its last signal waits until the next signal. */
const defaultMaxStatements = 100_000;
/** A statement counts once more for every 20 files, because a glob is compared with each file. */
const filesPerStatement = 20;

interface Wait {
  readonly ms: number;
  readonly holds: boolean;
  /** The process repeats this wait until a signal or `orUntil`. */
  readonly repeats?: boolean;
  readonly orUntil?: OpenEnd | undefined;
}

type Steps = Generator<Wait, Exit | undefined, void>;

interface Frame {
  readonly steps: Steps;
  wait: Wait;
  untilMs: number;
}

const noWait: Wait = { ms: 0, holds: false };

interface Self extends ShellState {
  readonly maxStatements: number;
  readonly isPid1: boolean;
  /** The call stack: the main program, then the traps that are running. */
  readonly frames: Frame[];
  /** Traps that run when the current command has ended. */
  readonly pending: (readonly Statement[])[];
  /** The `version` at which an iteration of a loop changed nothing. While it stays, the next one does the same. */
  steadyAt: { readonly version: number; readonly reads: boolean } | undefined;
}

function receive(self: Self, name: string, nowMs: number): Progress {
  const exit = exitBy(self, name);
  if (exit !== undefined) return { kind: 'ended', exit };
  endRepetition(self, nowMs);
  const trap = trapOf(self, name);
  if (trap === undefined) return waiting(self);
  self.counts.statements = 0;
  if (self.frames.at(-1)?.wait.holds === true) self.pending.push(trap);
  else push(self, trap);
  return self.frames.at(-1)?.untilMs === Number.NEGATIVE_INFINITY ? advance(self, nowMs) : waiting(self);
}

/** The exit that the signal causes at once. */
function exitBy({ traps, isPid1 }: Self, signal: string): Exit | undefined {
  if (signal === 'KILL') return { code: 137 };
  const number = signalNumber(signal);
  const hasTrap = (traps.get(signal) ?? traps.get('*') ?? 'default') !== 'default';
  return isPid1 || hasTrap || number === undefined ? undefined : { code: 128 + number };
}

function trapOf({ traps }: Self, signal: string): readonly Statement[] | undefined {
  const trap = traps.get(signal) ?? traps.get('*');
  return typeof trap === 'string' ? undefined : trap;
}

function push(self: Self, statements: readonly Statement[]): void {
  self.counts.changes++;
  self.frames.push({ steps: sequence(self, statements), untilMs: Number.NEGATIVE_INFINITY, wait: noWait });
}

function waiting(self: Self): Progress {
  const { wait = noWait, untilMs = Number.POSITIVE_INFINITY } = self.frames.at(-1) ?? {};
  return {
    kind: 'waiting',
    untilMs: wait.repeats === true ? Number.POSITIVE_INFINITY : untilMs,
    orUntil: wait.orUntil,
  };
}

/** The process continues at the end of the wait in which it is at `nowMs`. */
function endRepetition(self: Self, nowMs: number): void {
  const frame = self.frames.at(-1);
  if (frame?.wait.repeats !== true) return;
  const { ms, holds } = frame.wait;
  if (ms === 0) frame.untilMs = nowMs;
  else frame.untilMs += Math.max(0, Math.ceil((nowMs - frame.untilMs) / ms)) * ms;
  frame.wait = { ms, holds };
}

/** Runs the top frame until it waits, or until the main program has ended. */
function advance(self: Self, nowMs: number): Progress {
  endRepetition(self, nowMs);
  for (;;) {
    const frame = self.frames.at(-1);
    if (frame === undefined) return { kind: 'ended', exit: { code: self.status } };
    if (frame.untilMs > nowMs) return waiting(self);
    if (frame.wait.holds && self.pending.length > 0) {
      frame.wait = noWait;
      for (const statements of self.pending.splice(0).toReversed()) push(self, statements);
      continue;
    }
    const next = frame.steps.next();
    if (next.done !== true) {
      frame.untilMs = nowMs + next.value.ms;
      frame.wait = next.value;
      if (frame.wait.repeats === true) return waiting(self);
    } else if (next.value !== undefined) return { kind: 'ended', exit: next.value };
    else self.frames.pop();
  }
}

function* sequence(self: Self, statements: readonly Statement[]): Steps {
  for (const statement of statements) {
    self.counts.statements += 1 + Math.floor(self.files.count() / filesPerStatement);
    if (self.counts.statements > self.maxStatements)
      yield { ms: Number.POSITIVE_INFINITY, holds: false, orUntil: 'unknown' };
    const exit = yield* perform(self, statement);
    if (exit !== undefined) return exit;
  }
  return undefined;
}

function* perform(self: Self, statement: Statement): Steps {
  switch (statement.kind) {
    case 'sleep':
      if (statement.ms > 0) self.counts.waits++;
      yield { ms: statement.ms, holds: statement.holds, ...(statement.ms > 0 ? repetition(self) : {}) };
      return done(self, 0);
    case 'exit':
      return {
        code: statement.code === undefined ? self.status : Number(expand(self, statement.code)) & 255,
        reason: statement.reason,
        message: statement.message,
      };
    case 'group':
      return yield* sequence(self, statement.statements);
    case 'shell':
      return yield* nestedShell(self, statement.statements);
    case 'either':
      return yield* either(self, statement);
    case 'not': {
      const exit = yield* perform(self, statement.inner);
      return exit ?? done(self, self.status === 0 ? 1 : 0);
    }
    case 'if':
      return yield* branch(self, statement);
    case 'loop':
      return yield* loop(self, statement);
    default:
      return runSimple(self, statement);
  }
}

function* nestedShell(self: Self, statements: readonly Statement[]): Steps {
  const [traps, variables] = [new Map(self.traps), new Map(self.variables)];
  const exit = yield* sequence(self, statements);
  restore(self.traps, traps);
  restore(self.variables, variables);
  return done(self, exit?.code ?? self.status);
}

function restore<T>(map: Map<string, T>, saved: ReadonlyMap<string, T>): void {
  map.clear();
  for (const [key, value] of saved) map.set(key, value);
}

function* either(self: Self, statement: Statement & { readonly kind: 'either' }): Steps {
  const exit = yield* perform(self, statement.first);
  if (exit !== undefined) return exit;
  return (self.status === 0) === (statement.when === 'success') ? yield* perform(self, statement.second) : undefined;
}

function* branch(self: Self, statement: Statement & { readonly kind: 'if' }): Steps {
  const exit = yield* sequence(self, statement.test);
  if (exit !== undefined) return exit;
  if (self.status === 0) return yield* sequence(self, statement.yes);
  self.status = 0;
  return yield* sequence(self, statement.no);
}

function* loop(self: Self, statement: Statement & { readonly kind: 'loop' }): Steps {
  for (;;) {
    const version = versionOf(self);
    const { waits, reads, unknown } = self.counts;
    const tested = yield* sequence(self, statement.test);
    if (tested !== undefined) return tested;
    if ((self.status === 0) === statement.until || self.counts.unknown > unknown) return done(self, 0);
    const exit = yield* sequence(self, statement.body);
    if (exit !== undefined) return exit;
    if (self.counts.unknown > unknown) return done(self, 0);
    const waited = self.counts.waits - waits;
    self.steadyAt =
      waited <= 1 && versionOf(self) === version ? { version, reads: self.counts.reads > reads } : undefined;
    if (waited === 0 && self.steadyAt !== undefined) yield { ...noWait, ...repetition(self) };
  }
}

/** It grows with each change of the pod's files and of the process's variables and traps. */
function versionOf({ counts, files }: Self): number {
  return counts.changes + files.version;
}

/** If the last iteration changed nothing, the next one ends up in the same wait. */
function repetition(self: Self): Pick<Wait, 'repeats' | 'orUntil'> {
  const { steadyAt } = self;
  if (steadyAt === undefined || steadyAt.version !== versionOf(self)) return {};
  return { repeats: true, orUntil: steadyAt.reads ? 'file changes' : undefined };
}
