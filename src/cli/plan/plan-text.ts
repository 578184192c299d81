// A plan as text for a terminal.
import type { Plan } from '../../core/rollout/plan/index.ts';
import { pluralize } from '../../core/std/pluralize.ts';
import { section, table } from '../shared/print.ts';
import { headline } from './headline.ts';
import {
  boundSentences,
  bucketLine,
  hasDate,
  lateLine,
  lateTitle,
  moveReason,
  podsText,
  revisionPairs,
  scaleCell,
  shareCells,
  shareHead,
  sidecarSentences,
  stuckCells,
  stuckHead,
} from './sentences.ts';

const maxRows = 50;

/** `columns` is the width of the terminal. */
export function planText(plan: Plan, columns?: number): string {
  const moves = plan.moves.map((move) => [
    move.namespace,
    move.from ?? '-',
    move.to ?? '-',
    scaleCell(plan, move.workloads),
    scaleCell(plan, move.pods, move.machines),
    moveReason(move),
  ]);
  const sections = [
    section('By revision', revisionPairs(plan).map(pairLine(plan)), columns),
    rows('Namespaces that move', [['NAMESPACE', 'FROM', 'TO', 'WORKLOADS', 'PODS', 'WHY'], ...moves], columns),
    section('Buckets', plan.buckets.map(bucketLine), columns),
    rows('Shares', [shareHead, ...plan.shares.map(shareCells)], columns, Number.POSITIVE_INFINITY),
    section(lateTitle, plan.late.map(lateLine), columns),
    rows('Do not move by themselves', [stuckHead, ...plan.stuck.map(stuckCells)], columns),
    sidecarSection([plan], columns),
    hasDate(plan) ? section('Done by', boundSentences(plan), columns) : '',
  ];
  return [`${headline(plan)}\n`, ...sections.filter((text) => text !== '')].join('\n');
}

export function sidecarSection(plans: readonly Plan[], columns: number | undefined): string {
  return section('Other sidecars', sidecarSentences(...plans), columns);
}

function pairLine({ totals }: Plan): (pair: ReturnType<typeof revisionPairs>[number]) => string {
  return ({ from, to, namespaces, pods, machines }) => {
    const scale = totals.workloads === 0 ? '' : `, ${podsText(pods, machines)}`;
    return `${from} → ${to}: ${pluralize(namespaces, 'namespace')}${scale}`;
  };
}

/** Formats a table with a title and at most `limit` rows; returns an empty string if there are no rows. */
function rows(title: string, [head = [], ...body]: readonly string[][], columns = Infinity, limit = maxRows): string {
  if (body.length === 0) return '';
  const shown = table([head, ...body.slice(0, limit)], columns - 2).replace(/^(?=.)/gm, '  ');
  const rest = body.length - limit;
  return `${title}\n${shown}${rest > 0 ? `  … and ${rest} more (-o json has all)\n` : ''}`;
}
