// Renders the selected templates and merges them into the pod (istio/istio pkg/kube/inject/inject.go).
import {
  GoStruct,
  GoTemplateError,
  type StructType,
  type Template,
  type Value,
} from '../../formats/gotemplate/index.ts';
import { messageStruct, podStruct } from '../../formats/gotypes/index.ts';
import { type KnownText, readSimilar, YamlError } from '../../formats/yaml/index.ts';
import { isObject, type JsonObject, nameOf, objectAt, objectsAt, textAt } from '../../std/json.ts';
import { nativeSidecarKey, templatesKey } from '../../workload/index.ts';
import { meshType } from '../mesh/index.ts';
import { findContainer, proxyName, transfer } from './container.ts';
import { hasDirectives } from './directives.ts';
import { editable } from './editable.ts';
import { InjectError, UnknownTemplateError } from './error.ts';
import { proxyImage, proxyInitImage } from './image.ts';
import { strategicMerge } from './merge.ts';
import { type Mesh, proxyConfigOf } from './mesh.ts';
import type { InjectRequest } from './params.ts';
import { normalize, templateOutput } from './schema/normalize.ts';
import { podType, wholePod } from './schema/schema.ts';
import { checkRenderedSize } from './size.ts';

export interface Rendered {
  /** The pod with all templates merged. */
  readonly pod: JsonObject;
  /** The result of the templates alone. */
  readonly template: JsonObject;
}

export interface RenderInput {
  readonly request: InjectRequest;
  /** The mesh with this pod's ProxyConfig. */
  readonly mesh: Mesh;
  /** The pod in canonical form. */
  readonly pod: JsonObject;
  /** The pod for templates: without the containers of a previous injection. */
  readonly stripped: JsonObject;
}

/** @throws InjectError if a template is unknown, fails, or does not render a pod */
export function render(input: RenderInput): Rendered {
  const { request } = input;
  const data = templateData(input);
  let { pod } = input;
  let template: JsonObject = normalize(wholePod(), {}, '');
  let first = true;
  const names = chosenTemplates(request, input.pod);
  for (const name of names) {
    const text = renderOne(request, name, data);
    const output = parseRendered(name, text);
    checkRenderedSize(output, { length: text.length, templates: names.length });
    const patch = request.compat === 'fairway' ? joinProxies(template, output) : output;
    template = first && !hasDirectives(patch) ? normalize(wholePod(), patch, templateOutput) : merge(template, patch);
    first = false;
    pod = merge(withOwnProxyMoved(request, template, pod), patch);
  }
  return { pod, template };
}

/** A later template's changes to the proxy are applied in the list of containers that it is in. */
function joinProxies(template: JsonObject, patch: JsonObject): JsonObject {
  const isNativeProxy = findContainer(template, 'initContainers', proxyName) !== undefined;
  const [own, other] = isNativeProxy
    ? (['initContainers', 'containers'] as const)
    : (['containers', 'initContainers'] as const);
  const isInOther =
    findContainer(patch, own, proxyName) === undefined && findContainer(patch, other, proxyName) !== undefined;
  if (!isInOther || findContainer(template, own, proxyName) === undefined) return patch;
  const joined = { ...patch, spec: { ...objectAt(patch, 'spec') } };
  transfer(joined, proxyName, other, own);
  return joined;
}

/** `checkSize` rejects every pod with this number of templates. */
const maxTemplates = 1000;

/** The names of the templates that are merged with the pod, in this order. */
export function chosenTemplates({ config, defaultTemplates }: InjectRequest, pod: JsonObject): readonly string[] {
  const annotation = textAt(objectAt(objectAt(pod, 'metadata'), 'annotations'), templatesKey);
  const names =
    annotation?.split(',', maxTemplates).map((name) => name.trim()) ?? defaultTemplates ?? config.defaultTemplates;
  return names.flatMap((name) => config.aliases.get(name) ?? [name]);
}

function renderOne({ config }: InjectRequest, name: string, data: Value): string {
  const template = config.templates.get(name);
  if (template === undefined) {
    throw new UnknownTemplateError(
      `requested template "${name}" not found; have ${[...config.templates.keys()].sort().join(', ')}`,
    );
  }
  return run(name, template, data);
}

function run(name: string, template: Template, data: Value): string {
  try {
    return template.render(data);
  } catch (error) {
    if (error instanceof GoTemplateError)
      throw new InjectError(`failed to run injection template ${name}: ${error.message}`);
    throw error;
  }
}

/** The last rendered texts, because those for other pods differ only in a few values. */
const renderedTexts: KnownText[] = [];

function parseRendered(name: string, text: string): JsonObject {
  try {
    const data = readSimilar(text, renderedTexts) ?? {};
    if (isObject(data)) return data;
  } catch (error) {
    if (error instanceof YamlError)
      throw new InjectError(`template ${name} does not render valid YAML: ${error.message}`);
    throw error;
  }
  throw new InjectError(`template ${name} does not render a map`);
}

function merge(pod: JsonObject, patch: JsonObject): JsonObject {
  return normalize(wholePod(), strategicMerge(wholePod(), pod, patch), templateOutput);
}

/** Moves the user's own istio-proxy from `containers` to `initContainers` if the template creates it there. */
function withOwnProxyMoved(request: InjectRequest, template: JsonObject, pod: JsonObject): JsonObject {
  if (findContainer(pod, 'containers', proxyName) === undefined) return pod;
  if (!isNative(request, pod) || findContainer(template, 'initContainers', proxyName) === undefined) return pod;
  const moved = editable(pod);
  transfer(moved, proxyName, 'containers', 'initContainers');
  return moved;
}

/** Whether the pod gets a native sidecar: its annotation decides, else the cluster. */
export function isNative({ nativeSidecars, compat }: InjectRequest, pod: JsonObject): boolean {
  const annotation = textAt(objectAt(objectAt(pod, 'metadata'), 'annotations'), nativeSidecarKey);
  if (annotation === 'true' || annotation === 'false') return annotation === 'true';
  if (compat === 'istio') return nativeSidecars;
  // Templates treat any other value as true; Istio's merging does not.
  if (annotation !== undefined && annotation !== '') return true;
  // A pod needs at least one container, so a proxy that is the only one cannot be an init container.
  const names = objectsAt(objectAt(pod, 'spec'), 'containers').map((each) => nameOf(each));
  return nativeSidecars && (names.length === 0 || names.some((name) => name !== proxyName));
}

function templateData({ request, mesh, stripped }: RenderInput): Value {
  const { config, owner, revision, nativeSidecars, ids, compliancePolicy } = request;
  const proxyConfig = proxyConfigOf(mesh);
  const annotations = objectAt(objectAt(stripped, 'metadata'), 'annotations');
  const fields: Record<string, Value> = {
    TypeMeta: new GoStruct(plainType('v1.TypeMeta'), { Kind: owner.kind, APIVersion: owner.apiVersion }),
    DeploymentMeta: new GoStruct(plainType('types.NamespacedName'), { Namespace: owner.namespace, Name: owner.name }),
    ObjectMeta: podStruct(podType('ObjectMeta'), objectAt(stripped, 'metadata')),
    Spec: podStruct(podType('PodSpec'), objectAt(stripped, 'spec')),
    ProxyConfig: messageStruct(meshType('ProxyConfig'), proxyConfig),
    MeshConfig: messageStruct(meshType('MeshConfig'), config.mesh.config),
    Values: config.values,
    Revision: revision,
    NativeSidecars: nativeSidecars,
    ProxyImage: proxyImage(config.values, proxyConfig, annotations),
    ProxyInitImage: proxyInitImage(config.values, annotations),
    ProxyUID: BigInt(ids?.uid ?? 1337),
    ProxyGID: BigInt(ids?.gid ?? 1337),
    InboundTrafficPolicyMode:
      objectAt(mesh.config, 'inboundTrafficPolicy')['mode'] === 'LOCALHOST' ? 'localhost' : 'passthrough',
    CompliancePolicy: compliancePolicy ?? '',
  };
  return new GoStruct(plainType('inject.SidecarTemplateData'), fields);
}

const plainTypes = new Map<string, StructType>();

/** A struct type whose data are its fields. */
function plainType(name: string): StructType {
  const known = plainTypes.get(name);
  if (known !== undefined) return known;
  const type: StructType = {
    name,
    field: (data, field) => (Object.hasOwn(data, field) ? { value: data[field] as Value } : undefined),
  };
  plainTypes.set(name, type);
  return type;
}
