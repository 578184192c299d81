// `fairway mover`: flags and help.
import { Command, InvalidArgumentError, Option } from 'commander';
import { parseDurationMs } from '../../core/std/duration.ts';
import { withClusterAccess } from '../shared/cluster-flags.ts';
import { examples } from '../shared/examples.ts';
import type { Io } from '../shared/io.ts';
import { namespaceOption } from '../shared/namespace-flag.ts';
import { clusterOption, configMapOption, configOption } from '../shared/rollout-flags.ts';
import { build as buildManifests } from './manifests/command.ts';
import type { MoverFlags } from './run.ts';

const summary = 'Move pods and virtual machines to the revision of their namespace.';
const usage = examples({
  'Show the moves of the next days': 'fairway mover serve --dry-run',
  'Move pods, and the machines of two clouds': 'fairway mover serve --machines ec2:eu-west-1 gce:shop --cluster eu',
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
    .description(`${summary} The section mover of fairway.yml sets the pace.`)
    .option('--machines <place...>', 'ec2:REGION, gce:PROJECT or folder:PATH; needs --cluster')
    .option('--dry-run', 'show the moves of the next days, and change nothing')
    .addOption(new Option('--watch', 'repeat the dry run after each interval').implies({ dryRun: true }))
    .option('--metrics-port <port>', 'port of /metrics and /healthz', port, 9090)
    .addOption(configOption())
    .addOption(configMapOption())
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

function port(text: string): number {
  if (!/^\d{1,5}$/.test(text) || Number(text) > 65_535)
    throw new InvalidArgumentError('It must be a port from 0 to 65535.');
  return Number(text);
}
