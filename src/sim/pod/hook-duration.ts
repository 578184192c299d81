// How long a pod's hooks take, computed without running the pod.
import type { Container } from '../../core/pod/lifecycle/index.ts';
import { behaviourOf, type HookName, type Program } from './behaviour.ts';
import { type FileView, podFiles } from './process/files.ts';
import { createProcess } from './process/process.ts';
import type { Scenario } from './scenario/format.ts';

/** The shortest and the longest time in milliseconds; Infinity: without an end. */
type Range = readonly [shortest: number, longest: number];

/**
 * Returns a function that gives the duration of a hook. It is not exact if the hook reads files that others write, or
 * if neither the scenario nor the manifest defines all that the hook does.
 */
export function hookDurationOf(scenario: Scenario, spec?: object): (container: Container, hook: HookName) => Range {
  const behaviour = behaviourOf(scenario);
  return (container, hook) => {
    const handler = container.lifecycle?.[hook];
    if (handler === undefined) return [0, 0];
    const program = behaviour.hook(container, 0, hook, handler);
    const files = podFiles(spec).view(container, 'hook');
    const alone = runAlone(program, files);
    const withFiles = runAlone(program, { ...everyFile, isWritable: (path) => files.isWritable(path) });
    const isExact = alone[0] === withFiles[0];
    return [Math.min(alone[0], withFiles[0]), isExact ? Math.max(alone[1], withFiles[1]) : Number.POSITIVE_INFINITY];
  };
}

/** Each file exists, whatever the hook does. */
const everyFile: Omit<FileView, 'isWritable'> = {
  version: 0,
  count: () => 0,
  exists: () => true,
  read: () => '1',
  write: () => undefined,
  remove: () => undefined,
};

/** Runs a program until it ends or waits without an end, and returns how long it takes. */
export function runAlone(program: Program, files: FileView): Range {
  const process = createProcess(program, files);
  let nowMs = 0;
  for (let progress = process.wake(0); progress.kind === 'waiting'; progress = process.wake(nowMs)) {
    if (progress.untilMs === Number.POSITIVE_INFINITY)
      return [progress.orUntil === undefined ? Number.POSITIVE_INFINITY : nowMs, Number.POSITIVE_INFINITY];
    nowMs = progress.untilMs;
  }
  return [nowMs, process.isUncertain() ? Number.POSITIVE_INFINITY : nowMs];
}
