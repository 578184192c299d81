// Reads and changes a Wasm filter that an EnvoyFilter gives as JSON (google.protobuf.Struct) instead of as a message.
import { encode, type Message, readMessage, rewrite } from '../../formats/wire/index.ts';
import { parseDurationMs } from '../../std/duration.ts';

export const typedStructType = 'type.googleapis.com/udpa.type.v1.TypedStruct';

/** Numbers of the fields of google.protobuf.Value. */
const [textField, boolField, structField] = [3, 4, 5];
const pathToCode = ['config', 'vm_config', 'code'] as const;

export interface StructRemote {
  readonly url: string;
  readonly sha256: string;
  readonly timeoutMs: number | undefined;
  /** Whether requests pass if the module fails. */
  readonly passes: boolean;
}

/** Undefined without a remote module. */
export function remoteInStruct(struct: Message | undefined): StructRemote | undefined {
  const valueAt = (...path: readonly string[]): Message | undefined => findValue(struct, path);
  const textAt = (...path: readonly string[]): string => valueAt(...path)?.text(textField) ?? '';
  const remote = [...pathToCode, 'remote'];
  if (valueAt(...remote) === undefined) return undefined;
  const policy = textAt('config', 'failure_policy');
  return {
    url: textAt(...remote, 'http_uri', 'uri'),
    sha256: textAt(...remote, 'sha256'),
    timeoutMs: parseDurationMs(textAt(...remote, 'http_uri', 'timeout')),
    passes: policy === '' ? valueAt('config', 'fail_open')?.integer(boolField) === 1 : policy === 'FAIL_OPEN',
  };
}

/** The struct with the module in this file. */
export function structWithLocalModule(struct: Uint8Array, filename: string): Uint8Array {
  const objectOf = (key: string, value: Uint8Array) => encode([structField, encode([1, encode([1, key], [2, value])])]);
  return withValue(struct, pathToCode, objectOf('local', objectOf('filename', encode([textField, filename]))));
}

function findValue(struct: Message | undefined, [key = '', ...rest]: readonly string[]): Message | undefined {
  const entry = struct?.all(1).find((each) => hasKey(each, key));
  const value = entry && readMessage(entry)?.message(2);
  return rest.length === 0 ? value : findValue(value?.message(structField), rest);
}

function withValue(struct: Uint8Array, [key = '', ...rest]: readonly string[], value: Uint8Array): Uint8Array {
  const change = (old: Uint8Array): Uint8Array | undefined =>
    rest.length === 0 ? value : rewrite(old, structField, (inner) => withValue(inner, rest, value));
  return rewrite(struct, 1, (entry) => (hasKey(entry, key) ? rewrite(entry, 2, change) : entry)) ?? struct;
}

/** Protobuf's JSON has two names for each field: `vm_config` and `vmConfig`. */
function hasKey(entry: Uint8Array, key: string): boolean {
  const found = readMessage(entry)?.text(1);
  return found === key || found === key.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
}
