// Chooses the namespaces of a call of `fairway move`, and says where rollouts.yml does not decide about their revision.
import type { Connection } from '../../adapters/kube/connect.ts';
import { readTaggedRevision } from '../../apps/mover/new-pod.ts';
import type { ReadRules } from '../../core/admission/review/index.ts';
import { hiddenDefault } from '../../core/rollout/plan/index.ts';
import { listNames } from '../../core/std/list-names.ts';
import type { Io } from '../shared/io.ts';
import { writeLine, writeProblems } from '../shared/print.ts';
import type { MoveFlags } from './flags.ts';
import { meshedNamespaces } from './select-pods.ts';

interface Call {
  readonly connection: Connection;
  readonly flags: MoveFlags;
  /** Undefined without rollouts.yml. */
  readonly read: ReadRules | undefined;
}

/** `--all-namespaces` leaves out those to which rollouts.yml does not apply, except on the way back. */
export async function chooseNamespaces({ connection, flags, read }: Call, io: Io): Promise<readonly string[]> {
  const isAll = flags.allNamespaces === true;
  const found = isAll ? await meshedNamespaces(connection, flags.selector) : [flags.namespace ?? connection.namespace];
  if (read === undefined || flags.back === true) return found;
  const assignments = found.map(read.rules.assignmentOf);
  const outside = assignments.flatMap((each) => (each.kind === 'outside' ? each.namespace : []));
  const effect = isAll ? 'these pods move only with -n' : 'its pods get the revision that new pods would get';
  if (outside.length > 0 && (isAll || flags.to === undefined))
    writeLine(io.stderr, `note: rollouts.yml does not apply to ${listNames(outside)}, so ${effect}`);
  if (flags.to === undefined) {
    const actual = (await readTaggedRevision(connection, 'default')) ?? 'default';
    writeProblems(hiddenDefault(assignments, actual, read.fleet), io);
  }
  return isAll ? found.filter((name) => !outside.includes(name)) : found;
}
