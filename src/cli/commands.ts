// Every command of `fairway`, in the groups and the order of `fairway --help`. A command's module is loaded only when it is called.
import type { Command } from 'commander';
import type { Io } from './shared/io.ts';

export interface CommandEntry {
  readonly name: string;
  /** Also the first sentence of the command's own help. */
  readonly summary: string;
  readonly load: () => Promise<{ readonly build: BuildCommand }>;
}

/** `others` builds every other command, for `completion`. */
export type BuildCommand = (io: Io, others: () => Promise<readonly Command[]>) => Command;

export const commandGroups: readonly { readonly heading: string; readonly entries: readonly CommandEntry[] }[] = [
  {
    heading: 'Plan an upgrade:',
    entries: [
      {
        name: 'init',
        summary: 'Write rollouts.yml and fairway.yml that describe existing clusters',
        load: () => import('./init/command.ts'),
      },
      {
        name: 'validate',
        summary: 'Check rollouts.yml, fairway.yml and rollouts.lock',
        load: () => import('./validate/command.ts'),
      },
      {
        name: 'resolve',
        summary: 'Print the revision of each namespace',
        load: () => import('./resolve/command.ts'),
      },
      {
        name: 'explain',
        summary: 'Show why a namespace uses its revision',
        load: () => import('./explain/command.ts'),
      },
      {
        name: 'plan',
        summary: 'Show what an edit of rollouts.yml moves',
        load: () => import('./plan/command.ts'),
      },
      {
        name: 'status',
        summary: 'Show how far an upgrade is',
        load: () => import('./status/command.ts'),
      },
      {
        name: 'revision',
        summary: 'Show whether a revision can be removed, and retire it',
        load: () => import('./revision/command.ts'),
      },
      {
        name: 'snapshot',
        summary: 'Write the namespaces and workloads of clusters into one file',
        load: () => import('./snapshot/command.ts'),
      },
      {
        name: 'bundle',
        summary: 'Write the files of a fleet into one file for other repositories',
        load: () => import('./bundle/command.ts'),
      },
    ],
  },
  {
    heading: 'Change manifests:',
    entries: [
      {
        name: 'mutate',
        summary: 'Label manifests with the revision of their namespace',
        load: () => import('./mutate/command.ts'),
      },
      {
        name: 'inject',
        summary: 'Add the sidecar of a revision to manifests',
        load: () => import('./inject/command.ts'),
      },
    ],
  },
  {
    heading: 'Work with a cluster:',
    entries: [
      {
        name: 'move',
        summary: 'Move running pods to another revision without a restart',
        load: () => import('./move/command.ts'),
      },
      {
        name: 'hold',
        summary: 'Keep a namespace on a revision for some days',
        load: () => import('./hold/command.ts'),
      },
      {
        name: 'admission',
        summary: 'Install and run the admission server',
        load: () => import('./admission/command.ts'),
      },
      {
        name: 'adopt',
        summary: 'Show how to replace labels of namespaces by labels of workloads',
        load: () => import('./adopt/command.ts'),
      },
      {
        name: 'doctor',
        summary: 'Find problems with sidecar injection in a cluster',
        load: () => import('./doctor/command.ts'),
      },
      {
        name: 'mover',
        summary: 'Move pods and virtual machines to the revision of their namespace',
        load: () => import('./mover/command.ts'),
      },
    ],
  },
  {
    heading: 'Work with virtual machines:',
    entries: [
      {
        name: 'artifact',
        summary: 'Build and publish what virtual machines install for a revision',
        load: () => import('./artifact/command.ts'),
      },
    ],
  },
  {
    heading: 'Run pods and proxies:',
    entries: [
      {
        name: 'pod',
        summary: 'Simulate or run a pod without a cluster',
        load: () => import('./pod/command.ts'),
      },
      {
        name: 'agent',
        summary: 'Start, drain and stop Envoy',
        load: () => import('./agent/command.ts'),
      },
    ],
  },
  {
    heading: 'Other commands:',
    entries: [
      {
        name: 'completion',
        summary: 'Print the completion script for a shell',
        load: () => import('./completion/command.ts'),
      },
      {
        name: 'version',
        summary: 'Print the version',
        load: () => import('./version/command.ts'),
      },
    ],
  },
];

const entries = commandGroups.flatMap((group) => group.entries);

export const commandNames: readonly string[] = entries.map(({ name }) => name);

/** Loads a command with its flags. */
export async function buildCommand({ name, load }: CommandEntry, io: Io): Promise<Command> {
  const others = () =>
    Promise.all(entries.filter((entry) => entry.name !== name).map((entry) => buildCommand(entry, io)));
  return (await load()).build(io, others);
}
