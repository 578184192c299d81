// Error classes, one for each party that must act, and `Problem`, one finding about an input.
// The CLI and the servers translate them to exit codes and responses in one place each. Core throws InvariantError, and
// SpecError or ManifestError if an input cannot be parsed at all.

import { escapeControls } from './escape-controls.ts';

export type Severity = 'error' | 'warning';

/** One finding about an input: where it is (1-based line and column), what is wrong, and how to fix it. */
export interface Problem {
  readonly code: string;
  readonly severity: Severity;
  readonly message: string;
  readonly hint?: string;
  readonly file?: string;
  /** 1-based number of the document in a stream. */
  readonly document?: number;
  readonly line?: number;
  readonly column?: number;
  /** JSON pointer or dotted path of the field. */
  readonly path?: string;
}

/** A problem, or a note that is none. */
export type Finding = Omit<Problem, 'severity'> & { readonly severity: Severity | 'note' };

interface Details {
  readonly hint?: string;
  readonly cause?: unknown;
}

abstract class FairwayError extends Error {
  abstract readonly code: string;
  readonly hint: string | undefined;

  constructor(message: string, details: Details = {}) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause });
    this.name = new.target.name;
    this.hint = details.hint;
  }
}

/** The caller's flags or arguments are wrong. */
export class UsageError extends FairwayError {
  readonly code = 'usage';
}

/**
 * A specification (rollouts.yml, fairway.yml, a scenario, a pod) is invalid. `problems` lists everything that was
 * found.
 */
export class SpecError extends FairwayError {
  readonly code = 'spec-invalid';
  readonly problems: readonly Problem[];

  constructor(problems: readonly Problem[], details: Details = {}) {
    super(problems.map(formatProblem).join('\n'), details);
    this.problems = problems;
  }
}

/** A manifest cannot be read or changed; the command writes no file. */
export class ManifestError extends FairwayError {
  readonly code = 'manifest-invalid';
  readonly problems: readonly Problem[];

  constructor(problems: readonly Problem[], details: Details = {}) {
    super(problems.map(formatProblem).join('\n'), details);
    this.problems = problems;
  }
}

/** An external service did not respond, or is unavailable; a retry may succeed. */
export class TransientError extends FairwayError {
  readonly code = 'unavailable';
  /** Set if an API server or a pod has answered with an error. */
  readonly httpStatus: number | undefined;
  /** True if a request to a pod has used up its time. */
  readonly hasTimedOut: boolean;

  constructor(
    message: string,
    details: Details & { readonly httpStatus?: number; readonly hasTimedOut?: boolean } = {},
  ) {
    super(message, details);
    this.httpStatus = details.httpStatus;
    this.hasTimedOut = details.hasTimedOut === true;
  }
}

/** A bug in Fairway: a state that should be impossible. */
export class InvariantError extends FairwayError {
  readonly code = 'invariant';
}

/** `file:line:column: severity: message [code]`, then the hint on its own line. Editors make this form clickable. */
export function formatProblem(problem: Finding): string {
  const place = [problem.file, problem.line, problem.line === undefined ? undefined : problem.column]
    .filter((part) => part !== undefined)
    .join(':');
  const document = problem.document === undefined ? '' : `document ${problem.document}: `;
  const path = problem.path === undefined ? '' : `${problem.path}: `;
  const head = `${place === '' ? '' : `${place}: `}${problem.severity}: ${document}${path}${problem.message} [${problem.code}]`;
  return problem.hint === undefined
    ? escapeControls(head)
    : `${escapeControls(head)}\n  hint: ${escapeControls(problem.hint)}`;
}

/** Whether a request has failed without an answer. It may still have had its effect. */
export function isUnanswered(error: unknown): error is TransientError {
  return error instanceof TransientError && error.httpStatus === undefined;
}
