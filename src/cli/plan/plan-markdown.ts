// A plan as Markdown for a comment on a pull request: the result first, long lists folded, and short enough for a comment.
import type { Plan } from '../../core/rollout/plan/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { markdownCode as code, markdownText as escape } from '../../core/std/escape-markdown.ts';
import { inTurns } from '../../core/std/in-turns.ts';
import { pluralize } from '../../core/std/pluralize.ts';
import { headline } from './headline.ts';
import {
  boundSentences,
  bucketLine,
  hasDate,
  lateLine,
  lateTitle,
  moveReason,
  revisionPairs,
  scaleCell,
  shareCells,
  shareHead,
  sidecarSentences,
  stuckCells,
  stuckHead,
} from './sentences.ts';

/** The first line, by which the Action finds its own comment again. It replaces the first three lines if it plans several clusters. */
export const marker = '<!-- fairway plan -->';
/** GitHub accepts at most 65,536 characters in a comment. */
const maximumRows = 200;
const openRows = 10;

export function planMarkdown(plan: Plan): string {
  const { owners } = plan.totals.moving;
  const buckets = plan.buckets.map((change) => `- ${escape(bucketLine(change))}`).join('\n');
  const parts = [
    marker,
    `### Fairway plan\n\n**${escape(headline(plan).replace('\n', ' '))}**`,
    pairTable(plan),
    problemList(plan.problems),
    folded(`Namespaces that move (${plan.moves.length})`, moveTable(plan), plan.moves.length),
    folded(`Owners (${owners.length})`, owners.slice(0, maximumRows).map(code).join(', '), owners.length),
    folded(lateTitle, plan.late.map((pair) => `- ${escape(lateLine(pair))}`).join('\n'), plan.late.length),
    folded(`Workloads that do not move by themselves (${plan.stuck.length})`, stuckTable(plan), plan.stuck.length),
    folded('Buckets', buckets, plan.buckets.length),
    folded('Shares', shareTable(plan), plan.shares.length),
    sidecarParagraph(plan),
    hasDate(plan) ? `Done by ${boundSentences(plan).map(escape).join('. ')}.` : '',
  ];
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

function pairTable(plan: Plan): string {
  const body = revisionPairs(plan).map(({ from, to, namespaces, pods, machines }) => [
    code(from),
    code(to),
    String(namespaces),
    scaleCell(plan, pods, machines),
  ]);
  return rows(['from', 'to', 'namespaces', 'pods'], body);
}

function moveTable(plan: Plan): string {
  const body = plan.moves.map((move) => [
    code(move.namespace),
    code(move.from ?? '-'),
    code(move.to ?? '-'),
    scaleCell(plan, move.pods, move.machines),
    escape(moveReason(move)),
  ]);
  return rows(['namespace', 'from', 'to', 'pods', 'why'], body);
}

function stuckTable({ stuck }: Plan): string {
  const body = stuck.map(stuckCells).map(([workload = '', ...rest]) => [code(workload), ...rest]);
  return rows(lowerCase(stuckHead), body);
}

function shareTable({ shares }: Plan): string {
  const body = shares.map((share) => shareCells(share).map(escape));
  return rows(lowerCase(shareHead), body);
}

function lowerCase(head: readonly string[]): readonly string[] {
  return head.map((title) => title.toLowerCase());
}

/** The findings, folded if there are many. */
export function problemList(all: readonly Problem[]): string {
  const lines = (all.length > openRows ? sortFindings(all) : all).slice(0, maximumRows).map(problemLine);
  const more = all.length > maximumRows ? [`- … and ${all.length - maximumRows} more, which are in the log`] : [];
  return folded(pluralize(all.length, 'finding'), [...lines, ...more].join('\n'), all.length);
}

/** Errors come first. The codes take turns, so that a list that is cut still has findings of each. */
function sortFindings(all: readonly Problem[]): readonly Problem[] {
  const rankOf = ({ severity }: Problem): number => (severity === 'error' ? 0 : 1);
  return inTurns(all, (each) => each.code).toSorted((a, b) => rankOf(a) - rankOf(b));
}

function problemLine({ severity, file, line, path, message, hint }: Problem): string {
  const place = file !== undefined && line !== undefined ? `${file}:${line}` : file;
  const subject = [place, path].flatMap((part) => (part === undefined ? [] : `${code(part)}: `)).join('');
  return `- ${severity === 'error' ? '❌' : '⚠️'} ${subject}${escape(message)}${hint === undefined ? '' : ` — ${escape(hint)}`}`;
}

function folded(title: string, body: string, size: number): string {
  if (size === 0) return '';
  return size <= openRows
    ? `#### ${title}\n\n${body}`
    : `<details><summary>${title}</summary>\n\n${body}\n\n</details>`;
}

function rows(head: readonly string[], body: readonly (readonly string[])[]): string {
  if (body.length === 0) return '';
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  const more = body.length > maximumRows ? `\n\n… and ${body.length - maximumRows} more` : '';
  return [line(head), line(head.map(() => '---')), ...body.slice(0, maximumRows).map(line)].join('\n') + more;
}

export function sidecarParagraph(...plans: readonly Plan[]): string {
  return sidecarSentences(...plans)
    .map((sentence) => `${escape(sentence)}.`)
    .join(' ');
}
