// Finds traps that dash rejects. It is `sh` on Debian and Ubuntu, and accepts `TERM`, but not `SIGTERM`.
import type { Container, PodSpec } from '../../core/pod/lifecycle/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { commandsOf, scriptOf } from './stays-shell.ts';

export function signalPrefixFindings({ containers, initContainers = [] }: PodSpec): readonly Problem[] {
  return [...initContainers, ...containers].flatMap((container): readonly Problem[] => {
    const signal = prefixedSignal(container);
    if (signal === undefined) return [];
    const message = `${container.name} has a trap for SIG${signal}, but the sh of Debian and Ubuntu rejects this name and installs no handler`;
    return [
      { code: 'trap-signal-name', severity: 'warning', message, hint: `write ${signal}, which every shell accepts` },
    ];
  });
}

function prefixedSignal({ image = '', command = [], args = [] }: Container): string | undefined {
  const words = [...command, ...args];
  const mayBeDash = words.slice(0, 2).some((word) => /(?:^|\/)(?:da)?sh$/.test(word)) && !/busybox|alpine/.test(image);
  const traps = mayBeDash ? commandsOf(scriptOf(words)).filter((each) => each.startsWith('trap ')) : [];
  return /\sSIG([A-Z\d]+)\b/.exec(traps.join(' '))?.[1];
}
