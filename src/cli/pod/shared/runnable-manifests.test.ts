import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import type { Io } from '../../shared/io.ts';
import { loadManifests, type ManifestOptions } from './runnable-manifests.ts';

test('the binaryData of a ConfigMap stays binary, so that it gives no variables', async () => {
  const text = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {plain: a}\nbinaryData: {binary: YQ==}\n';
  const io = { stdin: Readable.from([Buffer.from(text)]) } as Partial<Io> as Io;
  const { objects } = await loadManifests(['-'], io, { server: {}, images: 'unknown' } as ManifestOptions);
  assert.deepEqual(objects[0]?.data, { plain: 'a', binary: Uint8Array.of(97) });
});
