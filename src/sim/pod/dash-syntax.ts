// Finds commands that dash rejects, and whose failure shows only at the end of a pod. dash is `sh` on Debian and Ubuntu.
import type { Container, PodSpec } from '../../core/pod/lifecycle/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { commandsOf, scriptOf } from './stays-shell.ts';

type Rule = readonly [command: RegExp, what: string, hint: string];

const everywhere: readonly Rule[] = [
  [/^trap .* SIG[A-Z]/, 'a trap for a signal with the prefix SIG', 'remove the prefix, as in `trap … TERM`'],
  [/^(?:\w+ )?(?:! )?(?:\[|test) .* == /, '`==` in a test', 'write `=`'],
];

/** Only checked in hooks. In a container's command, such a failure usually shows at the first start. */
const inHooks: readonly Rule[] = [
  [/^set .*pipefail/, 'the option pipefail', 'remove it, or use bash'],
  [/^(?:\w+ )?\[\[ /, '`[[`', 'write `[`, or use bash'],
];

export function dashFindings({ containers, initContainers = [] }: PodSpec): readonly Problem[] {
  return [...initContainers, ...containers].flatMap(containerFindings);
}

function containerFindings({ name, image = '', command = [], args = [], lifecycle }: Container): readonly Problem[] {
  if (/busybox|alpine|curlimages|\bubi\d/.test(image)) return [];
  return [
    ...scriptFindings(`the command of ${name}`, [...command, ...args], everywhere),
    ...scriptFindings(`the preStop hook of ${name}`, lifecycle?.preStop?.exec?.command ?? [], [
      ...everywhere,
      ...inHooks,
    ]),
  ];
}

function scriptFindings(subject: string, words: readonly string[], rules: readonly Rule[]): readonly Problem[] {
  const mayBeDash = words.slice(0, 2).some((word) => /(?:^|\/)(?:da)?sh$/.test(word));
  const commands = mayBeDash ? commandsOf(scriptOf(words)) : [];
  return rules
    .filter(([pattern]) => commands.some((each) => pattern.test(each)))
    .map(([, what, hint]) => {
      const message = `${subject} has ${what}, which fails if sh is dash, as in Debian 12`;
      return { code: 'shell-syntax', severity: 'warning', message, hint };
    });
}
