// The flags of `fairway pod` that choose the kubelet whose behaviour is used.
import { type Command, InvalidArgumentError, Option } from 'commander';
import {
  defaultKubeletVersion,
  type Gates,
  gateNames,
  type KubeletVersion,
  kubeletVersions,
  type PolicyOptions,
} from '../../../core/pod/lifecycle/index.ts';
import { closest } from '../../../core/std/closest.ts';
import { parseDurationMs } from '../../../core/std/duration.ts';

export interface KubeletFlags {
  readonly kubeletVersion?: KubeletVersion;
  readonly featureGates?: Partial<Gates>;
  readonly maxContainerRestartPeriod?: number;
}

/** Adds `--kubelet-version`, `--feature-gates`, `--max-container-restart-period`. */
export function withKubeletFlags(command: Command): Command {
  const options = [
    new Option('--kubelet-version <version>', `version (default: ${defaultKubeletVersion})`).choices(kubeletVersions),
    new Option('--feature-gates <list>', 'gates that differ from the defaults, as in A=true,B=false').argParser(
      parseGates,
    ),
    new Option(
      '--max-container-restart-period <duration>',
      'crashLoopBackOff.maxContainerRestartPeriod, 1s to 300s',
    ).argParser(parseDuration),
  ];
  for (const option of options) command.addOption(option.helpGroup('Kubelet:'));
  return command;
}

/** The flags as options of the pod engine. */
export function policyOptions(flags: KubeletFlags): PolicyOptions {
  return {
    version: flags.kubeletVersion,
    gates: flags.featureGates,
    maxContainerRestartPeriodMs: flags.maxContainerRestartPeriod,
  };
}

/** Parses a Go duration, for commander. */
export function parseDuration(text: string): number {
  const ms = parseDurationMs(text);
  if (ms === undefined || ms < 0) throw new InvalidArgumentError('Give a duration such as 90s or 10m.');
  return ms;
}

/** Parses `A=true,B=false`. A repeated flag adds to the earlier one. The error for an unknown gate suggests the most similar one. */
function parseGates(text: string, earlier: Partial<Gates> | undefined): Partial<Gates> {
  const entries = text
    .split(',')
    .filter((part) => part !== '')
    .map((part) => {
      const [name = '', value = ''] = part.split('=');
      if (!['true', 'false'].includes(value)) throw new InvalidArgumentError(`${part}: write NAME=true or NAME=false.`);
      return [gateName(name), value === 'true'] as const;
    });
  return { ...earlier, ...Object.fromEntries(entries) };
}

function gateName(name: string): string {
  if (gateNames.includes(name)) return name;
  const meant = closest(name, gateNames);
  throw new InvalidArgumentError(
    `${name} is not a gate that affects pods${meant === undefined ? '' : `; did you mean ${meant}?`}.`,
  );
}
