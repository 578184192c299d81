// Reads manifests for `fairway pod run` and `pod apply`: pods, Deployments, and the ConfigMaps and Secrets that they
// use. All problems are reported at once, before anything starts.

import type { Manifests } from '../../../apps/pod-runner/index.ts';
import { checkSetup, type KeyedFiles } from '../../../core/pod/container/index.ts';
import { parseDeployment } from '../../../core/pod/deployment/index.ts';
import { type ApiServer, dropGatedFields, type Manifest, specProblems } from '../../../core/pod/lifecycle/index.ts';
import { formatProblem, type Problem, SpecError, UsageError } from '../../../core/std/errors.ts';
import { isObject } from '../../../core/std/json.ts';
import { shellWord } from '../../../core/std/shell-flag.ts';
import type { Io } from '../../shared/io.ts';
import { withoutNulls } from '../../shared/without-nulls.ts';
import { type Fields, fields, type ManifestSource, placed, readManifests } from './manifest-yaml.ts';
import { nameProblems } from './name-problems.ts';

export interface ManifestOptions {
  readonly server: ApiServer;
  /**
   * The images that `--image` maps to folders; a container with another image needs a command. `pulled`: the runtime
   * pulls any image. `unknown`: the running `fairway pod run` checks them.
   */
  readonly images: ReadonlySet<string> | 'pulled' | 'unknown';
}

const placeholderImage = 'machine';
const runnable: readonly unknown[] = ['Pod', 'Deployment', 'ConfigMap', 'Secret'];

/**
 * Reads the files (`-` is standard input). Warnings go to stderr. @throws SpecError with all problems, UsageError if
 * there is nothing to run
 */
export async function loadManifests(paths: readonly string[], io: Io, options: ManifestOptions): Promise<Manifests> {
  const found = (await readManifests(paths, io)).map((source) => normalized(source, options));
  const problems = found.flatMap((one) => placed(one, ownProblems(one.object, options)));
  if (problems.some(({ severity }) => severity === 'error')) throw new SpecError(problems);
  for (const problem of problems) io.stderr.write(`${formatProblem(problem)}\n`);
  const kinds = found.map(({ object }) => object['kind']);
  if (!kinds.some((kind) => runnable.includes(kind)))
    throw new UsageError('there is nothing to run', {
      hint: 'give a Pod, a Deployment, or what these use: a ConfigMap, a Secret',
    });
  return {
    pods: ofKind(found, 'Pod').map((object) => accepted(podOf(object), options.server)),
    deployments: ofKind(found, 'Deployment').flatMap((object) => {
      const parsed = parseDeployment(object['spec']);
      if (parsed.kind === 'invalid') return [];
      const template = accepted(parsed.spec.template, options.server);
      return [{ metadata: podOf(object).metadata, spec: { ...parsed.spec, template } }];
    }),
    objects: [...ofKind(found, 'ConfigMap'), ...ofKind(found, 'Secret')].map(keyedFiles),
  };
}

function normalized(source: ManifestSource, { images }: ManifestOptions): ManifestSource {
  // Nulls stay in ConfigMaps and Secrets, where they mean an empty text.
  const object = 'spec' in source.object ? withoutNulls(source.object) : source.object;
  return { ...source, object: (images === 'pulled' ? object : withImages(object)) as Fields };
}

/**
 * The API server requires an image, but processes of this machine need none: a container without one gets a
 * placeholder.
 */
function withImages(value: unknown, key = ''): unknown {
  if (Array.isArray(value)) {
    const containers = key === 'containers' || key === 'initContainers';
    return value.map((item: unknown) =>
      containers && isObject(item) && !('image' in item)
        ? { image: placeholderImage, imagePullPolicy: 'Never', ...item }
        : item,
    );
  }
  if (!isObject(value)) return value;
  const descends = ['', 'spec', 'template'].includes(key);
  return descends
    ? Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, withImages(inner, name)]))
    : value;
}

function ownProblems(object: Fields, options: ManifestOptions): readonly Problem[] {
  if (typeof object['kind'] !== 'string') return [invalid('kind', 'Required value')];
  const nameless = nameProblems(fields(object['metadata']));
  switch (object['kind']) {
    case 'Pod':
      return [...nameless, ...podProblems('spec', object['spec'], options)];
    case 'Deployment': {
      const parsed = parseDeployment(object['spec']);
      if (parsed.kind === 'invalid') return [...nameless, ...parsed.problems];
      return [...nameless, ...podProblems('spec.template.spec', parsed.spec.template.spec, options)];
    }
    case 'ConfigMap':
    case 'Secret':
      return [...nameless, ...dataProblems(object)];
    default:
      return [
        {
          ...invalid('kind', `${object['kind']} is ignored: only Pods, Deployments, ConfigMaps and Secrets are used`),
          severity: 'warning',
        },
      ];
  }
}

function dataProblems(object: Fields): readonly Problem[] {
  return ['data', 'binaryData', 'stringData'].flatMap((field) =>
    Object.entries(fields(object[field]))
      .filter(([, value]) => value !== null && typeof value !== 'string')
      .map(([key]) => ({ ...invalid(`${field}.${key}`, 'Invalid value: must be a string'), hint: 'put it in quotes' })),
  );
}

function podProblems(path: string, spec: unknown, options: ManifestOptions): readonly Problem[] {
  const lifecycle = specProblems(path, spec, options.server);
  if (!isObject(spec) || lifecycle.some(({ severity }) => severity === 'error')) return lifecycle;
  const setup = checkSetup(spec).map((one) => ({ ...one, path: `${path}${(one.path ?? '').slice('spec'.length)}` }));
  return [...lifecycle, ...setup, ...commandProblems(path, spec, options.images)];
}

/**
 * Images are not pulled for processes of this machine, so each container needs a command, or arguments and a folder for
 * its image.
 */
function commandProblems(path: string, spec: Fields, images: ManifestOptions['images']): readonly Problem[] {
  if (images === 'pulled' || images === 'unknown') return [];
  return ['initContainers', 'containers'].flatMap((group) =>
    list(spec[group]).flatMap((container, index) => {
      const hasArguments = list(container['command']).length + list(container['args']).length > 0;
      if (list(container['command']).length > 0 || (hasArguments && images.has(String(container['image'])))) return [];
      const hint = `give it a command${images.has(String(container['image'])) ? '' : `, and --image ${shellWord(String(container['image']))}=FOLDER if it needs other files than this machine's`}`;
      return [
        {
          ...invalid(`${path}.${group}[${index}].command`, 'Required value: an image alone cannot run on this machine'),
          hint,
        },
      ];
    }),
  );
}

function ofKind(found: readonly ManifestSource[], kind: string): readonly Fields[] {
  return found.map(({ object }) => object).filter((object) => object['kind'] === kind);
}

function podOf(object: Fields): Manifest {
  const {
    creationTimestamp: _created,
    deletionTimestamp: _deleted,
    uid: _uid,
    ...metadata
  } = fields(object['metadata']);
  return { metadata: metadata as unknown as Manifest['metadata'], spec: object['spec'] as Manifest['spec'] };
}

/** The pod or template without the fields that the API server would drop. */
function accepted<T extends { readonly spec: unknown }>(pod: T, server: ApiServer): T {
  return { ...pod, spec: dropGatedFields('spec', pod.spec, server).spec };
}

function keyedFiles(object: Fields): KeyedFiles {
  const metadata = fields(object['metadata']);
  const secret = object['kind'] === 'Secret';
  const encoded = Object.entries(fields(secret ? object['data'] : object['binaryData']));
  const plain = Object.entries(fields(secret ? object['stringData'] : object['data']));
  return {
    kind: secret ? 'Secret' : 'ConfigMap',
    namespace: typeof metadata['namespace'] === 'string' ? metadata['namespace'] : 'default',
    name: String(metadata['name']),
    data: Object.fromEntries([
      // Only text becomes a variable, and the kubelet makes none of `binaryData`.
      ...encoded.map(([key, value]) => [key, secret ? decoded(textOf(value)) : bytesOf(textOf(value))]),
      ...plain.map(([key, value]) => [key, textOf(value)]),
    ]),
  };
}

/** A key without a value is an empty text. */
function textOf(value: unknown): string {
  return typeof value === 'string' ? value : '';
}

/** The decoded bytes, as text if they are valid UTF-8. */
function decoded(base64: string): string | Uint8Array {
  const bytes = Buffer.from(base64, 'base64');
  const text = bytes.toString('utf8');
  return Buffer.from(text).equals(bytes) ? text : bytesOf(base64);
}

const bytesOf = (base64: string): Uint8Array => new Uint8Array(Buffer.from(base64, 'base64'));

function invalid(path: string, message: string): Problem {
  return { code: 'pod-invalid', severity: 'error', path, message };
}

function list(value: unknown): readonly Fields[] {
  return Array.isArray(value) ? (value as readonly Fields[]) : [];
}
