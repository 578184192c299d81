// Reads what decides which sidecars new pods get: the versions of kubelets, and the settings of each istiod.
import {
  assumedSettings,
  type Configuration,
  injectedByFairway,
  injectorsOf,
  type NativeSidecarSetting,
  type NodeFacts,
  nativeSidecarMode,
  sidecarKinds,
  withOwnInjectors,
} from '../../core/admission/injectors/index.ts';
import { revisionKey, versionOfImage, versionOfRevision } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { configurationsOf } from './cluster-objects.ts';
import { listOfControlPlanes } from './control-planes.ts';
import { list, type Named, noneIfForbidden } from './list-objects.ts';

interface Node extends Named {
  readonly status?: { readonly nodeInfo?: { readonly kubeletVersion?: string } };
}

export async function readNodes(cluster: ApiServer): Promise<readonly NodeFacts[]> {
  return await list<NodeFacts>(cluster, '/api/v1/nodes', undefined, (node) => {
    const { metadata, status } = node as Node;
    const found = /^v?1\.(\d+)/.exec(status?.nodeInfo?.kubeletVersion ?? '')?.[1];
    return { name: metadata.name, minor: found === undefined ? undefined : Number(found) };
  });
}

export interface Istiod extends Named {
  readonly spec?: {
    readonly replicas?: number;
    readonly template?: { readonly spec?: { readonly containers?: readonly Container[] } };
  };
}

interface Container {
  readonly name?: string;
  readonly image?: string;
  readonly env?: readonly Variable[];
}

interface Variable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: object;
}

export async function readIstiods(cluster: ApiServer): Promise<readonly Istiod[]> {
  return await listOfControlPlanes<Istiod>(cluster, '/apis/apps/v1/deployments?labelSelector=app%3Distiod');
}

/** The revisions of those that are not scaled to zero. */
export function istiodRevisions(istiods: readonly Istiod[]): readonly string[] {
  return istiods.filter(({ spec }) => spec?.replicas !== 0).map(revisionOf);
}

/** The image of each revision's control plane. */
export function istiodImages(istiods: readonly Istiod[]): ReadonlyMap<string, string> {
  return new Map(istiods.map((istiod) => [revisionOf(istiod), imageOf(istiod) ?? '']));
}

/** The variables of each revision's control plane. Those with `valueFrom` are empty. */
export function istiodVariables(istiods: readonly Istiod[]): ReadonlyMap<string, Record<string, string>> {
  const entriesOf = (istiod: Istiod) => variablesOf(istiod).map(({ name, value = '' }) => [name, value] as const);
  return new Map(istiods.map((istiod) => [revisionOf(istiod), Object.fromEntries(entriesOf(istiod))]));
}

/** Empty if the account may not list them. */
export async function readIstiodImages(cluster: ApiServer): Promise<ReadonlyMap<string, string>> {
  return istiodImages(await readIstiods(cluster).catch(noneIfForbidden));
}

function revisionOf({ metadata: { labels = {} } }: Istiod): string {
  return labels[revisionKey] ?? 'default';
}

function imageOf({ spec }: Istiod): string | undefined {
  return spec?.template?.spec?.containers?.find(({ name }) => name === 'discovery')?.image;
}

/** The choice of each istiod, and of Fairway's injector if it is installed, which always decides by the nodes. */
export function nativeSettings(
  istiods: readonly Istiod[],
  configurations: readonly Configuration[],
  versionOf = versionOfRevision,
): readonly NativeSidecarSetting[] {
  const fairwaySettings =
    injectedByFairway(injectorsOf(configurations)).length > 0
      ? [{ injector: 'fairway-admission', mode: 'auto' } as const]
      : [];
  return [...istiods.map((each) => settingOf(each, versionOf)), ...fairwaySettings];
}

/** What new pods get, by revision. Empty if all injectors make the same choice, unless `isNeeded`. The list of nodes is long, so it is not read then. */
export async function readSidecarKinds(
  cluster: ApiServer,
  versionOf = versionOfRevision,
  isNeeded = false,
): Promise<ReadonlyMap<string, boolean>> {
  const own = (await readIstiods(cluster).catch(noneIfForbidden)).map((each) => settingOf(each, versionOf));
  const injectors = injectorsOf(await configurationsOf(cluster));
  const [revisions, ofFairway] = [injectors.map(({ revision }) => revision), injectedByFairway(injectors)];
  const remote = revisions.filter((revision) => own.every((each) => each.revision !== revision));
  const settings = [...assumedSettings(remote, versionOf), ...own];
  const modes = new Set([...settings.map(({ mode }) => mode), ...ofFairway.map(() => 'auto')]);
  if (!isNeeded && modes.size < 2) return new Map();
  const nodes = await readNodes(cluster);
  return withOwnInjectors(sidecarKinds(settings, nodes), ofFairway, nodes);
}

/** The choices of the istiods of a revision. */
export function settingsOfRevision(istiods: readonly Istiod[], revision: string): readonly NativeSidecarSetting[] {
  return istiods.filter((each) => revisionOf(each) === revision).map((each) => settingOf(each, versionOfRevision));
}

/** Whether an istiod of the revision has the variable, with a value or a reference to one. */
export function hasVariable(istiods: readonly Istiod[], revision: string, variable: string): boolean {
  const variables = istiods.filter((each) => revisionOf(each) === revision).flatMap(variablesOf);
  return variables.some(
    ({ name, value = '', valueFrom }) => name === variable && (value !== '' || valueFrom !== undefined),
  );
}

function variablesOf({ spec }: Istiod): readonly Variable[] {
  return (spec?.template?.spec?.containers ?? []).flatMap(({ env = [] }) => env);
}

/** @param versionOf for an istiod whose image shows no version */
function settingOf(istiod: Istiod, versionOf: typeof versionOfRevision): NativeSidecarSetting {
  const { metadata } = istiod;
  const value = variablesOf(istiod).find(({ name }) => name === 'ENABLE_NATIVE_SIDECARS')?.value;
  return {
    injector: `${metadata.namespace}/Deployment/${metadata.name}`,
    revision: revisionOf(istiod),
    mode: nativeSidecarMode(value, versionOfImage(imageOf(istiod) ?? '') ?? versionOf(revisionOf(istiod))),
    isExplicit: value !== undefined,
  };
}
