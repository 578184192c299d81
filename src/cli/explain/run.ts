// `fairway explain`: resolves one namespace and prints the reasons.

import { unnamedCluster } from '../../core/rollout/fleet/index.ts';
import { createResolver, explain } from '../../core/rollout/spec/index.ts';
import { namespaceNameIn } from '../../core/std/object-name.ts';
import type { Io } from '../shared/io.ts';
import { warnOfInvalidNames } from '../shared/namespace-list.ts';
import { printData, table, writeProblems } from '../shared/print.ts';
import { loadRolloutFiles } from '../shared/rollout-files.ts';
import type { RolloutFlags } from '../shared/rollout-flags.ts';
import { explanationRows } from './print.ts';

export interface ExplainFlags extends RolloutFlags {
  readonly output: 'table' | 'json' | 'yaml';
}

export async function explainNamespace(name: string, flags: ExplainFlags, io: Io): Promise<void> {
  const namespace = namespaceNameIn(name);
  const files = await loadRolloutFiles(flags, io);
  writeProblems([...files.warnings, ...unnamedCluster(flags.cluster, files.fleet)], io);
  warnOfInvalidNames([namespace], io);
  const explanation = explain(createResolver(files), files.rollouts, namespace);
  if (explanation.assignment.kind === 'tie') io.exitCode = 2;
  if (flags.output === 'table') io.stdout.write(table(explanationRows(explanation, files.paths), io.columns));
  else await printData(io, flags.output, explanation);
}
