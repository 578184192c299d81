import assert from 'node:assert/strict';
import { test } from 'node:test';
import { countOthers } from './observed.ts';
import { example, podOf } from './testing/example.ts';

test('further ReplicaSets do not make the count of other pods read each pod again', () => {
  const readsWith = (further: number): number => {
    let reads = 0;
    const other = new Proxy(podOf('other'), {
      get: (...read) => {
        reads++;
        return Reflect.get(...read);
      },
    });
    const { pod, set, replicas } = example({ others: [other] });
    const sets = Array.from({ length: further }, (_, i) => ({ ...set, metadata: { ...set.metadata, name: `${i}` } }));
    assert.equal(countOthers(pod, { ...replicas, sets: [set, ...sets] }), 1);
    return reads;
  };
  assert.equal(readsWith(100), readsWith(0));
});
