// `fairway mutate`: adds the revision label to manifests, and changes nothing else.

import { Command } from 'commander';
import { UsageError } from '../../core/std/errors.ts';
import { examples } from '../shared/examples.ts';
import type { Io } from '../shared/io.ts';
import { maxBytesOption } from '../shared/max-bytes.ts';
import { namespaceOption } from '../shared/namespace-flag.ts';
import { withRolloutFlags } from '../shared/rollout-flags.ts';
import type { MutateFlags } from './all.ts';

export function build(io: Io): Command {
  return withRolloutFlags(new Command('mutate'))
    .description(
      'Label manifests with the revision of their namespace: the pod templates get the label istio.io/rev. All other bytes stay the same.',
    )
    .argument('[paths...]', 'files, folders (without the files that .fairwayignore excludes), or - for standard input')
    .option('--revision <name>', 'use this revision for all workloads, instead of rollouts.yml')
    .addOption(namespaceOption('namespace of manifests without one'))
    .option('--namespaces <file>', 'Namespace objects, whose labels can take precedence over those of pods')
    .option('--write', 'write the files atomically')
    .option('--check', 'list the files that would change; exit 1 if there are any')
    .option('--diff', 'print a unified diff')
    .option('--post-renderer', 'read standard input and write standard output, for `helm --post-renderer`')
    .option('--krm', 'run as a KRM function: read a ResourceList, and write it with results')
    .option(
      '--stamp',
      'also write the time of the last commit into the annotation fairway.dev/stamped-at of the workload',
    )
    .option(
      '--stamp-path <path>',
      'with --stamp: use the last commit that changed this path (default: the manifest’s file)',
    )
    .option('--stamp-time <time>', 'with --stamp: use this time (RFC 3339)')
    .option('--mutator <file>', 'your own change: a patch in YAML, or an ES module (repeatable)', collect, [])
    .option('--overwrite-jobs', 'change the label of Jobs that have another revision')
    .option('--strict', 'exit with 1 and write nothing if there are warnings')
    .addOption(maxBytesOption())
    .addHelpText(
      'after',
      examples({
        'Label the manifests of a folder': 'fairway mutate --write manifests',
        'Show what would change': 'fairway mutate --diff manifests',
        'Label the output of another program': 'kustomize build deploy | fairway mutate - | kubectl apply -f -',
      }),
    )
    .action(async (paths: readonly string[], flags: MutateFlags) => {
      if (flags.stamp !== true && (flags.stampPath ?? flags.stampTime) !== undefined)
        throw new UsageError('--stamp-path and --stamp-time need --stamp', {
          hint: 'without --stamp, no time is written',
        });
      const { run } = await import('./run.ts');
      await run(paths, flags, io);
    });
}

function collect(value: string, values: readonly string[]): readonly string[] {
  return [...values, value];
}
