// The flags of `fairway move`.
import { type Command, InvalidArgumentError, Option } from 'commander';
import { parseDurationMs } from '../../core/std/duration.ts';
import { type ClusterAccess, withClusterAccess } from '../shared/cluster-flags.ts';
import { namespaceOption } from '../shared/namespace-flag.ts';
import { clusterOption, configOption } from '../shared/rollout-flags.ts';

export interface MoveFlags extends ClusterAccess {
  readonly namespace?: string;
  readonly allNamespaces?: true;
  readonly selector?: string;
  readonly to?: string;
  readonly back?: true;
  readonly atMost?: number;
  readonly parallel: number;
  /** Milliseconds. */
  readonly waitForConnections: number;
  readonly allowConfigLoss?: true;
  readonly dryRun?: true;
  readonly config: string;
  readonly cluster?: string;
}

export function withMoveFlags(command: Command): Command {
  return withClusterAccess(withPace(withChoice(command)))
    .addOption(configOption())
    .addOption(clusterOption());
}

function withChoice(command: Command): Command {
  const to = new Option(
    '--to <revision>',
    'revision (default: that of the hold or of rollouts.yml; without them, what a new pod would get)',
  );
  return command
    .argument('[workload...]', 'pods or workloads, as deployment/NAME or pod/NAME (default: all pods of the namespace)')
    .addOption(namespaceOption("namespace (default: that of the kubeconfig's context)"))
    .addOption(
      new Option(
        '-A, --all-namespaces',
        'one namespace after the other; ends if a move that has begun fails',
      ).conflicts('namespace'),
    )
    .option('-l, --selector <labels>', 'only pods with these labels, as for kubectl')
    .addOption(to.conflicts('back'))
    .option('--back', 'go back to the revision that the pods were created with')
    .option(
      '--allow-config-loss',
      'also upgrade pods to which a policy, route or filter of Istio no longer applies then; with --back or a hold, let gateways lose hosts',
    );
}

function withPace(command: Command): Command {
  const wait = new Option(
    '--wait-for-connections <time>',
    'how long connections that do not end, such as WebSockets, keep the old proxy',
  );
  return command
    .option('--dry-run', 'show what would move, and change nothing')
    .option('--at-most <pods>', 'move no more pods than this, and leave the others for the next call', positive)
    .option('--parallel <pods>', 'pods that move at the same time', positive, 10)
    .addOption(wait.argParser(duration).default(600_000, '10m'));
}

function positive(text: string): number {
  if (!/^[1-9]\d{0,5}$/.test(text)) throw new InvalidArgumentError('It must be a whole number from 1 on.');
  return Number(text);
}

function duration(text: string): number {
  const ms = parseDurationMs(text);
  if (ms === undefined || ms < 0) throw new InvalidArgumentError('It must be a duration such as 30s or 10m.');
  return ms;
}
