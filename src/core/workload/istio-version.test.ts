import assert from 'node:assert/strict';
import { test } from 'node:test';
import { minorOf, versionOfImage, versionOfRevision } from './istio-version.ts';

const images: readonly (readonly [image: string, version: string | undefined])[] = [
  ['docker.io/istio/proxyv2:1.26.0', '1.26.0'],
  ['registry.example:5000/istio/pilot:v1.25.12-distroless@sha256:ab', '1.25.12'],
  ['proxyv2:1.27', '1.27.0'],
  ['proxyv2:1.25-alpha.17', undefined],
  ['openshift/proxyv2:2.6', undefined],
  ['registry.example:1.26/proxyv2', undefined],
];
for (const [image, version] of images)
  test(`the version of ${image}`, () => assert.equal(versionOfImage(image), version));

const names: readonly (readonly [name: string, version: string | undefined])[] = [
  ['1-26-0', '1.26.0'],
  ['asm-1-27', '1.27.0'],
  ['asm-11910-9', '1.19.10'],
  ['v1-25-2-canary', '1.25.2'],
  ['canary-1-2', undefined],
  ['stable', undefined],
];
for (const [name, version] of names)
  test(`the version of the revision ${name}`, () => assert.equal(versionOfRevision(name), version));

test('the minor version', () => assert.equal(minorOf('1.26.0'), 26));

test('an image with a million versions before a slash does not block the program', () =>
  assert.equal(versionOfImage(`a${':1.1'.repeat(1e6)}/proxyv2:1.26.0`), '1.26.0'));
