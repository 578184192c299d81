// Splits a protobuf message into its fields, without copies and without a schema. Also works for the first part of a
// message whose rest has not arrived yet. Groups are not supported, because proto3 has none.
// https://protobuf.dev/programming-guides/encoding

export type Field =
  | { readonly number: number; readonly kind: 'varint'; readonly value: bigint }
  | { readonly number: number; readonly kind: 'fixed64'; readonly value: bigint }
  | { readonly number: number; readonly kind: 'fixed32'; readonly value: number }
  | { readonly number: number; readonly kind: 'bytes'; readonly bytes: Uint8Array };

export interface Scan {
  readonly fields: readonly Field[];
  /**
   * `cut`: the bytes end within a field. If that field has the kind `bytes` and its length is known, its available part is the last of `fields`.
   * `malformed`: `fields` are those before the error.
   */
  readonly end: 'whole' | 'cut' | 'malformed';
}

/** The time is linear in the number of fields, not in the number of bytes. */
export function scan(bytes: Uint8Array): Scan {
  const fields: Field[] = [];
  for (let at = 0; at < bytes.length;) {
    const next = fieldAt(bytes, at);
    if (typeof next === 'string') return { fields, end: next };
    fields.push(next.field);
    if (next.end > bytes.length) return { fields, end: 'cut' };
    at = next.end;
  }
  return { fields, end: 'whole' };
}

interface Found {
  readonly field: Field;
  readonly end: number;
}

function fieldAt(bytes: Uint8Array, at: number): Found | 'cut' | 'malformed' {
  const tag = varintAt(bytes, at);
  if (typeof tag === 'string') return tag;
  const number = Number(tag.value >> 3n);
  if (number < 1 || number > 0x1fff_ffff) return 'malformed';
  switch (Number(tag.value & 7n)) {
    case 0:
      return varintField(bytes, tag.end, number);
    case 1:
      return fixedField(bytes, tag.end, { number, kind: 'fixed64' });
    case 2:
      return bytesField(bytes, tag.end, number);
    case 5:
      return fixedField(bytes, tag.end, { number, kind: 'fixed32' });
    default:
      return 'malformed';
  }
}

function varintField(bytes: Uint8Array, at: number, number: number): Found | 'cut' | 'malformed' {
  const read = varintAt(bytes, at);
  return typeof read === 'string' ? read : { field: { number, kind: 'varint', value: read.value }, end: read.end };
}

function fixedField(
  bytes: Uint8Array,
  at: number,
  { number, kind }: { readonly number: number; readonly kind: 'fixed32' | 'fixed64' },
): Found | 'cut' {
  const end = at + (kind === 'fixed32' ? 4 : 8);
  if (end > bytes.length) return 'cut';
  const view = new DataView(bytes.buffer, bytes.byteOffset + at);
  if (kind === 'fixed32') return { field: { number, kind, value: view.getUint32(0, true) }, end };
  return { field: { number, kind, value: view.getBigUint64(0, true) }, end };
}

/** Protobuf's maximum size of a message. */
const maxBytes = 2n ** 31n;

function bytesField(bytes: Uint8Array, at: number, number: number): Found | 'cut' | 'malformed' {
  const length = varintAt(bytes, at);
  if (typeof length === 'string') return length;
  if (length.value >= maxBytes) return 'malformed';
  const end = length.end + Number(length.value);
  return { field: { number, kind: 'bytes', bytes: bytes.subarray(length.end, end) }, end };
}

const maxVarintBytes = 10;

function varintAt(
  bytes: Uint8Array,
  start: number,
): { readonly value: bigint; readonly end: number } | 'cut' | 'malformed' {
  let small = 0;
  let large = 0n;
  for (let i = 0; i < maxVarintBytes; i++) {
    const byte = bytes[start + i];
    if (byte === undefined) return 'cut';
    // BigInt is slow, so the first four bytes, which are enough for nearly all values, are read as a number.
    if (i < 4) small |= (byte & 0x7f) << (7 * i);
    else large |= BigInt(byte & 0x7f) << BigInt(7 * i);
    if (byte < 0x80) return { value: BigInt.asUintN(64, large | BigInt(small)), end: start + i + 1 };
  }
  return 'malformed';
}
