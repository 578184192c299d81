// Reports the result of a move: in the log, in metrics, and as an Event of the workload.
import { type Move, type MoveResult, remedyOf } from '../../../core/progress/moves/index.ts';
import { workloadKey } from '../../../core/rollout/inventory/index.ts';
import { type EventSource, sendEvent } from '../../shared/send-event.ts';
import type { MoverMetrics } from '../metrics.ts';

export interface ReportContext extends EventSource {
  readonly metrics: MoverMetrics;
}

const events = {
  moved: { type: 'Normal', reason: 'ProxyMoved' },
  failed: { type: 'Warning', reason: 'ProxyMoveFailed' },
  refused: { type: 'Warning', reason: 'ProxyMoveRefused' },
} as const;

export async function reportMove(context: ReportContext, move: Move, result: MoveResult): Promise<void> {
  const { log, metrics, nowMs } = context;
  const { kind: ending, ...details } = result;
  log[ending === 'failed' ? 'error' : 'info']({ ...logFields(move), result: ending, ...details }, 'move has ended');
  if (result.kind === 'later' || (result.kind === 'moved' && move.reason === 'bridged')) return;
  metrics.countMove({ way: result.way, result: result.kind, durationMs: nowMs() - move.beganMs });
  const { namespace, kind, name, uid, pod } = move;
  const { to = move.to } = result;
  const message =
    result.kind === 'moved'
      ? `${pod.name} has moved to revision ${to} (${result.way})${remarkOf(result)}`
      : `${pod.name} cannot move to revision ${to}: ${result.because}. What to do: ${remedyOf(move, result)}`;
  const regarding = { namespace, kind, name, uid };
  await sendEvent(context, { component: 'mover', action: 'Move', ...events[result.kind], message, regarding });
}

function remarkOf({ staysBecause, uncheckedBecause, earlierFailure }: Extract<MoveResult, { kind: 'moved' }>): string {
  return [
    uncheckedBecause &&
      `. The proxy of its new pod was not checked, because a proxy did not answer: ${uncheckedBecause}`,
    staysBecause && `. A second proxy stays, because ${staysBecause}`,
    earlierFailure && `. A move in place had failed: ${earlierFailure}`,
  ].join('');
}

export function logFields(move: Move): object {
  const { pod, from, to, reason } = move;
  return { workload: workloadKey(move), pod: pod.name, from, to, reason };
}
