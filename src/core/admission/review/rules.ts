// Krispr's rules from rollouts.yml, fairway.yml and rollouts.lock, or all problems of these files. Assignments are cached, because many pods of one
// namespace are often created at once.

import type { Parsed } from '../../formats/spec-file/index.ts';
import {
  defaultFleet,
  type Fleet,
  proxyVersions,
  remutateAfterMs,
  unlabelledAction,
} from '../../rollout/fleet/index.ts';
import { parseFleet } from '../../rollout/fleet-file/index.ts';
import {
  ignoredFleet,
  loadFleet,
  loadRollouts,
  otherEnding,
  type RolloutRules,
  rolloutPaths,
  type TextFile,
} from '../../rollout/index.ts';
import { isNewer, isOlder } from '../../rollout/plan/index.ts';
import { createResolver, type Resolver } from '../../rollout/spec/index.ts';
import type { Rules } from './verdict.ts';

/** The texts of rollouts.yml, fairway.yml and rollouts.lock by file name. Only rollouts.yml is required. */
export type RuleFiles = Readonly<Record<string, string>>;

/** Rules, and the settings of fairway.yml for what is not decided by rules. */
export interface ReadRules {
  readonly rules: Rules;
  readonly fleet: Fleet;
  /** What the rules are made from. Absent if they change no pod. */
  readonly files?: RolloutRules;
}

const mostRemembered = 100_000;

/** Krispr never sets the label of a retired revision, so the rules for the other namespaces stay in use. */
const tolerated = ['revision-retired'] as const;

/** The rules of these files for a cluster. The problems of all files are reported. */
export function readRules(files: RuleFiles, cluster?: string): Parsed<ReadRules> {
  const fleetFile = fileOf(files, rolloutPaths({}).fleet);
  const fleet = fleetFile && parseFleet(fleetFile.text, { file: fleetFile.name });
  const paths = rolloutPaths({ cluster }, fleet);
  const rollouts = fileOf(files, paths.rollouts);
  if (rollouts === undefined) return missing(paths.rollouts, loadFleet(fleet, cluster));
  const loaded = loadRollouts({ rollouts, fleet, lock: fileOf(files, paths.lock), cluster, tolerated });
  if (loaded.kind === 'invalid') return loaded;
  const value = rulesFrom(loaded.value);
  const ignored = fleet === undefined ? fileOf(files, otherEnding(paths.fleet)) : undefined;
  return { kind: 'valid', value, problems: [...(ignored ? [ignoredFleet(ignored.name)] : []), ...loaded.problems] };
}

/** The rules of files that are loaded already. */
export function rulesFrom(files: RolloutRules): ReadRules {
  return { rules: rulesOf(createResolver(files), files.fleet), fleet: files.fleet, files };
}

/** Rules that change no pod, with the settings of fairway.yml if that file is valid. */
export function noRules(files: RuleFiles, cluster?: string): ReadRules {
  const file = fileOf(files, rolloutPaths({}).fleet);
  const loaded = loadFleet(file && parseFleet(file.text, { file: file.name }), cluster);
  const fleet = loaded.kind === 'valid' ? loaded.value : defaultFleet;
  const rules: Rules = {
    assignmentOf: (namespace) => ({ kind: 'outside', namespace, reason: 'excluded', pattern: namespace }),
    remutateAfterMs: (bucket, revision) => remutateAfterMs(fleet, bucket, revision),
    isRetired: () => false,
    unlabelled: () => 'leave',
    isNewer: (revision, than) => isNewer(revision, than, fleet),
  };
  return { rules, fleet };
}

/** The reason may be a problem in fairway.yml, or a cluster that it does not list. */
function missing(name: string, fleet: Parsed<Fleet>): Parsed<never> {
  if (fleet.kind === 'invalid') return fleet;
  const problem = { code: 'rollouts-missing', severity: 'error', message: `there is no ${name}` } as const;
  return { kind: 'invalid', problems: [{ ...problem, hint: 'it belongs beside fairway.yml, also in a ConfigMap' }] };
}

function fileOf(files: RuleFiles, name = ''): TextFile | undefined {
  const text = files[name];
  return text === undefined ? undefined : { name, text };
}

/** The rules that a resolver and a fleet give. */
function rulesOf(resolver: Resolver, fleet: Fleet): Rules {
  return {
    assignmentOf: remember(resolver.resolve),
    remutateAfterMs: (bucket, revision) => remutateAfterMs(fleet, bucket, revision),
    isRetired: (revision) => fleet.revisions?.get(revision)?.retired === true,
    unlabelled: remember(unlabelledAction(fleet)),
    versionOf: proxyVersions(fleet).versionOf,
    isOlder: (revision, than) => isOlder(revision, than, fleet),
    isNewer: (revision, than) => isNewer(revision, than, fleet),
  };
}

function remember<T>(ask: (namespace: string) => T): (namespace: string) => T {
  const known = new Map<string, T>();
  return (namespace) => {
    const found = known.get(namespace);
    if (found !== undefined) return found;
    if (known.size >= mostRemembered) known.clear();
    const answer = ask(namespace);
    known.set(namespace, answer);
    return answer;
  };
}
