// What `fairway move` prints: one line for each pod when its move has ended, and on a terminal a last line with the progress.
import type { PodResult } from '../../apps/mover/move-pods.ts';
import type { Prepared } from '../../apps/mover/prepare.ts';
import type { Step } from '../../core/sidecar/handover/index.ts';
import { formatProblem } from '../../core/std/errors.ts';
import { listNames } from '../../core/std/list-names.ts';
import { pluralize } from '../../core/std/pluralize.ts';
import { revisionName } from '../../core/workload/index.ts';
import type { Io } from '../shared/io.ts';
import { writeLine } from '../shared/print.ts';
import { showProgress } from '../shared/progress-line.ts';
import { problemWithAccess, withAccess } from '../shared/with-access.ts';
import { stepText } from './step-text.ts';
import { type Choice, wayBack } from './way-back.ts';

interface Route {
  readonly from: string;
  readonly to: string;
}

export class Report {
  readonly #io: Io;
  readonly #choice: Choice;
  readonly #namespace: string;
  readonly #routes = new Map<string, Route>();
  readonly #startedMs = new Map<string, number>();
  readonly #current: string[] = [];
  /** The moving pods with their present steps. */
  readonly #steps = new Map<string, string>();
  readonly #warnings = new Set<string>();
  #moved = 0;
  /** The pods that a dry run would move. They also count as unmoved. */
  #planned = 0;
  /** The moved pods that can go back. */
  readonly #returnable: string[] = [];
  #unmoved = 0;
  #hasFailed = false;
  /** What has ended the work in this namespace. */
  error: Error | undefined;
  /** Before the names of pods. */
  readonly #prefix: string;

  constructor(io: Io, namespace: string, choice: Choice) {
    this.#io = io;
    this.#choice = choice;
    this.#namespace = namespace;
    this.#prefix = choice.allNamespaces === true ? `${namespace}/` : '';
  }

  prepared(pod: string, prepared: Prepared): void {
    if (prepared.kind === 'current') return void this.#current.push(pod);
    for (const each of prepared.warnings ?? []) this.#warn(formatProblem(problemWithAccess(each, this.#choice)));
    if (prepared.kind === 'moves')
      this.#routes.set(pod, {
        from: revisionName(prepared.from),
        to: revisionName(prepared.move.destination.revision),
      });
    if (prepared.kind !== 'refused') return;
    const { because, hint } = prepared.refusal;
    this.#unmoved++;
    this.#line(`${this.#prefix}${pod}: cannot move: ${because}`);
    this.#hint(hint);
  }

  wouldMove(count: number, all: number): void {
    for (const [pod, { from, to }] of [...this.#routes].slice(0, count))
      this.#line(`${this.#prefix}${pod}: would move from ${from} to ${to}`);
    this.#planned += count;
    this.#unmoved += all;
  }

  step(pod: string, step: Step): void {
    if (!this.#startedMs.has(pod)) this.#startedMs.set(pod, this.#io.nowMs());
    this.#steps.set(pod, stepText(step));
    this.#progress();
  }

  result(pod: string, result: PodResult): void {
    this.#steps.delete(pod);
    if (result.kind === 'done') {
      this.#moved++;
      if (result.canGoBack) this.#returnable.push(pod);
    } else if (result.kind !== 'gone') this.#unmoved++;
    this.#hasFailed ||= result.kind === 'failed' || result.kind === 'stopped';
    const seconds = Math.round((this.#io.nowMs() - (this.#startedMs.get(pod) ?? this.#io.nowMs())) / 1000);
    this.#line(`${this.#prefix}${pod}: ${resultText(result, this.#routes.get(pod) ?? { from: '', to: '' }, seconds)}`);
    if (result.kind === 'skipped') this.#hint(result.hint);
  }

  /** The number of pods whose move has begun. */
  get begun(): number {
    return this.#startedMs.size;
  }

  fail(error: unknown): void {
    this.error = error instanceof Error ? error : new Error(String(error));
    const { message, hint }: Error & { readonly hint?: string } = this.error;
    writeLine(this.#io.stderr, `error: namespace ${this.#namespace}: ${message}`);
    if (hint !== undefined) writeLine(this.#io.stderr, `  hint: ${withAccess(hint, this.#choice)}`);
  }

  interrupted(): void {
    this.#line('interrupted: the pods that have begun are finished first; press Ctrl-C again to stop at once');
  }

  left(count: number): void {
    this.#unmoved += count;
    if (count > 0) this.#line(`${pluralize(count, 'more pod')} can move: run the command again`);
  }

  /** Whether every pod has its revision, and if not, whether a pod that has begun did not get it. */
  finish(): 'done' | 'unmoved' | 'failed' {
    const { length: current } = this.#current;
    const what = describeCurrent(this.#choice.back === true);
    const place = this.#prefix === '' ? '' : ` in ${this.#namespace}`;
    if (current > 0) this.#line(`${current} ${current === 1 ? 'pod has' : 'pods have'} ${what}${place}`);
    if (this.#returnable.length > 0)
      this.#line(`to go back: ${wayBack(this.#namespace, this.#choice, this.#returnable)}`);
    if (this.#hasFailed) return 'failed';
    return this.#unmoved === 0 && this.error === undefined ? 'done' : 'unmoved';
  }

  /** The last line of a run for all namespaces. */
  static total(reports: readonly Report[]): string {
    const sum = (of: (report: Report) => number): number => reports.reduce((total, each) => total + of(each), 0);
    const planned = sum((each) => each.#planned);
    const moved = sum((each) => each.#moved);
    const parts = [
      planned > 0 ? `${pluralize(planned, 'pod')} would move` : `${pluralize(moved, 'pod')} moved`,
      `${sum((each) => each.#current.length)} had ${describeCurrent(reports.some((each) => each.#choice.back))}`,
      `${sum((each) => each.#unmoved) - planned} left`,
    ];
    const errors = reports.flatMap((each) => (each.error === undefined ? [] : each.#namespace));
    if (errors.length > 0) parts.push(`errors in ${pluralize(errors.length, 'namespace')} (${listNames(errors)})`);
    return `total of ${pluralize(reports.length, 'namespace')}: ${parts.join(', ')}`;
  }

  #hint(hint: string | undefined): void {
    if (hint !== undefined) this.#line(`  hint: ${withAccess(hint, this.#choice)}`);
  }

  /** Most warnings are the same for all pods. */
  #warn(text: string): void {
    if (!this.#warnings.has(text)) for (const line of text.split('\n')) this.#line(line);
    this.#warnings.add(text);
  }

  #line(text: string): void {
    showProgress(this.#io, '');
    writeLine(this.#io.stdout, text);
    this.#progress();
  }

  #progress(): void {
    if (this.#steps.size === 0) return;
    const steps = [...this.#steps].map(([pod, step]) => `${pod}: ${step}`);
    showProgress(this.#io, `${this.#moved} of ${this.#routes.size} moved; ${steps.join(', ')}`);
  }
}

function resultText(result: PodResult, { from, to }: Route, seconds: number): string {
  switch (result.kind) {
    case 'done':
      return from === to
        ? `has the current proxy of ${to} after ${seconds} s`
        : `moved from ${from} to ${to} in ${seconds} s`;
    case 'stays':
      return `uses ${to} through a second proxy, which has to stay: ${result.because}`;
    case 'failed':
      return `still uses ${from}: ${result.because}`;
    case 'stopped':
      return `has not finished its move to ${to}${result.isFinal ? '' : '; run the command again'}: ${result.because}`;
    case 'gone':
      return 'has ended or was deleted';
    case 'taken-over':
      return 'another call has taken over its move';
    case 'skipped':
      return `not moved: ${result.because}`;
  }
}

/** Completes "the pods have" for pods that need no move. */
function describeCurrent(isBack: boolean): string {
  return isBack ? 'no move to undo' : 'the revision already';
}
