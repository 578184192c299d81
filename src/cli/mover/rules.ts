// The mover's rules: rollouts.yml and fairway.yml, which it reads repeatedly, and the holds of the cluster.
import type { Caches } from '../../apps/mover/pods/caches.ts';
import { configMapFiles } from '../../apps/shared/config-map.ts';
import { type ReadRules, readRules } from '../../core/admission/review/index.ts';
import type { MoveRules } from '../../core/progress/moves/index.ts';
import { areRulesGuessed, unnamedMover } from '../../core/rollout/fleet/index.ts';
import { wantedRevision } from '../../core/rollout/hold/index.ts';
import type { RolloutRules } from '../../core/rollout/index.ts';
import { type Problem, SpecError, UsageError } from '../../core/std/errors.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { Log } from '../../ports/log.ts';
import { type ClusterRulesFlags, readClusterRules } from '../shared/cluster-rules.ts';
import type { Io } from '../shared/io.ts';

type Read = Required<ReadRules> & { readonly problems: readonly Problem[] };
export type MoverRules = Omit<MoveRules, 'isPaused'> & { readonly files: RolloutRules };

/** For `--config`. */
export function folderSource(flags: ClusterRulesFlags, io: Io): FilesSource {
  const own: Io = { ...io, needsCurrentConfig: true };
  return { read: () => readFiles(flags, own) };
}

/** @throws UsageError if there are no files, SpecError with their problems */
async function readFiles(flags: ClusterRulesFlags, io: Io): Promise<Read> {
  const { read, missing, problems } = await readClusterRules(flags, io);
  if (read?.files !== undefined) return { ...read, files: read.files, problems };
  throw new UsageError(`there is no ${missing}`, { hint: 'name the folder of rollouts.yml with --config' });
}

const everyMs = 5000;

export interface FilesSource {
  /** @throws as `readFiles` */
  readonly read: () => Promise<Read>;
  readonly onChange?: ((changed: () => void) => void) | undefined;
  readonly stop?: () => void;
}

/** Krispr sees an edit of the ConfigMap at once. A mover with older rules would move its new pods back. */
export async function configMapSource(
  {
    namespace,
    configMap: name,
    cluster: rulesOf,
  }: { readonly namespace: string; readonly configMap: string; readonly cluster?: string },
  { isOnce, ...ports }: { readonly cluster: Cluster; readonly log: Log; readonly isOnce: boolean },
): Promise<FilesSource> {
  const retryMs = isOnce ? undefined : everyMs;
  const files = await configMapFiles({ ...ports, namespace, name, retryMs, isRequired: true });
  const read = async (): Promise<Read> => {
    const parsed = readRules(await files.ruleFiles(), rulesOf);
    if (parsed.kind === 'invalid') throw new SpecError(parsed.problems);
    if (parsed.value.files === undefined)
      throw new UsageError(`the ConfigMap ${namespace}/${name} has no rollouts.yml`);
    const problems = [...parsed.problems, ...unnamedMover(rulesOf, parsed.value.fleet)];
    return { ...parsed.value, files: parsed.value.files, problems };
  };
  return { read, onChange: files.onRuleFiles, stop: files.stop };
}

/** The last valid files. They are read in the background, so that a slow server delays no hold. */
export function followFiles(first: Read, source: FilesSource, onError: (error: unknown) => void): () => Read {
  let last = first;
  const accept = (read: Read): Read => {
    if (!areRulesGuessed(read.fleet, read.problems)) return read;
    onError(new UsageError('clusters of fairway.yml have their own rules; name this cluster with --cluster'));
    return limitToHolds(last);
  };
  last = accept(first);
  const refresh = async (): Promise<void> => {
    last = await source.read().then(accept, (error: unknown) => {
      onError(error);
      return frozen(last);
    });
  };
  const repeat = (): void => void setTimeout(() => void refresh().then(repeat), everyMs).unref();
  repeat();
  source.onChange?.(() => void refresh());
  return () => last;
}

/**
 * Stops all moves except those of holds. A freeze is not enough: with `pace: now` (0), pods still roll back.
 * Machines are not affected, because `--machines` requires `--cluster`.
 */
function limitToHolds(read: Read): Read {
  const { mover } = read.fleet;
  return frozen({ ...read, fleet: { ...read.fleet, mover: { ...mover, pace: mover.pace === 0 ? 1 : mover.pace } } });
}

/** Rules that the mover cannot read may be meant to stop the upgrade. So only holds and rollbacks go on, as in a freeze. */
function frozen(read: Read): Read {
  const freezes = [{ fromMs: 0, toMs: Date.UTC(9999, 0) }];
  return { ...read, fleet: { ...read.fleet, mover: { ...read.fleet.mover, freezes } } };
}

export function withHolds({ rules, fleet, files }: Read, caches: Caches, nowMs: number): MoverRules {
  const facts = { rules, holds: caches.holds(nowMs), served: caches.served() };
  const targetOf: MoveRules['targetOf'] = (namespace) => {
    const { revision, hold } = wantedRevision(namespace, facts) ?? {};
    if (revision === undefined || rules.isRetired(revision)) return undefined;
    const assignment = rules.assignmentOf(namespace);
    return { revision, bucket: assignment.kind === 'assigned' ? assignment.bucket : '', isHeld: hold !== undefined };
  };
  return { fleet, files, targetOf };
}
