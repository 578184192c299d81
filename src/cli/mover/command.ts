// `fairway mover`: flags and help.
import { Command, InvalidArgumentError, Option } from 'commander';
import { parseDurationMs } from '../../core/std/duration.ts';
import { withClusterAccess } from '../shared/cluster-flags.ts';
import { examples } from '../shared/examples.ts';
import type { Io } from '../shared/io.ts';
import { namespaceOption } from '../shared/namespace-flag.ts';
import { clusterOption, configOption } from '../shared/rollout-flags.ts';
import { build as buildManifests } from './manifests/command.ts';
import type { MoverFlags } from './run.ts';

const summary = 'Move virtual machines to the revision of their namespace.';
const usage = examples({
  'Show the updates of the next days': 'fairway mover serve --machines ec2:eu-west-1 --dry-run',
  'Update the machines of two clouds': 'fairway mover serve --machines ec2:eu-west-1 gce:shop --config fleet',
});

export function build(io: Io): Command {
  return new Command('mover')
    .description(summary)
    .addCommand(buildServe(io))
    .addCommand(buildManifests(io))
    .addHelpText('after', usage);
}

function buildServe(io: Io): Command {
  return withClusterAccess(new Command('serve'))
    .description(`${summary} The mover changes their tags, a few at a time, until it gets SIGTERM.`)
    .requiredOption('--machines <place...>', 'ec2:REGION, gce:PROJECT or folder:PATH')
    .option('--dry-run', 'show the updates of the next days, and change nothing')
    .addOption(configOption())
    .addOption(clusterOption())
    .addOption(namespaceOption('namespace of the Lease that elects one replica').default('fairway-system'))
    .addOption(
      new Option('--interval <time>', 'pause before each pass over all machines')
        .argParser(interval)
        .default(60_000, '1m'),
    )
    .addHelpText('after', usage)
    .action(async (flags: MoverFlags) => {
      const { runMover } = await import('./run.ts');
      await runMover(flags, io);
    });
}

function interval(text: string): number {
  const ms = parseDurationMs(text) ?? 0;
  if (ms < 100 || ms > 3_600_000) throw new InvalidArgumentError('It must be a duration from 100ms to 1h.');
  return ms;
}
