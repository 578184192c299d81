// Parses the configuration of a revision's injector: templates, Helm values and mesh configuration. The texts come from
// the ConfigMaps `istio-sidecar-injector-<rev>` (keys `config`, `values`) and `istio-<rev>` (key `mesh`), or from
// files.

import { GoTemplateError, parseTemplate, type Template } from '../../formats/gotemplate/index.ts';
import { readYaml, YamlError } from '../../formats/yaml/index.ts';
import { detachJson } from '../../std/detach.ts';
import { deepFreeze } from '../../std/freeze.ts';
import {
  asList,
  isObject,
  type JsonObject,
  type JsonValue,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from '../../std/json.ts';
import { labelValue } from '../../std/object-name.ts';
import { type InjectionPolicy, type Selector, textMap, workloadSelector } from '../../workload/index.ts';
import { InjectError } from './error.ts';
import { injectionFunctions } from './functions.ts';
import { type Mesh, parseMesh } from './mesh.ts';
import { steadyInput } from './steady-input.ts';

/** A revision's injector. Requests share it, so it is never changed. */
export interface InjectorConfig extends InjectionPolicy {
  readonly defaultTemplates: readonly string[];
  readonly templates: ReadonlyMap<string, Template>;
  readonly aliases: ReadonlyMap<string, readonly string[]>;
  readonly injectedAnnotations: Readonly<Record<string, string>>;
  /** Helm values, frozen. */
  readonly values: JsonObject;
  readonly mesh: Mesh;
}

export interface InjectorTexts {
  /** The injector's configuration: policy, templates, selectors. */
  readonly config: string;
  /** Helm values, JSON or YAML. */
  readonly values: string;
  /** MeshConfig; empty for Istio's defaults. */
  readonly mesh: string;
}

/** @throws InjectError with the name of the invalid text and the position */
export function parseInjector(texts: InjectorTexts): InjectorConfig {
  const config = readMap(texts.config, 'the injector configuration');
  return {
    policy: textAt(config, 'policy') ?? '',
    defaultTemplates: textsIn(config['defaultTemplates'], ['sidecar']),
    templates: parseTemplates(objectAt(config, 'templates')),
    aliases: new Map(Object.entries(objectAt(config, 'aliases')).map(([name, list]) => [name, textsIn(list, [])])),
    neverInject: selectorsIn(config['neverInjectSelector']),
    alwaysInject: selectorsIn(config['alwaysInjectSelector']),
    injectedAnnotations: textMap(config['injectedAnnotations']),
    values: deepFreeze(parseValues(texts.values)),
    mesh: { config: deepFreeze(parseMesh(texts.mesh).config) },
  };
}

function readMap(text: string, what: string): JsonObject {
  try {
    const data = readYaml(text);
    if (data === null) return {};
    if (isObject(data)) return detachJson(data);
  } catch (error) {
    if (error instanceof YamlError) throw new InjectError(`${what}: ${error.message}`);
    throw error;
  }
  throw new InjectError(`${what}: not a map`);
}

/** The Helm values that switch a part of injection on or off (istio/istio operator/pkg/apis/values_types.proto). */
const switches = [
  'global.logAsJson',
  'global.mountMtlsCerts',
  'global.nativeNftables',
  'global.proxy.enableCoreDump',
  'global.proxy.holdApplicationUntilProxyStarts',
  'global.proxy.privileged',
  'global.proxy.startupProbe.enabled',
  'istio_cni.enabled',
  'pilot.cni.enabled',
  'sidecarInjectorWebhook.rewriteAppHTTPProbe',
];

/** istiod rejects a switch that is not a boolean. A template would read the string "false" as true. */
function parseValues(text: string): JsonObject {
  const values = readMap(text, 'the values');
  const invalid = switches.find((path) => typeof (valueAt(values, path.split('.')) ?? false) !== 'boolean');
  if (invalid) throw new InjectError(`the values: ${invalid}: want true or false, without quotes`);
  return values;
}

function parseTemplates(texts: JsonObject): ReadonlyMap<string, Template> {
  const templates = new Map<string, Template>();
  for (const [name, text] of Object.entries(texts)) {
    if (typeof text !== 'string') throw new InjectError(`template ${name}: not a string`);
    templates.set(name, parseInjectionTemplate(name, text));
  }
  return templates;
}

function parseInjectionTemplate(name: string, text: string): Template {
  try {
    const source = text.replaceAll(nativeVariable, () => 'printf "%t" $.NativeSidecars');
    return parseTemplate(source, { name: 'inject', functions: injectionFunctions, steady: steadyInput });
  } catch (error) {
    if (error instanceof GoTemplateError) throw new InjectError(`template ${name}: ${error.message}`);
    throw error;
  }
}

function textsIn(value: JsonValue | undefined, fallback: readonly string[]): readonly string[] {
  if (!Array.isArray(value) || value.length === 0) return fallback;
  return value.filter((item) => typeof item === 'string');
}

/** istiod ignores a selector in which `Exists` has values, `NotIn` has none, or a label value is invalid. It reads values without quotes as strings. */
function selectorsIn(value: JsonValue | undefined): readonly Selector[] {
  const isValid = (term: JsonObject): boolean => {
    const needsValues = ['In', 'NotIn'].includes(textAt(term, 'operator') ?? '');
    const values = asList(term['values']);
    const isInvalid = values.some((each) => typeof each === 'string' && each !== '' && !labelValue.test(each));
    const hasValues = values.length > 0;
    return needsValues === hasValues && !isInvalid;
  };
  const selectors = Array.isArray(value) ? value.filter(isObject) : [];
  return selectors
    .filter((each) => objectsAt(each, 'matchExpressions').every(isValid))
    .map((each) => workloadSelector({ ...each, matchLabels: objectAt(each, 'matchLabels') }));
}

/** Before Istio 1.27, templates read the kind of sidecar from the environment of istiod. */
const nativeVariable = /\benv "ENABLE_NATIVE_SIDECARS" "\w*"/g;
