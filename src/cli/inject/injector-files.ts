// Reads the files of `--template`, `--values` and `--mesh-config`. Each is the text itself, or the ConfigMap that contains it. Istio's parsers
// ignore unknown fields, so the wrong file would give pods no proxy, or the default mesh configuration.
import { readFileSync } from 'node:fs';
import { listItems } from '../../core/formats/manifest/index.ts';
import { readYaml, YamlError } from '../../core/formats/yaml/index.ts';
import type { InjectorTexts } from '../../core/sidecar/inject/index.ts';
import { UsageError } from '../../core/std/errors.ts';
import { isObject, type JsonObject, objectAt, textAt, withoutUndefined } from '../../core/std/json.ts';
import { pathToRead } from '../shared/checkout.ts';
import type { Io } from '../shared/io.ts';
import { systemFailure } from '../shared/system-error.ts';
import type { InjectFlags } from './flags.ts';

interface File {
  readonly name: string;
  readonly text: string;
  /** Undefined if the text is not a map of YAML, like most templates. */
  readonly map: JsonObject | undefined;
}

/** @throws UsageError if a file cannot be read, or has the wrong content for its flag */
export function readInjectorFiles(flags: InjectFlags, io: Io): Partial<InjectorTexts> {
  const [template, values, mesh] = [flags.template, flags.values, flags.meshConfig].map((name) =>
    name === undefined ? undefined : readFile(name, io),
  );
  return withoutUndefined({
    config: template && (inConfigMap(template, 'config') ?? configOf(template)),
    values: values
      ? (inConfigMap(values, 'values') ?? requireBare(values, 'values'))
      : template && inConfigMap(template, 'values'),
    mesh: mesh && (inConfigMap(mesh, 'mesh') ?? requireBare(mesh, 'mesh')),
  });
}

function readFile(name: string, io: Io): File {
  try {
    const text = readFileSync(pathToRead(name, io), 'utf8');
    if (text.trim() !== '') return { name, text, map: mapOf(text) };
  } catch (error) {
    throw systemFailure(error, `read ${name}`);
  }
  throw new UsageError(`${name} is empty`, { hint: 'it may have been truncated: write it again' });
}

/** kubectl prints a List for several names or a selector. */
function inConfigMap({ name, map = {} }: File, key: keyof InjectorTexts): string | undefined {
  const texts = (listItems(map) ?? [map])
    .filter(isObject)
    .filter(({ kind }) => kind === 'ConfigMap')
    .flatMap((each) => textAt(objectAt(each, 'data'), key) ?? []);
  if (texts.length <= 1) return texts[0];
  throw new UsageError(`${name} has ${texts.length} ConfigMaps with the key "${key}"`, { hint: exportHint(key) });
}

/** An injector configuration has `templates`; any other text is a single template. */
function configOf(file: File): string {
  const { text, map } = file;
  if (map?.['templates'] !== undefined) return text;
  const hasFields = map === undefined || 'spec' in map || 'metadata' in map || text.includes('{{');
  if (!hasFields || (map?.['kind'] ?? 'Pod') !== 'Pod') throw wrongFileError(file, 'config');
  return JSON.stringify({ policy: 'enabled', defaultTemplates: ['sidecar'], templates: { sidecar: text } });
}

/** Rejects objects of Kubernetes, also in several documents, and Helm values in place of a mesh configuration. */
function requireBare(file: File, key: 'values' | 'mesh'): string {
  const { text, map = {} } = file;
  const isManifest = ('apiVersion' in map && 'kind' in map) || /^apiVersion:/m.test(text);
  if (isManifest || (key === 'mesh' && ('meshConfig' in map || 'global' in map))) throw wrongFileError(file, key);
  return text;
}

const contents = { config: 'a template', values: 'the values of an injector', mesh: 'a mesh configuration' };

function wrongFileError({ name }: File, key: keyof InjectorTexts): UsageError {
  return new UsageError(`${name} is neither ${contents[key]} nor a ConfigMap with the key "${key}"`, {
    hint: exportHint(key),
  });
}

function exportHint(key: keyof InjectorTexts): string {
  const name = key === 'mesh' ? 'istio' : 'istio-sidecar-injector';
  return `use the output of \`kubectl -n istio-system get configmap ${name}-REVISION -o yaml\``;
}

export function mapOf(text: string): JsonObject | undefined {
  try {
    const data = readYaml(text);
    return isObject(data) ? data : undefined;
  } catch (error) {
    if (error instanceof YamlError) return undefined;
    throw error;
  }
}
