import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isImageOf } from '../../core/workload/index.ts';
import { decidingImage } from './deciding-image.ts';

const images = ['a/proxyv2:1.25.2', 'b/proxyv2:1.25.2', 'proxyv2:1.25.10', 'proxyv2:1.26.0', 'proxyv2:own'];

test('the deciding image has a version exactly if both images have it', () => {
  const pairs = images.flatMap((one) => images.map((other) => [one, other] as const));
  for (const [one, other] of pairs)
    for (const version of ['1.25.2', '1.25.10', '1.26.0'])
      assert.equal(
        isImageOf(decidingImage(one, other) ?? '', version),
        isImageOf(one, version) && isImageOf(other, version),
        `${one} and ${other} for ${version}`,
      );
});
