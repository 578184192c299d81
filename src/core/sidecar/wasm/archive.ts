// Detects the format of a downloaded module, and finds a file in a tar archive.
import { decodeUtf8 } from '../../std/utf8.ts';

export type Format = 'wasm' | 'gzip' | 'tar' | 'unknown';

/** Compares the magic numbers. A Wasm module has at least eight bytes. */
export function detectFormat(bytes: Uint8Array): Format {
  const begins = (...magic: readonly number[]): boolean => magic.every((byte, i) => bytes[i] === byte);
  if (bytes.length >= 8 && begins(0x00, 0x61, 0x73, 0x6d)) return 'wasm';
  if (begins(0x1f, 0x8b)) return 'gzip';
  return decodeUtf8(bytes.subarray(257, 262)) === 'ustar' ? 'tar' : 'unknown';
}

const block = 512;

/**
 * The file with that name in any folder, or the first file if `name` is undefined. Undefined if it is missing or
 * incomplete. Not a copy.
 */
export function fileInTar(tar: Uint8Array, name: string | undefined): Uint8Array | undefined {
  for (let at = 0; at + block <= tar.length && tar[at] !== 0;) {
    const path = textAt(tar, at, 100);
    const size = Number.parseInt(textAt(tar, at + 124, 12), 8);
    if (!Number.isSafeInteger(size) || size < 0) return undefined;
    const begin = at + block;
    const isFile = [0x30, 0].includes(tar[at + 156] ?? -1);
    if (isFile && (name === undefined || path.split('/').at(-1) === name))
      return begin + size <= tar.length ? tar.subarray(begin, begin + size) : undefined;
    at = begin + Math.ceil(size / block) * block;
  }
  return undefined;
}

function textAt(bytes: Uint8Array, at: number, length: number): string {
  const field = bytes.subarray(at, at + length);
  const end = field.indexOf(0);
  return decodeUtf8(end === -1 ? field : field.subarray(0, end)).trim();
}
