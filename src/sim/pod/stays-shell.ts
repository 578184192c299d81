// Recognizes start scripts whose shell stays PID 1. It reads only their outline, so it also works for scripts that cannot be simulated.
import type { Container } from '../../core/pod/lifecycle/index.ts';

/**
 * Whether the shell certainly stays PID 1 without a handler, so that the stop signal has no effect. Shells can replace themselves with
 * their last command, but not with a pipe, a loop or `wait`.
 */
export function staysShell({ command = [], args = [] }: Container): boolean {
  const commands = commandsOf(scriptOf([...command, ...args]));
  if (commands.some((each) => /(?:^|\s)trap\s/.test(each) || isExec(each))) return false;
  const last = commands.findLast((each) => !closingCommand.test(each)) ?? '';
  return /\||^(?:done|wait)(?:\s|$)/.test(last);
}

/** Commands and keywords that often follow the application at the end of a script. */
const closingCommand = /^(?:exit|echo|rm|true|:|fi|esac|\})(?:\s[^|]*)?$/;

function scriptOf(words: readonly string[]): string {
  const [shell = '', ...args] = words.slice(/(?:^|\/)(?:env|busybox)$/.test(words[0] ?? '') ? 1 : 0);
  const flag = /(?:^|\/)(?:ba|a|da|k|z)?sh$/.test(shell) ? args.findIndex((arg) => /^-[a-z]*c[a-z]*$/.test(arg)) : -1;
  return flag === -1 ? '' : (args.slice(flag + 1).find((arg) => !arg.startsWith('-')) ?? '');
}

/** Splits a script into commands, and hides quoted text, comments and substitutions. A pipe is one command, and one in the background ends with `&`. */
function commandsOf(script: string): readonly string[] {
  const inner = /\$\([^()]*\)/g;
  return script
    .replaceAll(/\\.|'[^']*'|"(?:[^"\\]|\\.)*"|`[^`]*`|(?<!\S)#[^\n]*/gs, (text) => (/^#|^\\\n/.test(text) ? '' : 'x'))
    .replaceAll(inner, 'x')
    .replaceAll(inner, 'x')
    .replaceAll(/(?<!\|)\|[ \t]*\n/g, '| ')
    .split(/[;\n]|&&|\|\||(?<=[^>|]&)\s/)
    .map((each) => each.trim())
    .filter((each) => each !== '');
}

/** `exec` does not replace the shell in a pipe, in the background, or with only redirections. */
function isExec(command: string): boolean {
  const [, rest] = /(?:^|[\s)])exec\s+([^\s\d<>&].*)/.exec(command) ?? [];
  return rest !== undefined && !/\||&$/.test(rest);
}
