// Warns if the next revision of some pods was installed with other settings than their present one.
import type { ClusterInventory } from '../../../core/rollout/inventory/index.ts';
import type { Problem } from '../../../core/std/errors.ts';
import { type JsonObject, valueAt } from '../../../core/std/json.ts';
import { listNames } from '../../../core/std/list-names.ts';
import {
  changedSettings,
  changedSettingsText,
  discoverySelectorsOf,
  hiddenNamespaces,
  type RevisionSettings,
  revisionKey,
  settingsIn,
} from '../../../core/workload/index.ts';
import type { ApiServer } from '../../../ports/cluster.ts';
import { namespacesOf } from '../cluster-objects.ts';
import { readMeshConfigMaps } from '../control-planes.ts';
import { istiodVariables, readIstiods } from '../istiods.ts';
import { noneIfForbidden } from '../list-objects.ts';

type Change = Readonly<Record<'from' | 'to', string>>;

const warning = { code: 'revision-differs', severity: 'warning' } as const;

/** What the account may not read is not compared. The messages contain no values, because these can be secret. */
export async function readRevisionDifferences(cluster: ApiServer, all: readonly Change[]): Promise<readonly Problem[]> {
  const changes = new Map(all.filter(({ from, to }) => from !== to).map((each) => [keyOf(each), each]));
  if (changes.size === 0) return [];
  const { settings, hiddenBy } = await readRevisions(cluster);
  return [...changes.values()].flatMap((change) => {
    const [from, to] = [settings.get(change.from), settings.get(change.to)];
    if (from === undefined || to === undefined) return [];
    return [...settingsWarning(change, changedSettings({ from, to })), ...discoveryWarning(change, hiddenBy(change))];
  });
}

/** Compares each revision with all others, for a snapshot. */
export async function withDifferences(
  cluster: ApiServer,
  revisions: ClusterInventory['revisions'],
): Promise<ClusterInventory['revisions']> {
  const { settings, hiddenBy } = await readRevisions(cluster);
  const compared = Array.from(revisions, ([name, facts]) => {
    const changedFrom = (old: string) => [
      ...changedSettings({ from: settings.get(old) ?? {}, to: settings.get(name) ?? {} }),
      ...(settings.has(old) && hiddenBy({ from: old, to: name }).length > 0 ? ['meshConfig.discoverySelectors'] : []),
    ];
    const found = [...revisions.keys()]
      .map((old) => [old, changedFrom(old)] as const)
      .filter(([, paths]) => paths.length > 0);
    return [name, found.length === 0 ? facts : { ...facts, differsFrom: Object.fromEntries(found) }] as const;
  });
  return new Map(compared);
}

/** The function compares each pair of revisions only once. */
export function newDifferenceReader(cluster: ApiServer): (changes: readonly Change[]) => Promise<readonly Problem[]> {
  const known = new Set<string>();
  return (changes) => {
    const unknown = changes.filter((each) => !known.has(keyOf(each)));
    for (const each of unknown) known.add(keyOf(each));
    return readRevisionDifferences(cluster, unknown);
  };
}

const keyOf = ({ from, to }: Change): string => `${from} ${to}`;

async function readRevisions(cluster: ApiServer) {
  const configMaps = await readMeshConfigMaps(cluster);
  const settings = await readSettings(cluster, configMaps);
  const isLimited = configMaps.some((each) => discoverySelectorsOf(each).length > 0);
  const namespaces = isLimited ? await namespacesOf(cluster).catch(noneIfForbidden) : [];
  return { settings, hiddenBy: (change: Change) => hiddenNamespaces(configMaps, change, namespaces) };
}

/** By revision. */
async function readSettings(cluster: ApiServer, configMaps: readonly JsonObject[]) {
  const variables = istiodVariables(await readIstiods(cluster).catch(noneIfForbidden));
  const settings = new Map<unknown, RevisionSettings>(
    variables.entries().map(([revision, env]) => [revision, { env }]),
  );
  for (const configMap of configMaps) {
    const revision = valueAt(configMap, ['metadata', 'labels', revisionKey]);
    settings.set(revision, { ...settings.get(revision), ...settingsIn(configMap) });
  }
  return settings;
}

function settingsWarning({ from, to }: Change, paths: readonly string[]): readonly Problem[] {
  if (paths.length === 0) return [];
  const message = changedSettingsText({ from, to }, paths);
  const hint = `if each difference is intended, move one namespace first; otherwise correct the installation of ${to}`;
  return [{ ...warning, message, hint }];
}

function discoveryWarning({ from, to }: Change, namespaces: readonly string[]): readonly Problem[] {
  if (namespaces.length === 0) return [];
  const message = `${from} discovers ${listNames(namespaces, 100)}, but ${to} does not, so moved pods may not reach the Services there`;
  return [{ ...warning, message, hint: `let the discoverySelectors of ${to} select every namespace that pods call` }];
}
