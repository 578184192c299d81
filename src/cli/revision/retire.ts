// Marks a revision that nothing uses as retired, and prints the commands that remove it. It changes no cluster.
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { ClusterState } from '../../core/progress/index.ts';
import { otherEnding } from '../../core/rollout/index.ts';
import { UsageError } from '../../core/std/errors.ts';
import { shellFlag } from '../../core/std/shell-flag.ts';
import { parseConfigPlace } from '../shared/config-place.ts';
import type { Io } from '../shared/io.ts';
import { writeLine } from '../shared/print.ts';
import { replaceFile } from '../shared/replace-file.ts';
import { ruleFlags } from '../shared/with-access.ts';
import { type ClusterStates, type StatesFlags, unreadClusters, unreadHint } from '../status/read-clusters.ts';
import { markRetired } from './mark-retired.ts';
import { readUsers, reportUses } from './run.ts';

export async function runRetire(revision: string, flags: StatesFlags, io: Io): Promise<void> {
  const place = parseConfigPlace(flags.config);
  if (place.kind !== 'folder')
    throw new UsageError(`cannot edit fairway.yml in ${place.shown}`, { hint: 'name a folder with --config' });
  const states = await readUsers(flags, io);
  const path = join(place.path, states.shared.paths.fleet);
  if (await reportUses(revision, states, { ...flags, output: 'table' }, io))
    return writeLine(io.stderr, `${revision} is still in use, so ${path} is not changed.`);
  const unread = unreadClusters(states);
  const isMarked = states.shared.fleet.revisions?.get(revision)?.retired === true;
  if (unread !== undefined && !isMarked)
    throw new UsageError(unread, { hint: `${unreadHint}. Or check each cluster and edit ${path} by hand` });
  if (unread !== undefined) writeLine(io.stderr, `warning: ${unread}; ${unreadHint}`);
  if (!isMarked) editFleet(path, revision, states, io);
  writeLine(io.stdout, `Nothing uses ${revision}, and ${path} marks it as retired. To remove it:`);
  for (const line of stepsOf(revision, states.clusters, flags)) writeLine(io.stdout, line);
}

function editFleet(path: string, revision: string, states: ClusterStates, io: Io): void {
  // If fairway.yml lists one revision, it must list all.
  const added =
    states.shared.fleet.revisions === undefined ? revisionsOf(states).filter((name) => name !== revision) : [];
  const file = resolve(io.cwd, path);
  const misnamed = otherEnding(file);
  if (!existsSync(file) && misnamed !== undefined && existsSync(misnamed))
    throw new UsageError(`Fairway does not read ${otherEnding(path)}`, { hint: `rename it to ${path} first` });
  const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
  replaceFile(path, markRetired(text, revision, added), io);
}

function revisionsOf({ shared, clusters }: ClusterStates): readonly string[] {
  const buckets = [shared, ...clusters].flatMap(({ rollouts }) => [...rollouts.buckets, rollouts.defaultBucket]);
  const installed = clusters.flatMap(({ inventory }) => [...inventory.revisions.keys()]);
  return [...new Set([...installed, ...buckets.flatMap(({ shares }) => [...shares.keys()])])].sort();
}

function stepsOf(revision: string, clusters: readonly ClusterState[], flags: StatesFlags): readonly string[] {
  const line = (command: string, context: string): string =>
    `  ${command}${shellFlag('kubeconfig', flags.kubeconfig)}${shellFlag('context', context || flags.context)}`;
  const each = (command: string) => clusters.map(({ name }) => line(command, name));
  const rules = ruleFlags(flags);
  const steps = [
    ['Merge the edit, and wait until every cluster has it. Krispr then replaces this label on new pods.'],
    ['Check that no pod got the revision meanwhile:', ...each(`fairway revision check ${revision}${rules}`)],
    [
      'Uninstall the control plane. If Helm installed it, use `helm uninstall` instead, but only if `helm get values` shows no revisionTags:',
      ...each(`istioctl uninstall --revision ${revision}`),
    ],
    ['Check that new pods get their sidecars:', ...each(`fairway doctor${rules}`)],
  ];
  return steps.flatMap(([title, ...commands], index) => ['', `${index + 1}. ${title}`, ...commands]);
}
