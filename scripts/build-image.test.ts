// Compares the Dockerfile of the proxy image with the files that are built for it.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { imageFiles, imagePlatforms } from './build-image.ts';

const read = (name: string): readonly string[] =>
  readFileSync(new URL(`../deploy/image/${name}`, import.meta.url), 'utf8')
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'));
const dockerfile = read('Dockerfile');

test('the Dockerfile has exactly these instructions', () => {
  assert.deepEqual(
    dockerfile.map((line) => line.split(' ')[0]),
    ['ARG', 'FROM', 'ARG', 'ARG', 'ENV', 'COPY', 'ENTRYPOINT'],
  );
  // An ARG before FROM is not available after it, and the builder sets TARGETARCH only if it is declared.
  assert.deepEqual(dockerfile.slice(0, 6), [
    'ARG VERSION',
    'FROM istio/proxyv2:${VERSION}',
    'ARG VERSION',
    'ARG TARGETARCH',
    'ENV ISTIO_META_ISTIO_VERSION=${VERSION}',
    'COPY dist/image/${TARGETARCH}/ /',
  ]);
});

test('each platform has a folder, and the build context contains it', () => {
  assert.deepEqual(imagePlatforms, ['amd64', 'arm64']);
  assert.deepEqual(read('Dockerfile.dockerignore'), ['*', '!dist/image']);
});

test('the programs of the entrypoint are copied into the image', () => {
  const command = JSON.parse(dockerfile.at(-1)?.replace('ENTRYPOINT ', '') ?? '[]') as readonly string[];
  const programs = command.filter((word) => word.startsWith('/')).map((path) => path.slice(1));
  assert.deepEqual(programs.toSorted(), imageFiles.filter((path) => path.startsWith('usr/local/bin/')).toSorted());
});
