// `fairway status`: flags and help.

import { Command, Option } from 'commander';
import { withClusters } from '../shared/clusters.ts';
import { examples } from '../shared/examples.ts';
import type { Io } from '../shared/io.ts';
import { clusterOption, configOption } from '../shared/rollout-flags.ts';
import type { StatusFlags } from './run.ts';

const usage = examples({
  'Show the current cluster, with the rollouts.yml of this folder': 'fairway status',
  'Show three clusters': 'fairway status --context eu-1,eu-2,us-1 --config fleet',
  'Fail if an upgrade is late, for example in a nightly job': 'fairway status --all-contexts --config fleet',
});

const labelCommandsHelp = 'print only the kubectl commands that change labels, for a shell';

export function build(io: Io): Command {
  return withClusters(new Command('status'))
    .description(
      'Show how far an upgrade is: how many running pods have the revision of rollouts.yml, when the rest has it, and which workloads do not move by themselves. The exit code is 0 if everything has moved or is on time, 1 if something is late, and 69 if nothing is late but a cluster did not answer.',
    )
    .addOption(configOption())
    .addOption(clusterOption())
    .option(
      '--edited <time>',
      'when rollouts.yml was edited last, in RFC 3339 (default: its last commit, or when the mover saw it)',
    )
    .option('--watch', 'show it again every ten seconds, until everything has moved')
    .addOption(
      new Option('-o, --output <format>', 'output format; wide adds buckets, owners and all remaining workloads')
        .choices(['table', 'wide', 'json', 'yaml'])
        .default('table'),
    )
    .addOption(new Option('--label-commands', labelCommandsHelp).conflicts(['watch', 'output']))
    .addHelpText('after', usage)
    .action(async (flags: StatusFlags) => {
      const { runStatus } = await import('./run.ts');
      await runStatus(flags, io);
    });
}
