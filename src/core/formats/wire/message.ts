// Reads the fields of a complete message by their numbers, with the rules of proto3: the last value of a field counts,
// and a missing field has its default. A field with another wire type is ignored.
import { decodeUtf8 } from '../../std/utf8.ts';
import { type Field, scan } from './scan.ts';

export interface Message {
  /** The last value; undefined if the field is missing. Not a copy. */
  readonly bytes: (number: number) => Uint8Array | undefined;
  /** All values of a repeated field. */
  readonly all: (number: number) => readonly Uint8Array[];
  /** Empty if the field is missing. */
  readonly text: (number: number) => string;
  /** 0 if the field is missing. For int32, int64, uint32, bool and enum, but not for sint; exact up to 2^53. */
  readonly integer: (number: number) => number;
  readonly texts: (number: number) => readonly string[];
  /** A nested message; empty if the field is missing, undefined if it is malformed. */
  readonly message: (number: number) => Message | undefined;
}

/** Undefined if the message is malformed or incomplete. */
export function readMessage(bytes: Uint8Array): Message | undefined {
  const { fields, end } = scan(bytes);
  return end === 'whole' ? messageOf(fields) : undefined;
}

const none = new Uint8Array(0);

function messageOf(fields: readonly Field[]): Message {
  const all = (number: number): Uint8Array[] => {
    const values: Uint8Array[] = [];
    for (const field of fields) if (field.kind === 'bytes' && field.number === number) values.push(field.bytes);
    return values;
  };
  const bytes = (number: number): Uint8Array | undefined => all(number).at(-1);
  const integer = (number: number): number => {
    const field = fields.findLast((each) => each.kind === 'varint' && each.number === number);
    return field?.kind === 'varint' ? Number(BigInt.asIntN(64, field.value)) : 0;
  };
  return {
    bytes,
    all,
    integer,
    text: (number) => decodeUtf8(bytes(number) ?? none),
    texts: (number) => all(number).map(decodeUtf8),
    message: (number) => readMessage(bytes(number) ?? none),
  };
}
