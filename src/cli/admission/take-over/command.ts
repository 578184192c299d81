// `fairway admission take-over` and `give-back`: flags and help.
import { Command } from 'commander';
import { type ClusterAccess, withClusterAccess } from '../../shared/cluster-flags.ts';
import { examples } from '../../shared/examples.ts';
import type { Io } from '../../shared/io.ts';

export function buildTakeOver(io: Io): Command {
  return buildSwitch('take-over', io)
    .summary("Switch off istiod's injector of a revision")
    .description(
      "Switch off istiod's injector of a revision, so that only Fairway injects its pods. The command fails if Fairway does not serve all of these pods, or would give them other sidecars.",
    )
    .option('--force', 'also on OpenShift, or if pods may get other sidecars than from istiod')
    .addHelpText('after', examples({ 'Let Fairway inject the pods of 1-25-2': 'fairway admission take-over 1-25-2' }));
}

export function buildGiveBack(io: Io): Command {
  return buildSwitch('give-back', io)
    .summary("Switch istiod's injector of a revision on again")
    .description(
      "Switch istiod's injector of a revision on again after `take-over`. Fairway's injector stays in use until you delete its webhook configuration.",
    )
    .addHelpText('after', examples({ 'Let istiod inject the pods of 1-25-2': 'fairway admission give-back 1-25-2' }));
}

function buildSwitch(name: 'take-over' | 'give-back', io: Io): Command {
  return withClusterAccess(new Command(name))
    .argument('<revision>', 'revision, as in the label istio.io/rev')
    .action(async (revision: string, flags: ClusterAccess) => {
      const { switchInjector } = await import('./run.ts');
      await switchInjector(name, revision, flags, io);
    });
}
