// Injects the workloads of one source, and collects warnings and problems.
import { goJson, goYaml } from '../../core/formats/gotemplate/index.ts';
import {
  allDuplicateKeys,
  type Edit,
  editedText,
  hiddenBreaks,
  listItems,
  type ParsedDocument,
  readValue,
  toByteString,
  transformStream,
} from '../../core/formats/manifest/index.ts';
import type { Fleet } from '../../core/rollout/fleet/index.ts';
import { leftEncrypted } from '../../core/rollout/mutate/index.ts';
import { revisionTrouble } from '../../core/rollout/spec/index.ts';
import {
  InjectError,
  type InjectorConfig,
  injectWorkload,
  type JsonObject,
  type ProxyConfigs,
  skippedWorkload,
  UnknownTemplateError,
  type WorkloadRequest,
  type WorkloadResult,
} from '../../core/sidecar/inject/index.ts';
import { type Problem, UsageError } from '../../core/std/errors.ts';
import { asObject, isObject, type JsonValue, textAt, valueAt } from '../../core/std/json.ts';
import { type KindTable, revisionKey, revisionName, templatePath } from '../../core/workload/index.ts';
import type { Source } from '../mutate/sources.ts';
import { discoveryOf } from './config.ts';
import type { InjectFlags } from './flags.ts';
import { refusalWarnings } from './namespace-rules.ts';
import { isNative, lifecycleOf } from './proxy-settings.ts';

/** What the injection of all sources shares, and its results. */
export interface InjectState {
  readonly flags: InjectFlags;
  readonly fleet: Fleet | undefined;
  readonly kinds: KindTable;
  readonly configOf: (revision: string) => InjectorConfig;
  readonly proxyConfigs: ProxyConfigs;
  /** The objects of all sources that restrict the pods of a namespace. */
  readonly rules: readonly JsonObject[];
  readonly problems: Problem[];
  readonly messages: string[];
  readonly counts: { injected: number; workloads: number };
}

/** The source as a byte string, with injected documents. */
export function injectSource(source: Source, state: InjectState): string {
  const edits: Edit[] = [];
  const documents: string[] = [];
  const { problems } = transformStream(source, (document) => {
    const { start, end, number } = document;
    const value = readValue(document.tape, 0) as JsonObject | null | undefined;
    if (value === undefined) {
      state.problems.push(tooLarge(source, number));
      return [];
    }
    const place: Place = { source, document: number, state };
    const result = value === null ? undefined : injectDocument(value, place);
    const encrypted = result === value ? undefined : leftEncrypted(document, { root: 0 });
    if (encrypted !== undefined)
      state.problems.push({ ...encrypted, severity: 'error', file: source.name, document: number });
    const isJson = source.slice(start, end).trimStart().startsWith('{');
    const isRewritten = state.flags.output !== undefined || result !== value;
    if (isRewritten) reportChangedValues(document, isJson, place);
    const format = state.flags.output ?? (isJson ? 'json' : 'yaml');
    if (state.flags.output !== undefined) documents.push(write(result ?? value, format, place));
    else if (result !== undefined && result !== value) {
      // The comments above the document stay, because Helm writes there which file it comes from.
      const at = start + (format === 'yaml' ? (leading.exec(source.slice(start, end))?.[0].length ?? 0) : 0);
      edits.push({ at, remove: end - at, insert: write(result, format, place) });
    }
    return [];
  });
  for (const problem of problems) state.problems.push({ ...problem, file: source.name });
  if (state.flags.output === undefined) return editedText(source, edits);
  return documents.join(state.flags.output === 'yaml' ? '---\n' : '');
}

/** Reports the values that kubectl may read differently after the document is rewritten. */
function reportChangedValues(document: ParsedDocument, isJson: boolean, { source, state }: Place): void {
  const { start, end, number } = document;
  if (!isJson && source.slice(start, end).search(hiddenBreaks) !== -1)
    state.problems.push({ ...hiddenBreak, file: source.name, document: number });
  state.messages.push(...duplicateWarnings(document, source));
}

const mostDuplicates = 10;

/** Rewriting keeps only one value of a duplicate key. */
function duplicateWarnings({ tape, number }: ParsedDocument, { name }: Source): readonly string[] {
  return allDuplicateKeys(tape)
    .slice(0, mostDuplicates)
    .map(
      ({ text }) =>
        `${name}: warning: document ${number}: the key ${JSON.stringify(text)} is duplicated; check its value in the output`,
    );
}

/** Inside a string, kubectl drops the indentation after such a character, so rewriting the document would change the value. */
const hiddenBreak = {
  code: 'hidden-line-break',
  severity: 'error',
  message:
    'a string has a Unicode line separator (U+0085, U+2028, U+2029), which kubectl and YAML 1.2 read differently',
  hint: 'escape it in double quotes, or give the manifest as JSON',
} as const;

function tooLarge({ name }: Source, document: number): Problem {
  return {
    code: 'too-many-aliases',
    severity: 'error',
    message: 'the document has more than a million values with its aliases resolved',
    hint: 'replace the aliases, or leave the document out',
    file: name,
    document,
  };
}

/** Lines of comments and blank ones before the first content. */
const leading = /^(?:[ \t]*(?:#[^\n]*)?\n)*/;

interface Place {
  readonly source: Source;
  readonly document: number;
  readonly state: InjectState;
}

/** The injected document; the same object if nothing changes. */
function injectDocument(object: JsonObject, place: Place): JsonObject {
  const items = listItems(object);
  if (items === undefined) return injectObject(object, place);
  const injected = items.map((item) => (isObject(item) ? injectObject(item, place) : item));
  return injected.every((item, i) => item === items[i]) ? object : { ...object, items: injected };
}

function injectObject(object: JsonObject, place: Place): JsonObject {
  const { source, document, state } = place;
  if (templatePath(state.kinds, object) === undefined) return object;
  const excluded = excludedNamespace(object, state);
  if (excluded !== undefined) {
    state.counts.workloads++;
    report(place, object, 'note', `not injected (fairway.yml excludes the namespace ${excluded})`);
    return object;
  }
  try {
    const result = resultFor(object, state);
    if (result.kind === 'other') return object;
    state.counts.workloads++;
    if (result.kind === 'skipped') report(place, object, 'note', `not injected (${result.because})`);
    const warn = (warning: string): void => report(place, object, 'warning', warning);
    result.warnings.forEach(warn);
    if (result.kind === 'skipped' || isRefused(object, place)) return object;
    state.counts.injected++;
    [...revisionWarnings(object, state), ...refusalsOf(object, result.object, state)].forEach(warn);
    return result.object;
  } catch (error) {
    if (!(error instanceof InjectError)) throw error;
    const message = `${nameOf(object)}: ${error.message}`;
    const hint = error instanceof UnknownTemplateError && state.flags.template === undefined ? ownTemplate : undefined;
    const more = hint === undefined ? {} : { hint };
    state.problems.push({ code: 'inject-refused', severity: 'error', message, file: source.name, document, ...more });
    return object;
  }
}

/** `fairway mutate` gives no label to a workload outside the mesh, and the revision `default` may have no image. */
function resultFor(object: JsonObject, state: InjectState): WorkloadResult {
  try {
    return injectWorkload(requestFor(object, state));
  } catch (error) {
    const { namespace = '', compat = 'fairway' } = state.flags;
    const skipped = error instanceof UsageError && skippedWorkload({ object, kinds: state.kinds, namespace, compat });
    if (!skipped) throw error;
    return skipped;
  }
}

/** Istio's injector does not know fairway.yml. */
function excludedNamespace(object: JsonObject, { flags, fleet }: InjectState): string | undefined {
  const namespace = textAt(asObject(object['metadata']), 'namespace') || flags.namespace;
  if (namespace === undefined || flags.compat === 'istio') return undefined;
  return fleet?.exclude.some(({ matches }) => matches(namespace)) === true ? namespace : undefined;
}

/** Reports a revision that `--revision` does not accept either. A workload without a label has the revision `default`. */
function isRefused(object: JsonObject, { source, document, state }: Place): boolean {
  const { flags, fleet, problems } = state;
  const revision = revisionOf(object, state);
  // These two files name the control plane.
  const isNamed = revision === '' && flags.template !== undefined && flags.meshConfig !== undefined;
  const trouble =
    otherValues(revision, state) ?? (isNamed ? undefined : revisionTrouble(revisionName(revision), fleet));
  if (trouble === undefined) return false;
  const message = `${nameOf(object)}: ${trouble.message}`;
  const more = revision === '' ? { hint: 'label the workload with fairway mutate first, or give --revision' } : {};
  problems.push({ ...trouble, ...more, severity: 'error', message, file: source.name, document });
  return true;
}

/** The proxy would use the control plane of the values, and its annotation would name another one. */
function otherValues(revision: string, state: InjectState): Pick<Problem, 'code' | 'message' | 'hint'> | undefined {
  const own = revisionName(revisionOfValues(revision, state));
  if (own === revisionName(revision)) return undefined;
  return {
    code: 'inject-refused',
    message: `the injector’s values are those of revision ${own}, not of ${revisionName(revision)}`,
    hint: `give the files of that revision; if it is a revision tag for ${own}, give --revision ${own}`,
  };
}

function revisionWarnings(object: JsonObject, state: InjectState): readonly string[] {
  return [...otherLabel(object, state), ...otherControlPlane(object, state)];
}

function otherControlPlane(object: JsonObject, state: InjectState): readonly string[] {
  const revision = revisionOf(object, state);
  const address = textAt(asObject(state.configOf(revision).mesh.config['defaultConfig']), 'discoveryAddress') ?? '';
  const isIstiod = /^istiod[^.]*\.[^.]+\.svc\b/.test(address);
  if (!isIstiod || address.split('.')[0] === discoveryOf(revision, state.fleet).split('.')[0]) return [];
  return [
    `the proxy of ${revisionName(revision)} uses ${address}, the control plane of another revision; give --mesh-config and --revision of the same revision`,
  ];
}

/** At the creation of the pod, the webhook that the label selects replaces the proxy. */
function otherLabel(object: JsonObject, { flags: { revision, compat }, kinds }: InjectState): readonly string[] {
  const label = revisionLabelOf(object, kinds);
  if (revision === undefined || label === undefined || label === revision || compat === 'istio') return [];
  return [
    `the label ${revisionKey} of the pods is ${label}, so ${label} injects its own proxy instead of that of ${revision}; change the label first: fairway mutate --revision ${revision}`,
  ];
}

const ownTemplate =
  'Fairway’s own template is only for sidecars: give the ConfigMap of istiod’s injector with --template, for example istio-sidecar-injector-1-25-2';

/** With `--compat istio` there are only Istio's warnings. */
function refusalsOf(
  before: JsonObject,
  after: JsonObject,
  { flags, fleet, kinds, rules }: InjectState,
): readonly string[] {
  if (flags.compat === 'istio') return [];
  const { namespace = '' } = flags;
  return refusalWarnings(before, after, { rules, kinds, namespace, kubernetesMinor: fleet?.kubernetesMinor });
}

function requestFor(object: JsonObject, state: InjectState): WorkloadRequest {
  const { flags, fleet, kinds, proxyConfigs } = state;
  const revision = revisionOf(object, state);
  return {
    config: state.configOf(revision),
    revision,
    object,
    kinds,
    namespace: flags.namespace ?? '',
    nativeSidecars: isNative(flags, fleet, revision),
    compat: flags.compat ?? 'fairway',
    lifecycle: lifecycleOf(fleet),
    proxyConfigs,
    ...(flags.compliancePolicy === undefined ? {} : { compliancePolicy: flags.compliancePolicy }),
  };
}

function revisionOf(object: JsonObject, state: InjectState): string {
  return state.flags.revision ?? revisionLabelOf(object, state.kinds) ?? revisionOfValues('', state);
}

/** Istio's chart writes its revision into the values. Values without one fit each revision. */
function revisionOfValues(revision: string, { configOf }: InjectState): string {
  return textAt(configOf(revision).values, 'revision') ?? revision;
}

/** The revision label of the object's pod template. */
function revisionLabelOf(object: JsonObject, kinds: KindTable): string | undefined {
  const template = templatePath(kinds, object);
  const label = template && valueAt<JsonValue>(object, [...template, 'metadata', 'labels', revisionKey]);
  return typeof label === 'string' ? label : undefined;
}

function nameOf(object: JsonObject): string {
  const name = valueAt<JsonValue>(object, ['metadata', 'name']);
  return `${typeof object['kind'] === 'string' ? object['kind'] : 'object'}/${typeof name === 'string' ? name : ''}`;
}

function report(
  { source, document, state }: Place,
  object: JsonObject,
  severity: 'note' | 'warning',
  text: string,
): void {
  state.messages.push(`${source.name}: ${severity}: document ${document}: ${nameOf(object)}: ${text}`);
}

function write(value: JsonObject | null, format: 'yaml' | 'json', { source, document, state }: Place): string {
  const text = format === 'yaml' ? goYaml(value) : goJson(value, { indent: 2, raw: true })?.concat('\n');
  const [message, hint] = ['the document has .inf or .nan, which Kubernetes cannot read', 'put the value in quotes'];
  if (text === undefined)
    state.problems.push({ code: 'inject-refused', severity: 'error', message, hint, file: source.name, document });
  return toByteString(text ?? '');
}
