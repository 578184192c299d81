import assert from 'node:assert/strict';
import { test } from 'node:test';
import { unevictable } from './index.ts';

const selector = { matchLabels: { app: 'web' } };
const rows: readonly (readonly [spec: object, replicas: readonly (number | undefined)[], isStuck: boolean])[] = [
  [{ selector, maxUnavailable: 0 }, [3], true],
  [{ selector, maxUnavailable: '0%' }, [3], true],
  [{ selector, maxUnavailable: '1%' }, [3], false],
  [{ selector, minAvailable: 1 }, [1], true],
  [{ selector, minAvailable: 1 }, [2], false],
  [{ selector, minAvailable: 1 }, [undefined], false],
  [{ selector, minAvailable: 1 }, [1, 1], false],
  [{ selector, minAvailable: '50%' }, [1], true],
  [{ selector, minAvailable: '100%' }, [undefined], true],
  [{ selector, minAvailable: '100%' }, [0], false],
  [{ selector: {}, maxUnavailable: 0 }, [1], true],
  [{ maxUnavailable: 0 }, [1], false],
  [{ selector: { matchLabels: { app: 'db' } }, maxUnavailable: 0 }, [1], false],
  [{ selector }, [1], true],
];
for (const [spec, replicas, isStuck] of rows)
  test(`a PodDisruptionBudget ${JSON.stringify(spec)} for ${replicas.join(' + ')} pods`, () => {
    const workloads = replicas.map((each) => ({ namespace: 'shop', pod: { labels: { app: 'web' } }, replicas: each }));
    const budget = JSON.parse(JSON.stringify({ metadata: { namespace: 'shop' }, spec }));
    assert.equal(unevictable(workloads, [budget]).size, isStuck ? workloads.length : 0);
  });

test('pods with two PodDisruptionBudgets cannot be evicted', () => {
  const workload = { namespace: 'shop', pod: { labels: { app: 'web' } }, replicas: 3 };
  const budgets = [selector, {}].map((each) => ({ metadata: {}, spec: { selector: each, maxUnavailable: 1 } }));
  assert.equal(unevictable([workload], budgets, 'shop').size, 1);
});

test('a PodDisruptionBudget counts in its namespace only', () => {
  const workload = { namespace: 'shop', pod: undefined, replicas: 1 };
  assert.equal(unevictable([workload], [{ metadata: {}, spec: { selector: {}, maxUnavailable: 0 } }]).size, 0);
});

test('a namespace with too many budgets and workloads has only its first budgets compared', () => {
  const each = (namespace: string, app: string) => ({ namespace, pod: { labels: { app } }, replicas: 1 });
  const budgetOf = ({ namespace, pod }: ReturnType<typeof each>) => ({
    metadata: { namespace },
    spec: { selector: { matchLabels: pod.labels }, maxUnavailable: 0 },
  });
  const workloads = [...Array.from({ length: 2000 }, (_, i) => each('large', `${i}`)), each('shop', 'web')];
  const found = [...unevictable(workloads, workloads.map(budgetOf))];
  assert.deepEqual([found.length, found.at(-1)?.namespace], [501, 'shop']);
});
