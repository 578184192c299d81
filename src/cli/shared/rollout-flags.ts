// The flags that choose rollouts.yml and its companions, the same in every command. They are apart from rollout-files.ts, so that a command that
// reads no such file does not load the parsers.
import { type Command, Option } from 'commander';

export interface RolloutFlags {
  /** A folder or an address (config-place.ts). */
  readonly config?: string;
  readonly rollouts?: string;
  readonly fleet?: string;
  /** `--no-lock` makes it false. */
  readonly lock?: string | boolean;
  readonly cluster?: string;
  /** The command writes the lock, so the file of `--lock` may be missing. */
  readonly writeLock?: boolean;
}

const configText = 'folder with rollouts.yml and fairway.yml, or the address of a bundle or a Git repository';

/** Adds `--config`, `--rollouts` and the flags of `withCompanionFlags`. */
export function withRolloutFlags(command: Command): Command {
  return withCompanionFlags(
    command
      .addOption(file('--config <place>', configText).conflicts('rollouts'))
      .addOption(file('--rollouts <file>', 'rollouts.yml (default: rollouts.yml)')),
  );
}

/** `--config` for commands without the other flags. */
export function configOption(): Option {
  return new Option('--config <place>', configText).default('.');
}

export function configMapOption(): Option {
  return new Option('--config-map <name>', 'ConfigMap in --namespace with these files, instead of --config');
}

export function clusterOption(): Option {
  return new Option('--cluster <name>', 'use the rules that fairway.yml has for this cluster');
}

/** Adds `--fleet`, `--lock`, `--no-lock` and `--cluster`. */
export function withCompanionFlags(command: Command): Command {
  return command
    .addOption(file('--fleet <file>', 'fairway.yml (default: the one beside rollouts.yml, if it exists)'))
    .addOption(file('--lock <file>', 'rollouts.lock (default: the one beside rollouts.yml, if it exists)'))
    .addOption(file('--no-lock', 'ignore rollouts.lock'))
    .addOption(clusterOption().helpGroup('Files:'));
}

function file(flags: string, description: string): Option {
  return new Option(flags, description).helpGroup('Files:');
}
