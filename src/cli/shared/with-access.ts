// Repeats --kubeconfig and --context in the commands that hints suggest. Without them, a pasted command would run in the current context,
// where namespaces have the same names.
import type { Problem } from '../../core/std/errors.ts';
import { shellFlag } from '../../core/std/shell-flag.ts';

export interface Access {
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
}

/** The beginnings of commands that reach a cluster, up to a place where flags may follow. */
const commands =
  /\b(?:kubectl(?= (?:-n|delete|get|label|rollout) )|istioctl(?= tag set| proxy-status)|fairway (?:adopt|admission give-back|doctor|hold release|move(?! manifests)|snapshot|status)\b)/g;

/** Adds each flag that the hint does not have yet. */
export function withAccess(hint: string, { kubeconfig, context }: Access): string {
  const flags = [shellFlag('kubeconfig', kubeconfig), shellFlag('context', context)];
  const missing = flags.filter((flag) => !hint.includes(flag)).join('');
  return hint.replace(commands, (command) => command + missing);
}

export function problemWithAccess(problem: Problem, access: Access): Problem {
  return problem.hint === undefined ? problem : { ...problem, hint: withAccess(problem.hint, access) };
}

export interface RuleFlags {
  readonly config?: string | undefined;
  readonly cluster?: string | undefined;
}

/** The flags that name the same rules in another command, each after a space. An address with a password or a signature becomes a placeholder. */
export function ruleFlags({ config = '.', cluster }: RuleFlags): string {
  const isSecret = /https?:\/\/[^/]*@|:\/\/[^/]*:[^/]*@|\?(?!ref=[^&]*$)/.test(config);
  const shown = isSecret ? 'YOUR_CONFIG_ADDRESS' : config;
  return shellFlag('config', shown === '.' ? '' : shown) + shellFlag('cluster', cluster);
}

/** Without its rules, a suggested `fairway move` would give pods the revision of their template, which may be the old one. */
export function withRules(hint: string, flags: RuleFlags): string {
  return hint.replace(/\bfairway move\b(?! manifests)/g, (command) => command + ruleFlags(flags));
}
