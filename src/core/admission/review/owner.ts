// Reads from an object's metadata the facts about an owner that the age rule needs, so that a cache of them stays small.
import { stampAnnotation } from '../../rollout/mutate/index.ts';
import { asList, asObject, isObject, type JsonObject, textAt } from '../../std/json.ts';
import { parseTimestamp } from '../../std/rfc3339.ts';
import { controllerReference, keysOf, revisionKey, selectorsByLabel, workloadSelector } from '../../workload/index.ts';

export interface OwnerKind {
  readonly group: string;
  readonly kind: string;
}

/** A controller reference. `group` is the API group without version, "" for core. */
export interface OwnerReference {
  readonly group: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
}

/** The deploy stamp of CI. */
export interface Stamp {
  readonly atMs: number;
  /** When the annotation was last written, by managedFields. */
  readonly writtenMs?: number;
}

export interface OwnerRecord {
  readonly group: string;
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly createdMs: number;
  readonly controller?: OwnerReference;
  readonly stamp?: Stamp;
  /** The newest write of the object's spec itself (no subresource), by managedFields. */
  readonly specWrittenMs?: number;
  /** Its selector contains the revision label: a pod with another label would be orphaned, and the owner would create pods without end. */
  readonly selectsRevision?: boolean;
}

/** The record of a Kubernetes object, or of its metadata alone; undefined if it lacks a field that every stored object has. */
export function ownerRecord(
  type: { readonly group: string; readonly kind: string },
  object: unknown,
): OwnerRecord | undefined {
  const metadata = asObject(asObject(object)['metadata']);
  const [name, uid, namespace] = ['name', 'uid', 'namespace'].map((key) => textAt(metadata, key));
  const createdMs = parseTimestamp(metadata['creationTimestamp']);
  if (name === undefined || uid === undefined || createdMs === undefined) return undefined;
  const controller = controllerOf(metadata);
  const stamp = stampOf(metadata);
  const specWrittenMs = newestWriteMs(metadata, ['f:spec']);
  return {
    ...type,
    namespace: namespace ?? '',
    name,
    uid,
    createdMs,
    ...(controller === undefined ? {} : { controller }),
    ...(stamp === undefined ? {} : { stamp }),
    ...(specWrittenMs === undefined ? {} : { specWrittenMs }),
    ...(selectsRevision(type.group, object) ? { selectsRevision: true } : {}),
  };
}

/** API servers accept no longer names. Pods under review are not validated yet, and servers remember their owners. */
const maxNameLength = 253;

/** The controller of an object, or undefined. */
export function controllerOf(metadata: JsonObject): OwnerReference | undefined {
  const reference = controllerReference(metadata);
  if (reference === undefined) return undefined;
  const [apiVersion = '', kind, name, uid] = ['apiVersion', 'kind', 'name', 'uid'].map((key) => textAt(reference, key));
  if (kind === undefined || name === undefined || uid === undefined) return undefined;
  if ([apiVersion, kind, name, uid].some(({ length }) => length > maxNameLength)) return undefined;
  return { group: groupOf(apiVersion), kind, name, uid };
}

/** "apps/v1" → "apps", "v1" → "". */
export function groupOf(apiVersion: string): string {
  return apiVersion.includes('/') ? apiVersion.slice(0, apiVersion.indexOf('/')) : '';
}

/** False for an object that is known by its metadata only. True for a huge one, because a wrong label would orphan its pods. */
function selectsRevision(group: string, object: unknown): boolean {
  const spec = asObject(asObject(object)['spec']);
  // A custom kind can have its selector anywhere.
  const isCustom = group !== 'apps';
  if (hasTooManyValues(isCustom ? spec : spec['selector'])) return true;
  if (keysOf(workloadSelector(spec['selector'])).includes(revisionKey)) return true;
  return isCustom && selectorsByLabel(spec, revisionKey).some(({ path }) => !path.some(isOfScheduling));
}

/** Real workloads have far fewer. The server answers no review while it reads an owner. */
const mostValues = 20_000;

function hasTooManyValues(root: unknown): boolean {
  const values = [root];
  for (const value of values) {
    const inner = Array.isArray(value) ? asList(value) : Object.values(asObject(value));
    if (values.length + inner.length > mostValues) return true;
    values.push(...inner);
  }
  return false;
}

const isOfScheduling = (key: string): boolean => key === 'affinity' || key === 'topologySpreadConstraints';

function stampOf(metadata: JsonObject): Stamp | undefined {
  const atMs = parseTimestamp(textAt(asObject(metadata['annotations']), stampAnnotation));
  if (atMs === undefined) return undefined;
  const writtenMs = newestWriteMs(metadata, ['f:metadata', 'f:annotations', `f:${stampAnnotation}`]);
  return writtenMs === undefined ? { atMs } : { atMs, writtenMs };
}

/** The newest `time` of the managedFields entries that own a field. Writes through a subresource (status, scale) are not deploys. */
function newestWriteMs(metadata: JsonObject, path: readonly string[]): number | undefined {
  const times = asList(metadata['managedFields'])
    .map(asObject)
    .filter((entry) => (entry['subresource'] ?? '') === '' && owns(entry['fieldsV1'], path))
    .map((entry) => parseTimestamp(entry['time']))
    .filter((time) => time !== undefined);
  return times.length === 0 ? undefined : Math.max(...times);
}

function owns(fields: unknown, path: readonly string[]): boolean {
  let at: unknown = fields;
  for (const key of path) {
    if (!isObject(at) || !Object.hasOwn(at, key)) return false;
    at = at[key];
  }
  return true;
}
