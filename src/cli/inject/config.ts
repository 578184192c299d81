// The injector of each revision for `fairway inject`, from the files that the flags name, or from Fairway's own template and the settings of
// fairway.yml.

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
import { writeLine } from '../shared/print.ts';
import type { InjectFlags } from './flags.ts';
import { mapOf, readInjectorFiles } from './injector-files.ts';

/** Returns the injector of a revision. Each is parsed once. @throws UsageError, SpecError */
export function injectors(flags: InjectFlags, fleet: Fleet | undefined, io: Io): (revision: string) => InjectorConfig {
  if (flags.values !== undefined && flags.template === undefined) {
    throw new UsageError('--values needs --template: Fairway’s own template does not read Helm values', {
      hint: 'give the injector’s ConfigMap with --template, or use lifecycle and revisions of fairway.yml',
    });
  }
  const files = readInjectorFiles(flags, io);
  if (flags.proxyImage !== undefined && files.values !== undefined)
    writeLine(io.stderr, 'warning: --proxy-image is ignored, because the values of the injector name the image');
  const known = new Map<string, InjectorConfig>();
  return (revision) => {
    const found = known.get(revision) ?? parsed(textsFor(revision, files, { flags, fleet }), flags);
    known.set(revision, found);
    return found;
  };
}

interface Setting {
  readonly flags: InjectFlags;
  readonly fleet: Fleet | undefined;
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

function textsFor(
  revision: string,
  { config = defaultConfigText(), values, mesh }: Partial<InjectorTexts>,
  setting: Setting,
): InjectorTexts {
  const meshText = mesh ?? '{}';
  const given = discoveryIn(meshText);
  const discovery = given ?? discoveryOf(revision, setting.fleet);
  const keepsMesh = given !== undefined || (mesh !== undefined && setting.flags.compat === 'istio');
  return {
    config,
    values: values ?? ownValues(revision, discovery, setting),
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
