// Recognizes start scripts whose shell stays PID 1. It reads only their outline, so it also works for scripts that cannot be simulated.
import type { Container } from '../../core/pod/lifecycle/index.ts';

/**
 * Whether the shell certainly stays PID 1 without a handler that runs, so that the stop signal has no effect. Shells can replace themselves with
 * their last command, but not with a pipe, a loop or `wait`. Without `command`, PID 1 is the entry point of the image.
 */
export function staysShell({ command, args = [], lifecycle }: Container): boolean {
  if (command === undefined || mayStopApplication(lifecycle?.preStop)) return false;
  const commands = commandsOf(scriptOf([...command, ...args]));
  if (delaysTrap(commands)) return true;
  if (commands.some((each) => mayTrap.test(each) || followsProcess.test(each) || isExec(each))) return false;
  const last = commands.findLast((each) => !closingCommand.test(each)) ?? '';
  const isFollowed = last !== '' && /^(?:echo|exit)(?:\s|$)/.test(commands.at(-1) ?? '');
  return isFollowed || /\||^(?:done|wait)(?:\s|$)/.test(last);
}

/** A shell with a trap does not replace itself, and runs the trap only after its foreground command. `wait` and loops end in time. */
function delaysTrap(commands: readonly string[]): boolean {
  const hasTrap = commands.some((each) => /^trap\s+[^\s-].*\s(?:(?:SIG)?TERM|15)(?:\s|$)/i.test(each));
  const mayReturn = /(?:^|\s)(?:wait|read|done|sleep|source|\.)(?:\s|$)/;
  const last = commands.findLast((each) => !closingCommand.test(each)) ?? '';
  return hasTrap && !/^trap\s|&$/.test(last) && !commands.some((each) => mayReturn.test(each) || isExec(each));
}

/** A file that the shell reads can set a trap too. */
const mayTrap = /(?:^|\s)trap\s|^(?:source|\.)\s/;
/** A loop that ends with the process of another container. */
const followsProcess = /^while\s+(?:pgrep|pidof|kill|nc|curl|wget)\s/;

function mayStopApplication(hook: NonNullable<Container['lifecycle']>['preStop']): boolean {
  if (hook === undefined || hook.sleep !== undefined) return false;
  const words = hook.exec?.command ?? [];
  return !/^(?:\S*\/)?sleep [\d.]+s?$/.test((scriptOf(words) || words.join(' ')).trim());
}

/** Commands and keywords that often follow the application at the end of a script. */
const closingCommand = /^(?:exit|echo|rm|true|:|fi|esac|\})(?:\s[^|]*)?$/;

export function scriptOf(words: readonly string[]): string {
  const [shell = '', ...args] = words.slice(/(?:^|\/)(?:env|busybox)$/.test(words[0] ?? '') ? 1 : 0);
  const flag = /(?:^|\/)(?:ba|a|da|k|z)?sh$/.test(shell) ? args.findIndex((arg) => /^-[a-z]*c[a-z]*$/.test(arg)) : -1;
  return flag === -1 ? '' : (args.slice(flag + 1).find((arg) => !arg.startsWith('-')) ?? '');
}

/** Splits a script into commands, and hides quoted text, comments and substitutions. A pipe is one command, and one in the background ends with `&`. */
export function commandsOf(script: string): readonly string[] {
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
