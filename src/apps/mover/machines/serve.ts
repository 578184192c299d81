// Repeats the passes of mxrc while this replica is the leader.
import { shortMessage, stuckGroups } from '../../../core/progress/moves/index.ts';
import type { Problem } from '../../../core/std/errors.ts';
import type { UpdateProblem } from '../../../core/vm/updates/index.ts';
import type { MoverMetrics } from '../metrics.ts';
import { type PassContext, runPass } from './pass.ts';

export interface ServeContext extends PassContext {
  /** The pause before each pass. A cloud must show the changes of the last pass within it, also those of another leader. */
  readonly intervalMs: number;
  readonly metrics: Pick<MoverMetrics, 'observeMachines' | 'countFailedPass'>;
}

/** Logs each problem once while it lasts. */
export async function leadMachines(context: ServeContext, leadership: AbortSignal): Promise<void> {
  const { log, metrics, sleep, intervalMs } = context;
  let problems: readonly UpdateProblem[] = [];
  const memory = { rejected: new Set<string>() };
  for (await sleep(intervalMs); !leadership.aborted; await sleep(intervalMs)) {
    try {
      const logged = new Set(problems.map(keyOf));
      problems = await runPass(context, leadership, memory);
      metrics.observeMachines(problems);
      context.onFound?.({ stuckGroups: stuckGroups(problems), machineError: undefined });
      for (const { severity, message, ...fields } of problems.filter((each) => !logged.has(keyOf(each))))
        log[severity === 'error' ? 'error' : 'warn'](fields, message);
    } catch (error) {
      metrics.countFailedPass();
      context.onFound?.({ machineError: shortMessage(error instanceof Error ? error.message : String(error)) });
      log.error({ err: error }, 'this pass has changed nothing');
    }
  }
}

const keyOf = ({ path, message }: Problem): string => `${path} ${message}`;
