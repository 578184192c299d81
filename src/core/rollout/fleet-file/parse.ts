// Reads fairway.yml: the schema checks its shape, and the functions below check what a schema cannot express (patterns compile, revisions
// have valid names). All problems are reported at once, each with its place.

import { compilePattern, globProblem, type Pattern, unmatchedProblem } from '../../formats/pattern/index.ts';
import {
  describe,
  issueProblems,
  type Named,
  type Parsed,
  parsed,
  plainValue,
  problemAt,
  readSpecFile,
  type SpecNode,
} from '../../formats/spec-file/index.ts';
import { InvariantError, type Problem } from '../../std/errors.ts';
import { withoutUndefined } from '../../std/json.ts';
import { revisionNameProblem } from '../../std/revision-name.ts';
import { sleepActionMinor, versionOfRevision } from '../../workload/index.ts';
import {
  defaultFleet,
  type Fleet,
  type FleetBucket,
  type FleetCluster,
  type FleetLifecycle,
  type FleetRevision,
  type FleetShutdownGuard,
  type UnlabelledRule,
} from '../fleet/index.ts';
import { moverOf } from './mover.ts';
import { bucketReferences, entryOf, keysOf } from './nodes.ts';
import { type FleetFile, fleetJsonSchema, fleetSchema } from './schema.ts';
import { spanMs } from './span.ts';

/** Parses the text of a fairway.yml. */
export function parseFleet(text: string, named: Named = {}): Parsed<Fleet> {
  const { root, problems } = readSpecFile(text, named);
  if (root === undefined) return { kind: 'invalid', problems };
  if (root.kind !== 'map') {
    const message = `expected a map of settings, found ${describe(root)}`;
    return parsed<Fleet>(undefined, [
      ...problems,
      problemAt(root, { code: 'fleet-invalid', message, hint: example }, named),
    ]);
  }
  const checked = fleetSchema.safeParse(plainValue(root));
  if (!checked.success) {
    const located = { code: 'fleet-invalid', schema: fleetJsonSchema(), ...named };
    return parsed<Fleet>(undefined, [...problems, ...issueProblems(root, checked.error.issues, located)]);
  }
  const found = [...namedProblems(root, named), ...duplicateProblems(root, named), ...sleepProblems(root, named)];
  const all = [...problems, ...found];
  if (found.some(({ severity }) => severity !== 'warning')) return parsed<Fleet>(undefined, all);
  return parsed({ ...fleetOf(checked.data), bucketReferences: bucketReferences(root, named) }, all);
}

const example = 'for example `revisions: {1-25-2: {discoveryAddress: "istiod-1-25-2.istio-system.svc:15012"}}`';

/** Problems of patterns and of revision names. */
function namedProblems(root: SpecNode, named: Named): Problem[] {
  const exclude = entryOf(root, 'exclude');
  const unlabelled = entryOf(entryOf(root, 'admission'), 'unlabelled');
  const clusters = entryOf(root, 'clusters');
  const excludes = clusters?.kind === 'map' ? clusters.entries.map(({ value }) => entryOf(value, 'exclude')) : [];
  const lists = [exclude, ...excludes].flatMap((node) => (node?.kind === 'list' ? node.items : []));
  const patterns = [...lists, ...keysOf(unlabelled)];
  return [
    ...patterns.flatMap((node) => (node.kind === 'scalar' ? patternProblems(node, node.text, named) : [])),
    ...keysOf(entryOf(root, 'revisions')).flatMap((node) => revisionProblems(node, node.text, named)),
  ];
}

/** Entries that contradict each other. */
function duplicateProblems(root: SpecNode, named: Named): Problem[] {
  return [...exitProblems(root, named), ...kindProblems(root, named), ...addressProblems(root, named)];
}

/** A kind has one pod template. A second entry would replace the first. */
function kindProblems(root: SpecNode, named: Named): Problem[] {
  const kinds = entryOf(root, 'kinds');
  const items = kinds?.kind === 'list' ? kinds.items : [];
  const typeOf = (item: SpecNode): string => JSON.stringify(['apiVersion', 'kind'].map((key) => textOf(item, key)));
  const first = new Map(items.toReversed().map((item) => [typeOf(item), item]));
  return items.flatMap((item) => {
    if (textOf(item, 'template') === textOf(first.get(typeOf(item)), 'template')) return [];
    const message = `${textOf(item, 'kind')} has an entry with another template above`;
    const hint = 'keep one of them, and write the label istio.io/rev into the other template yourself';
    return [problemAt(item, { code: 'fleet-invalid', message, hint }, named)];
  });
}

/** Only names with a version count, because a revision tag has the address of its revision. */
function addressProblems(root: SpecNode, named: Named): Problem[] {
  const revisions = entryOf(root, 'revisions');
  const entries = revisions?.kind === 'map' ? revisions.entries : [];
  const addresses = entries.flatMap(({ key, value }) => {
    const node = versionOfRevision(key.text) === undefined ? undefined : entryOf(value, 'discoveryAddress');
    return node?.kind === 'scalar' ? { name: key.text, node } : [];
  });
  const groups = Map.groupBy(addresses, ({ node }) => node.text);
  return [...groups.values()].flatMap(([first, ...others]) =>
    others.map(({ name, node }) => {
      const message = `${name} has the same discoveryAddress as ${first?.name}, so both use one control plane`;
      const hint = 'give each revision the address of its own istiod';
      return problemAt(node, { severity: 'warning', code: 'address-repeated', message, hint }, named);
    }),
  );
}

function textOf(node: SpecNode | undefined, key: string): string | undefined {
  const value = entryOf(node, key);
  return value?.kind === 'scalar' ? value.text : undefined;
}

function exitProblems(root: SpecNode, named: Named): Problem[] {
  const keys = keysOf(entryOf(root, 'lifecycle'));
  const older = keys.find(({ text }) => text === 'exitOnZeroActiveConnections');
  if (older === undefined || !keys.some(({ text }) => text === 'exitOnZero')) return [];
  const message = 'exitOnZero and exitOnZeroActiveConnections set the same thing';
  return [problemAt(older, { code: 'fleet-invalid', message, hint: 'keep exitOnZero' }, named)];
}

function sleepProblems(root: SpecNode, named: Named): Problem[] {
  const version = textOf(root, 'kubernetes');
  if (version === undefined || Number(version.slice('1.'.length)) >= sleepActionMinor) return [];
  return ['preStop', 'postStart'].flatMap((hook) => {
    const sleep = entryOf(entryOf(entryOf(root, 'lifecycle'), hook), 'sleep');
    const message = `Kubernetes ${version} has no sleep action, so it rejects pods with this hook`;
    const problem = { severity: 'warning', code: 'hook-kubernetes', message, hint: 'use exec' } as const;
    return sleep === undefined ? [] : [problemAt(sleep, problem, named)];
  });
}

function patternProblems(node: SpecNode, text: string, named: Named): Problem[] {
  const compiled = compilePattern(text);
  if (compiled.kind === 'pattern') {
    const problem = globProblem(text) ?? unmatchedProblem(compiled.pattern);
    return problem === undefined ? [] : [problemAt(node, { ...problem, severity: 'warning' }, named)];
  }
  const message = `pattern ${JSON.stringify(text)}: ${compiled.message}`;
  return [problemAt(node, { code: 'pattern-invalid', message, hint: compiled.hint }, named)];
}

function revisionProblems(node: SpecNode, text: string, named: Named): Problem[] {
  const problem = revisionNameProblem(text);
  return problem === undefined ? [] : [problemAt(node, problem, named)];
}

function fleetOf(file: FleetFile): Fleet {
  const { salt, defaultBucket, kinds, ownerLabel, kubernetes } = file;
  return {
    ...defaultFleet,
    ...withoutUndefined({
      salt,
      defaultBucket,
      kinds,
      ownerLabel,
      remutateAfterMs: spanOf(file.remutateAfter),
      maxNodeLifetimeMs: spanOf(file.maxNodeLifetime),
      kubernetesMinor: kubernetes === undefined ? undefined : Number(kubernetes.slice('1.'.length)),
      revisions: file.revisions === undefined ? undefined : revisionsOf(file.revisions),
      buckets: file.buckets === undefined ? undefined : bucketsOf(file.buckets),
      clusters: file.clusters === undefined ? undefined : clustersOf(file.clusters),
      exclude: file.exclude?.map(pattern),
      unlabelled: file.admission?.unlabelled === undefined ? undefined : rulesOf(file.admission.unlabelled),
      lifecycle: file.lifecycle === undefined ? undefined : lifecycleOf(file.lifecycle),
      mover: file.mover && moverOf(file.mover),
      shutdownGuard: guardOf(file.mutators?.['shutdown-guard']),
    }),
  };
}

function lifecycleOf({
  terminationDrainDuration,
  drainDuration,
  minimumDrainDuration,
  exitOnZeroActiveConnections: older,
  ...rest
}: NonNullable<FleetFile['lifecycle']>): FleetLifecycle {
  const fromOlder = older === undefined ? {} : ({ exitOnZero: older ? 'connections' : 'off' } as const);
  return withoutUndefined({
    ...rest,
    ...fromOlder,
    terminationDrainDurationMs: spanOf(terminationDrainDuration),
    drainDurationMs: spanOf(drainDuration),
    minimumDrainDurationMs: spanOf(minimumDrainDuration),
  }) as FleetLifecycle;
}

function guardOf(guard: NonNullable<FleetFile['mutators']>['shutdown-guard']): FleetShutdownGuard | undefined {
  if (guard === undefined) return undefined;
  const { buckets, seconds = 5 } = guard;
  return { seconds, ...withoutUndefined({ buckets }) };
}

function spanOf(value: string | number | undefined): number | undefined {
  return value === undefined ? undefined : spanMs(value);
}

function revisionsOf(file: NonNullable<FleetFile['revisions']>): ReadonlyMap<string, FleetRevision> {
  return new Map(
    Object.entries(file).map(([name, { since, retired = false, remutateAfter, proxyImage, discoveryAddress }]) => {
      const sinceMs = since === undefined ? undefined : Date.parse(since);
      const remutateAfterMs = spanOf(remutateAfter);
      return [name, { name, retired, ...withoutUndefined({ proxyImage, discoveryAddress, sinceMs, remutateAfterMs }) }];
    }),
  );
}

function bucketsOf(file: NonNullable<FleetFile['buckets']>): ReadonlyMap<string, FleetBucket> {
  return new Map(
    Object.entries(file).map(([name, { mode = 'slots', remutateAfter }]) => [
      name,
      { mode, ...withoutUndefined({ remutateAfterMs: spanOf(remutateAfter) }) },
    ]),
  );
}

function clustersOf(file: NonNullable<FleetFile['clusters']>): ReadonlyMap<string, FleetCluster> {
  return new Map(
    Object.entries(file).map(([name, { exclude = [], rollouts, ...others }]) => [
      name,
      {
        exclude: exclude.map(pattern),
        ...withoutUndefined({ ...others, rollouts: rollouts?.replace(/^\.\/(?=[\w.])/, '') }),
      },
    ]),
  );
}

function rulesOf(rule: 'label' | 'leave' | Record<string, 'label' | 'leave'>): UnlabelledRule[] {
  const rules = typeof rule === 'string' ? [['.*', rule] as const] : Object.entries(rule);
  return rules.map(([text, action]) => ({ pattern: pattern(text), action }));
}

/** The pattern of a text that `patternProblems` accepted. */
function pattern(text: string): Pattern {
  const compiled = compilePattern(text);
  if (compiled.kind === 'pattern') return compiled.pattern;
  throw new InvariantError(`unchecked pattern ${text}: ${compiled.message}`);
}
