// Runs probes against simulated containers.
import type { ProbeAnswer, RuntimeEffect, RuntimeInput } from '../../core/pod/lifecycle/index.ts';
import type { Answer, ProbeBehaviour, Program } from './behaviour.ts';
import type { Node, Run } from './node.ts';
import { createProcess } from './process/process.ts';

/** Runs a probe once. An answer that takes longer than the probe's time-out is a failure at the time-out. */
export function runProbe(
  node: Node,
  effect: RuntimeEffect & { kind: 'probe' },
  deliver: (input: RuntimeInput) => void,
): void {
  const { call, probe, spec, timeoutMs } = effect;
  const run = node.runs.get(effect.instance);
  const overheadMs = Math.min(node.delay(spec.exec === undefined ? 'request' : 'exec'), timeoutMs);
  const report = (answer: Answer['answer']) => {
    node.observe({ kind: 'probe', container: run?.container.name ?? '', probe, answer });
    deliver({
      kind: 'probed',
      call,
      result: resultOf(answer),
      message: answer === 'timeout' ? 'timed out' : undefined,
    });
  };
  node.in(overheadMs, () => {
    const { answer, takesMs } =
      run?.state === 'running'
        ? answerOf(node, run, node.behaviour.probe(run.container, run.number, probe, spec))
        : failure;
    const leftMs = timeoutMs - overheadMs;
    if (answer === 'timeout' || takesMs > leftMs) node.in(leftMs, () => report('timeout'));
    else if (takesMs === 0) report(answer);
    else node.in(takesMs, () => report(answer));
  });
}

const failure: Answer = { answer: 'failure', takesMs: 0 };

function answerOf(node: Node, run: Run, behaviour: ProbeBehaviour): Answer {
  switch (behaviour.kind) {
    case 'file':
      return { answer: run.files.exists(behaviour.path) ? 'success' : 'failure', takesMs: 0 };
    case 'timed': {
      const ageMs = node.clock.nowMs - run.startedAtMs;
      return behaviour.answers.findLast(({ fromMs }) => fromMs <= ageMs) ?? failure;
    }
    default:
      return programAnswer(node, run, behaviour.program);
  }
}

/** A program that runs more statements than this is treated as endless. There may be thousands of probes. */
const maxStatements = 1000;

/** Runs the program to its end at once, and returns its exit code as an answer and its duration in virtual time. */
function programAnswer(node: Node, run: Run, program: Program): Answer {
  const startMs = node.clock.nowMs;
  const process = createProcess(program, run.files, { maxStatements });
  let nowMs = startMs;
  let progress = process.wake(nowMs);
  while (progress.kind === 'waiting') {
    if (progress.untilMs === Number.POSITIVE_INFINITY) return { answer: 'timeout', takesMs: 0 };
    nowMs = progress.untilMs;
    progress = process.wake(nowMs);
  }
  return { answer: progress.exit.code === 0 ? 'success' : 'failure', takesMs: nowMs - startMs };
}

function resultOf(answer: Answer['answer']): ProbeAnswer {
  return answer === 'error' ? 'unknown' : answer === 'timeout' ? 'failure' : answer;
}
