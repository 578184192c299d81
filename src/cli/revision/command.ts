// `fairway revision`: flags and help.

import { Command, Option } from 'commander';
import { withClusters } from '../shared/clusters.ts';
import { examples } from '../shared/examples.ts';
import type { Io } from '../shared/io.ts';
import { clusterOption, configOption } from '../shared/rollout-flags.ts';
import { type StatesFlags } from '../status/read-clusters.ts';
import type { CheckFlags } from './run.ts';

const usage = examples({
  'Show whether 1-25-2 can be removed from the current cluster': 'fairway revision check 1-25-2',
  'The same for all clusters': 'fairway revision check 1-25-2 --all-contexts --config fleet',
  'Mark it as retired, and print how to remove it': 'fairway revision retire 1-25-2 --all-contexts',
});

export function build(io: Io): Command {
  return new Command('revision')
    .description('Show whether a revision can be removed, and retire it.')
    .addCommand(buildCheck(io))
    .addCommand(buildRetire(io))
    .addHelpText('after', usage);
}

function buildCheck(io: Io): Command {
  return withClusters(new Command('check'))
    .argument('<revision>')
    .description(
      'Show whether the control plane of a revision can be removed: whether pods, gateways, templates, revision tags, webhooks, holds or rollouts.yml still use it. The command changes nothing. The exit code is 1 if something uses it.',
    )
    .addOption(configOption())
    .addOption(clusterOption())
    .addOption(new Option('-o, --output <format>', 'output format').choices(['table', 'json', 'yaml']).default('table'))
    .addHelpText('after', usage)
    .action(async (revision: string, flags: CheckFlags) => {
      const { runCheck } = await import('./run.ts');
      await runCheck(revision, flags, io);
    });
}

function buildRetire(io: Io): Command {
  return withClusters(new Command('retire'))
    .argument('<revision>')
    .description(
      'Write into fairway.yml that a revision is retired, and print the commands that remove it. The command changes no cluster. If something uses the revision, it writes nothing and the exit code is 1.',
    )
    .addOption(configOption())
    .addOption(clusterOption())
    .addHelpText('after', usage)
    .action(async (revision: string, flags: StatesFlags) => {
      const { runRetire } = await import('./retire.ts');
      await runRetire(revision, flags, io);
    });
}
