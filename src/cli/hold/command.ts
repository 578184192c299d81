// `fairway hold`: flags and help.
import { Command, Option } from 'commander';
import { maxHoldDays } from '../../core/rollout/hold/index.ts';
import { withClusterAccess } from '../shared/cluster-flags.ts';
import { examples } from '../shared/examples.ts';
import type { Io } from '../shared/io.ts';
import { namespaceOption } from '../shared/namespace-flag.ts';
import { configOption } from '../shared/rollout-flags.ts';
import type { HoldFlags, ListFlags, SetFlags } from './run.ts';

const usage = examples({
  'Take a namespace back for a week': 'fairway hold -n shop --revision 1-25-2 --for 7d --because INC-4711',
  'Show the holds of all namespaces': 'fairway hold list -A',
  'Follow rollouts.yml again': 'fairway hold release -n shop',
});

export function build(io: Io): Command {
  return new Command('hold')
    .description(
      'Keep a namespace on a revision for some days. A hold wins over the labels of pods and over rollouts.yml, and expires by itself. You need only the role `edit` in the namespace.',
    )
    .addCommand(buildSet(io), { isDefault: true })
    .addCommand(buildList(io))
    .addCommand(buildRelease(io))
    .addHelpText('after', usage);
}

function buildSet(io: Io): Command {
  return subcommand('set')
    .description(
      'Create or renew a hold; this is the default command. The exit code is 1 if the hold is stored, but new pods may not follow it.',
    )
    .requiredOption('--revision <name>', 'revision for the pods of the namespace')
    .option('--for <time>', `how long the hold lasts, at most ${maxHoldDays}d`, '7d')
    .requiredOption('--because <text>', 'reason, for the operators of the mesh')
    .addOption(configOption())
    .action(async (flags: SetFlags) => {
      const { runSet } = await import('./run.ts');
      await runSet(flags, io);
    });
}

function buildList(io: Io): Command {
  return subcommand('list')
    .description('Show the holds that have not expired.')
    .addOption(new Option('-A, --all-namespaces', 'holds of all namespaces').conflicts('namespace'))
    .addOption(new Option('-o, --output <format>', 'output format').choices(['table', 'json', 'yaml']).default('table'))
    .action(async (flags: ListFlags) => {
      const { runList } = await import('./run.ts');
      await runList(flags, io);
    });
}

function buildRelease(io: Io): Command {
  return subcommand('release')
    .description('Delete the hold of a namespace.')
    .action(async (flags: HoldFlags) => {
      const { runRelease } = await import('./run.ts');
      await runRelease(flags, io);
    });
}

function subcommand(name: string): Command {
  const namespace = namespaceOption("namespace (default: that of the kubeconfig's context)");
  return withClusterAccess(new Command(name).addOption(namespace)).addHelpText('after', usage);
}
