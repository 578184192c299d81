// Downloads a file of known length. An interrupted download continues where it ended.
import { createWriteStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import type { Place } from './place.ts';

interface Destination {
  readonly file: string;
  readonly length: number;
}

/** Rejects if the file is not complete; what has arrived stays for the next call. The content is not verified. */
export async function downloadFile(place: Place, path: string, to: Destination): Promise<void> {
  const present = await sizeOf(to.file);
  if (present === to.length) return;
  const part = await place.get(path, present < to.length ? present : 0);
  if (part === undefined) throw new Error(`${place.name} does not have ${path}`);
  if (part.from !== 0 && part.from !== present)
    throw new Error(`${place.name} sent ${path} from byte ${part.from}, not ${present}`);
  const flags = part.from === 0 ? 'w' : 'a';
  const file = createWriteStream(to.file, { flags });
  // After an early failure the stream still creates the file, while the caller may already remove its folder.
  const closed = new Promise<void>((resolve) => file.once('close', resolve));
  try {
    await pipeline(cutAt(to.length - part.from, part.bytes), file);
  } finally {
    await closed;
  }
  const arrived = await sizeOf(to.file);
  if (arrived < to.length) throw new Error(`${place.name} sent only ${arrived} of ${to.length} bytes of ${path}`);
}

/** A server that sends more than announced must not fill the disk. */
async function* cutAt(length: number, bytes: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let missing = length;
  for await (const chunk of bytes) {
    yield chunk.subarray(0, missing);
    missing -= chunk.length;
    if (missing <= 0) return;
  }
}

/** 0 if the file does not exist. */
export async function sizeOf(file: string): Promise<number> {
  return await stat(file).then(
    ({ size }) => size,
    () => 0,
  );
}
