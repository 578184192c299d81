// Reads the pods and the pod templates of manifest files for `simulate` and `explain`, and validates them as the API
// server does.

import {
  type ApiServer,
  dropGatedFields,
  type Manifest,
  specProblems,
  templatePolicyProblems,
} from '../../../core/pod/lifecycle/index.ts';
import { formatProblem, type Problem, SpecError, UsageError } from '../../../core/std/errors.ts';
import { formatFieldPath } from '../../../core/std/field-path.ts';
import { asObject, isObject, type JsonObject, nameOf, objectAt, objectsAt } from '../../../core/std/json.ts';
import { pointerSegments } from '../../../core/std/json-pointer.ts';
import { type KindTable, kindTable, templatePath, usualTemplate } from '../../../core/workload/index.ts';
import type { Io } from '../../shared/io.ts';
import { withoutNulls } from '../../shared/without-nulls.ts';
import { type FieldPath, type Fields, fields, type ManifestSource, placed, readManifests } from './manifest-yaml.ts';
import { nameProblems } from './name-problems.ts';

export interface PodFile {
  readonly manifest: Manifest;
  /** The kind of the manifest: Pod, Deployment, Job, …. A pod from a template has the workload's name. */
  readonly kind: string;
  readonly file: string;
  readonly document: number;
}

/**
 * Every pod of the files (`-` is standard input), in order. Warnings go to stderr. @throws SpecError with the problems
 * of all files
 */
export async function loadPods(paths: readonly string[], io: Io, server: ApiServer): Promise<readonly PodFile[]> {
  const manifests = await readManifests(paths, io);
  const kinds = await kindsFor(manifests, io);
  const sources = manifests.flatMap((source) => {
    const template = templateOf(source.object, kinds);
    return template === undefined ? [] : [{ ...source, template }];
  });
  const problems = sources.flatMap((source) => problemsOf(source, server));
  if (problems.some(({ severity }) => severity === 'error')) throw new SpecError(problems);
  for (const problem of problems) io.stderr.write(`${formatProblem(problem)}\n`);
  return sources.map((source) => podOf(source, server));
}

/** The only pod, or the one with this name. @throws UsageError if there is none, or more than one */
export function onePod(pods: readonly PodFile[], name: string | undefined): PodFile {
  const found = name === undefined ? pods : pods.filter((each) => [shortName(each), fullName(each)].includes(name));
  const [first, second] = found;
  const names = pods.map(new Set(pods.map(shortName)).size === pods.length ? shortName : fullName).join(', ');
  if (first === undefined)
    throw new UsageError(
      pods.length === 0 ? 'the file holds neither a pod nor a workload with a pod template' : `there is no pod ${name}`,
      {
        hint:
          pods.length === 0 ? 'give a Pod, a Deployment, a StatefulSet, a DaemonSet, a Job, …' : `there are: ${names}`,
      },
    );
  if (second !== undefined)
    throw new UsageError(`the file holds several pods: ${names}`, { hint: 'choose one with --name' });
  return first;
}

const shortName = ({ manifest }: PodFile): string => manifest.metadata.name;
const fullName = (pod: PodFile): string => `${pod.manifest.metadata.namespace ?? 'default'}/${shortName(pod)}`;

interface Source extends ManifestSource {
  readonly template: Template;
}

interface Template {
  readonly path: FieldPath;
  readonly metadata: Fields;
  readonly spec: unknown;
}

function templateOf(object: Fields, kinds: KindTable): Template | undefined {
  if (object['kind'] === 'Pod') return { path: ['spec'], metadata: fields(object['metadata']), spec: object['spec'] };
  // An object whose apiVersion is missing or unknown is read by its kind alone: nothing is written here.
  const usual = kinds.get(String(object['kind']))?.[0]?.template ?? usualTemplate;
  const path = templatePath(kinds, object) ?? pointerSegments(usual);
  const template = path.reduce<unknown>((value, key) => fields(value)[key], object);
  if (!isObject(template) || !isObject(template['spec']) || !Array.isArray(template['spec']['containers']))
    return undefined;
  const { name, namespace } = fields(object['metadata']);
  return {
    path: [...path, 'spec'],
    metadata: { ...fields(template['metadata']), name, namespace },
    spec: template['spec'],
  };
}

/** The built-in kinds, and those of the folder's fairway.yml if the files contain other objects. */
async function kindsFor(sources: readonly ManifestSource[], io: Io): Promise<KindTable> {
  const builtIn = kindTable();
  if (sources.every(({ object }) => templatePath(builtIn, object) !== undefined)) return builtIn;
  const { loadFleetFile } = await import('../../shared/rollout-files.ts');
  return kindTable((await loadFleetFile({}, io)).kinds);
}

function problemsOf(source: Source, server: ApiServer): readonly Problem[] {
  const { template, object } = source;
  const path = formatFieldPath(template.path);
  const { namespace } = template.metadata;
  return placed(source, [
    ...nameProblems({ name: nameOfPod(template), namespace: namespace ?? undefined }),
    ...specProblems(path, template.spec, server),
    ...templatePolicyProblems(String(object['kind']), path, template.spec),
  ]);
}

function nameOfPod({ metadata: { name, generateName } }: Template): string | undefined {
  if (typeof name === 'string') return name;
  return typeof generateName === 'string' ? `${generateName}0` : undefined;
}

function podOf({ file, index, object, template }: Source, server: ApiServer): PodFile {
  const { metadata } = template;
  const name = nameOfPod(template);
  const { spec } = dropGatedFields('spec', template.spec, server);
  const { creationTimestamp: _created, deletionTimestamp: _deleted, ...kept } = metadata;
  return {
    manifest: withoutNulls({ metadata: { ...kept, name }, spec: withoutEnded(fields(spec), object) }) as Manifest,
    kind: String(object['kind']),
    file,
    document: index,
  };
}

/** An ephemeral container never starts again: for example, the second proxy of a pod that was moved. */
function withoutEnded(spec: Fields, { status }: Fields): Fields {
  const ended = objectsAt(asObject(status), 'ephemeralContainerStatuses')
    .filter((each) => objectAt(each, 'state')['terminated'] !== undefined)
    .map(nameOf);
  if (ended.length === 0) return spec;
  const ephemeralContainers = objectsAt(spec as JsonObject, 'ephemeralContainers');
  return { ...spec, ephemeralContainers: ephemeralContainers.filter((each) => !ended.includes(nameOf(each))) };
}
