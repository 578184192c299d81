// KRM functions (ResourceList of config.kubernetes.io/v1): reads the functionConfig, and appends results to the list. All other bytes of
// the list are kept.
import {
  addChange,
  type ByteString,
  type ByteText,
  byteText,
  editedText,
  emptyChange,
  locate,
  noNode,
  readValue,
  transformStream,
  type Value,
} from '../../formats/manifest/index.ts';
import type { Problem } from '../../std/errors.ts';
import { asObject, isObject, valueAt } from '../../std/json.ts';
import type { Named } from './named.ts';

/** The settings of a functionConfig, from `spec`, or from `data` of a ConfigMap. */
export interface FunctionConfig {
  readonly revision: string | undefined;
  /** The texts of rollouts.yml and of the files beside it, by name. */
  readonly files: Readonly<Record<string, string>>;
  /** Settings that are unknown or have a wrong type, such as `spec.revison`. */
  readonly unusable: readonly string[];
}

/** One entry of `results`. */
export interface FunctionResult {
  readonly message: string;
  readonly severity: 'info' | 'warning' | 'error';
  readonly about: Named | undefined;
}

/** Reads the functionConfig. `config` is undefined if the text is not exactly one ResourceList. */
export function resourceListConfig(source: ByteText): {
  readonly config: FunctionConfig | undefined;
  readonly problems: readonly Problem[];
} {
  const lists: (Value | undefined)[] = [];
  let documents = 0;
  const { problems } = transformStream(source, ({ tape }) => {
    documents++;
    const kind = locate(tape, 0, ['kind']);
    if (kind !== noNode && readValue(tape, kind) === 'ResourceList') {
      const config = locate(tape, 0, ['functionConfig']);
      lists.push(config === noNode ? null : readValue(tape, config));
    }
    return [];
  });
  const config = documents === 1 && lists.length === 1 ? readConfig(lists[0]) : undefined;
  return { config, problems };
}

function readConfig(config: Value | undefined): FunctionConfig {
  const text = (...paths: readonly (readonly string[])[]) =>
    paths.map((path) => valueAt(config, path)).find((value) => typeof value === 'string');
  const map = valueAt(config, ['spec', 'rollouts']);
  // JSON is YAML, so a map becomes the text of a file.
  const rollouts = isObject(map)
    ? JSON.stringify(map)
    : text(['spec', 'rollouts'], ['data', 'rollouts.yml'], ['data', 'rollouts']);
  const data = Object.entries(asObject(valueAt(config, ['data'])));
  const files = data.filter((entry): entry is [string, string] => typeof entry[1] === 'string');
  return {
    revision: text(['spec', 'revision'], ['data', 'revision']),
    files: { ...Object.fromEntries(files), ...(rollouts === undefined ? {} : { 'rollouts.yml': rollouts }) },
    unusable: unusableSettings(config),
  };
}

/** Keys of `data` with a dot are names of files. */
function unusableSettings(config: Value | undefined): readonly string[] {
  return ['spec', 'data'].flatMap((part) =>
    Object.entries(asObject(valueAt(config, [part]))).flatMap(([key, value]) => {
      const isKnown = key === 'revision' || key === 'rollouts' || (part === 'data' && key.includes('.'));
      const isMap = part === 'spec' && key === 'rollouts' && isObject(value);
      return isKnown && (typeof value === 'string' || isMap) ? [] : `${part}.${key}`;
    }),
  );
}

/** The list with these results after its existing ones. */
export function withResults(text: ByteString, results: readonly FunctionResult[]): ByteString {
  if (results.length === 0) return text;
  const source = byteText(text);
  const change = emptyChange();
  addChange(change, ['results'], { kind: 'append', items: results.map(plainResult) });
  const { edits } = transformStream(source, () => [{ root: 0, change }]);
  return editedText(source, edits);
}

function plainResult({ message, severity, about }: FunctionResult): Value {
  if (about === undefined) return { message, severity };
  const { apiVersion, kind, name, namespace } = about;
  return {
    message,
    severity,
    resourceRef: { apiVersion, kind, name, ...(namespace === undefined ? {} : { namespace }) },
  };
}
