// Finds hooks that write read-only files. Such a hook may still succeed, but a probe or a process that waits for the file never sees it.
import type { Pod } from '../../core/pod/lifecycle/index.ts';
import type { Finding } from '../../core/std/errors.ts';
import { behaviourOf, type Program } from './behaviour.ts';
import { runAlone } from './hook-duration.ts';
import { type FileView, podFiles } from './process/files.ts';
import type { Scenario } from './scenario/format.ts';

/** One warning for each such hook. */
export function readOnlyFindings({ spec }: Pick<Pod, 'spec'>, scenario: Scenario): readonly Finding[] {
  const behaviour = behaviourOf(scenario);
  return [...(spec.initContainers ?? []), ...spec.containers].flatMap((container) =>
    (['postStart', 'preStop'] as const).flatMap((hook) => {
      const handler = container.lifecycle?.[hook];
      if (handler === undefined) return [];
      const path = firstRefused(behaviour.hook(container, 0, hook, handler), podFiles(spec).view(container, 'hook'));
      return path === undefined ? [] : [finding(`the ${hook} hook of ${container.name}`, path)];
    }),
  );
}

function firstRefused(program: Program, files: FileView): string | undefined {
  let refused: string | undefined;
  const isWritable = (path: string): boolean => {
    if (!files.isWritable(path)) refused ??= path;
    return files.isWritable(path);
  };
  runAlone(program, Object.create(files, { isWritable: { value: isWritable } }) as FileView);
  return refused;
}

function finding(hook: string, path: string): Finding {
  return {
    code: 'file-read-only',
    severity: 'warning',
    message: `${hook} cannot write ${path}, because its file system is read-only`,
    hint: 'mount an emptyDir at its folder',
  };
}
