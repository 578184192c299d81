// The injector of each revision for `fairway inject`, from the files that the flags name, or from Fairway's own template and the settings of
// fairway.yml.

import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { type Json, readYaml, YamlError } from '../../core/formats/yaml/index.ts';
import type { Fleet } from '../../core/rollout/fleet/index.ts';
import {
  defaultConfigText,
  defaultValuesText,
  InjectError,
  type InjectorConfig,
  type InjectorTexts,
  parseInjector,
} from '../../core/sidecar/inject/index.ts';
import { SpecError, UsageError } from '../../core/std/errors.ts';
import { asObject, isObject, textAt } from '../../core/std/json.ts';
import { revisionName } from '../../core/workload/index.ts';
import type { Io } from '../shared/io.ts';
import { systemFailure } from '../shared/system-error.ts';
import type { InjectFlags } from './flags.ts';

/** Returns the injector of a revision. Each is parsed once. @throws UsageError, SpecError */
export function injectors(flags: InjectFlags, fleet: Fleet | undefined, io: Io): (revision: string) => InjectorConfig {
  if (flags.values !== undefined && flags.template === undefined) {
    throw new UsageError('--values needs --template: Fairway’s own template does not read Helm values', {
      hint: 'give the injector’s ConfigMap with --template, or use lifecycle and revisions of fairway.yml',
    });
  }
  const read = (name: string | undefined) => (name === undefined ? undefined : readText(name, io));
  const files: Files = { template: read(flags.template), values: read(flags.values), mesh: read(flags.meshConfig) };
  const known = new Map<string, InjectorConfig>();
  return (revision) => {
    const found = known.get(revision) ?? parsed(textsFor(revision, files, { flags, fleet }), flags);
    known.set(revision, found);
    return found;
  };
}

interface Files {
  readonly template: string | undefined;
  readonly values: string | undefined;
  readonly mesh: string | undefined;
}

interface Setting {
  readonly flags: InjectFlags;
  readonly fleet: Fleet | undefined;
}

function readText(name: string, io: Io): string {
  try {
    const text = readFileSync(resolve(io.cwd, name), 'utf8');
    if (text.trim() !== '') return text;
  } catch (error) {
    throw systemFailure(error, `read ${name}`);
  }
  throw new UsageError(`${name} is empty`, { hint: 'it may have been truncated: write it again' });
}

function parsed(texts: InjectorTexts, { template, values, meshConfig }: InjectFlags): InjectorConfig {
  try {
    return parseInjector(texts);
  } catch (error) {
    if (!(error instanceof InjectError)) throw error;
    const file = [template, values, meshConfig].filter((name) => name !== undefined).join(', ');
    throw new SpecError([
      { code: 'injector-invalid', severity: 'error', message: error.message, ...(file === '' ? {} : { file }) },
    ]);
  }
}

function textsFor(revision: string, { template, values, mesh }: Files, setting: Setting): InjectorTexts {
  const data = template === undefined ? undefined : configMapData(template);
  const meshText = mesh === undefined ? '{}' : (configMapData(mesh)?.['mesh'] ?? mesh);
  const given = discoveryIn(meshText);
  const discovery = given ?? discoveryOf(revision, setting.fleet);
  const keepsMesh = given !== undefined || (mesh !== undefined && setting.flags.compat === 'istio');
  const config = template === undefined ? defaultConfigText() : (data?.['config'] ?? asConfig(template));
  return {
    config,
    values:
      values === undefined
        ? (data?.['values'] ?? ownValues(revision, discovery, setting))
        : (configMapData(values)?.['values'] ?? values),
    mesh: keepsMesh ? meshText : withDiscovery(meshText, discovery),
  };
}

function discoveryIn(meshText: string): string | undefined {
  const mesh = mapOf(meshText);
  const proxyConfig = asObject(mesh?.['defaultConfig'] ?? mesh?.['default_config']);
  return textAt(proxyConfig, 'discoveryAddress') ?? textAt(proxyConfig, 'discovery_address');
}

/** An invalid mesh configuration stays as it is, so that its parser reports it. */
function withDiscovery(meshText: string, discoveryAddress: string): string {
  const mesh = mapOf(meshText);
  const key = mesh?.['default_config'] === undefined ? 'defaultConfig' : 'default_config';
  const proxyConfig = mesh?.[key] ?? {};
  if (mesh === undefined || !isObject(proxyConfig)) return meshText;
  return JSON.stringify({ ...mesh, [key]: { ...proxyConfig, discoveryAddress } });
}

export function discoveryOf(revision: string, fleet: Fleet | undefined): string {
  const suffix = revision === '' || revision === 'default' ? '' : `-${revision}`;
  return fleet?.revisions?.get(revisionName(revision))?.discoveryAddress ?? `istiod${suffix}.istio-system.svc:15012`;
}

function ownValues(revision: string, discovery: string, { flags, fleet }: Setting): string {
  const image = flags.proxyImage ?? fleet?.revisions?.get(revisionName(revision))?.proxyImage;
  if (image === undefined) {
    throw new UsageError(`the proxy's image of revision ${revisionName(revision)} is not known`, {
      hint: 'give --proxy-image, --template, or revisions.<name>.proxyImage in fairway.yml',
    });
  }
  return defaultValuesText({ image, discovery, revision });
}

/** Returns the `data` of a ConfigMap; undefined if the text is not a ConfigMap. */
function configMapData(text: string): Readonly<Record<string, string>> | undefined {
  const object = mapOf(text);
  return object?.['kind'] === 'ConfigMap' ? (object['data'] as Readonly<Record<string, string>>) : undefined;
}

/** An injector configuration has `templates`; any other text is a single template. */
function asConfig(text: string): string {
  if (mapOf(text)?.['templates'] !== undefined) return text;
  return JSON.stringify({ policy: 'enabled', defaultTemplates: ['sidecar'], templates: { sidecar: text } });
}

function mapOf(text: string): Readonly<Record<string, Json>> | undefined {
  try {
    const data = readYaml(text);
    return typeof data === 'object' && data !== null && !Array.isArray(data)
      ? (data as Readonly<Record<string, Json>>)
      : undefined;
  } catch (error) {
    if (error instanceof YamlError) return undefined;
    throw error;
  }
}
