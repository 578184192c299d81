import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ageMs, type ChainEnd, type LastDeploy, lastDeploy } from './deploy-age.ts';
import type { OwnerRecord, OwnerReference, Stamp } from './owner.ts';

const day = 86_400_000;
const now = 1000 * day;
const top: ChainEnd = { kind: 'top' };
const reference: OwnerReference = { group: 'example.org', kind: 'Fleet', name: 'f', uid: 'f' };

const ago = (days: number): number => now - days * day;
const owner = (
  kind: string,
  days: number,
  rest: { group?: string; stamp?: Stamp; specWrittenMs?: number } = {},
): OwnerRecord => ({
  group: kind.includes('Job') ? 'batch' : 'apps',
  namespace: 'n',
  kind,
  name: 'x',
  uid: kind,
  createdMs: ago(days),
  ...rest,
});

const rows: readonly (readonly [string, Parameters<typeof lastDeploy>[0], LastDeploy])[] = [
  ['a bare pod was deployed now', { chain: [], end: top }, { kind: 'at', atMs: now, by: 'bare-pod' }],
  [
    'a Deployment without ReplicaSets: its creation counts',
    { chain: [owner('Deployment', 30)], end: top },
    { kind: 'at', atMs: ago(30), by: 'created' },
  ],
  [
    'a Deployment: its newest ReplicaSet counts, not the one that owns the pod',
    { chain: [owner('ReplicaSet', 40), owner('Deployment', 900)], newestRolloutMs: ago(2), end: top },
    { kind: 'at', atMs: ago(2), by: 'rollout' },
  ],
  [
    'a recreated Deployment that adopted older ReplicaSets: its creation counts',
    { chain: [owner('ReplicaSet', 60), owner('Deployment', 1)], newestRolloutMs: ago(60), end: top },
    { kind: 'at', atMs: ago(1), by: 'created' },
  ],
  [
    'a stamp takes precedence over newer ReplicaSets, because a restart is not a deploy',
    {
      chain: [owner('Deployment', 900, { stamp: { atMs: ago(100), writtenMs: ago(100) } })],
      newestRolloutMs: ago(1),
      end: top,
    },
    { kind: 'at', atMs: ago(100), by: 'stamp' },
  ],
  [
    'an old stamp that was written recently: an old build was deployed again',
    {
      chain: [owner('Deployment', 900, { stamp: { atMs: ago(60), writtenMs: ago(1) } })],
      newestRolloutMs: ago(50),
      end: top,
    },
    { kind: 'at', atMs: ago(1), by: 'stamp-written' },
  ],
  [
    'a stamp without a recorded time of writing',
    { chain: [owner('Deployment', 900, { stamp: { atMs: ago(60) } })], end: top },
    { kind: 'at', atMs: ago(60), by: 'stamp' },
  ],
  [
    'a stamp that is ahead of the clock does not count',
    {
      chain: [owner('Deployment', 900, { stamp: { atMs: ago(-1), writtenMs: ago(60) } })],
      newestRolloutMs: ago(60),
      end: top,
    },
    { kind: 'at', atMs: ago(60), by: 'rollout' },
  ],
  [
    'a CronJob: the last write of its spec counts, not its Job',
    { chain: [owner('Job', 0), owner('CronJob', 300, { specWrittenMs: ago(20) })], end: top },
    { kind: 'at', atMs: ago(20), by: 'spec-written' },
  ],
  [
    'a CronJob without managedFields',
    { chain: [owner('Job', 0), owner('CronJob', 300)], end: top },
    { kind: 'at', atMs: ago(300), by: 'created' },
  ],
  [
    'a Deployment that was scaled: no deploy',
    { chain: [owner('Deployment', 900, { specWrittenMs: ago(1) })], newestRolloutMs: ago(30), end: top },
    { kind: 'at', atMs: ago(30), by: 'rollout' },
  ],
  [
    'a custom kind with ReplicaSets: the newest one counts',
    {
      chain: [owner('Rollout', 900, { group: 'argoproj.io', specWrittenMs: ago(1) })],
      newestRolloutMs: ago(30),
      end: top,
    },
    { kind: 'at', atMs: ago(30), by: 'rollout' },
  ],
  [
    'a custom kind without ReplicaSets: the last write of its spec counts',
    { chain: [owner('Fleet', 900, { group: 'example.org', specWrittenMs: ago(5) })], end: top },
    { kind: 'at', atMs: ago(5), by: 'spec-written' },
  ],
  ['an unknown owner', { chain: [], end: { kind: 'missing', reference } }, { kind: 'unknown', reference }],
  [
    'a known ReplicaSet of an unknown Deployment',
    { chain: [owner('ReplicaSet', 40)], end: { kind: 'missing', reference } },
    { kind: 'unknown', reference },
  ],
  [
    'an owner whose kind is not watched: the time when it was first seen counts',
    { chain: [], end: { kind: 'unwatched', reference, firstSeenMs: ago(3) } },
    { kind: 'at', atMs: ago(3), by: 'first-sight' },
  ],
  [
    'a new Deployment whose own owner was first seen long ago',
    {
      chain: [owner('ReplicaSet', 1), owner('Deployment', 1)],
      newestRolloutMs: ago(1),
      end: { kind: 'unwatched', reference, firstSeenMs: ago(90) },
    },
    { kind: 'at', atMs: ago(1), by: 'created' },
  ],
];
for (const [name, facts, expected] of rows) test(name, () => assert.deepEqual(lastDeploy(facts, now), expected));

test('a deploy in the future has age 0', () => {
  assert.equal(ageMs({ atMs: now + 5000 }, now), 0);
  assert.equal(ageMs({ atMs: now - 5000 }, now), 5000);
});

test('the last deploy is unknown while the copy of the workload is behind', () => {
  const workload = { group: 'apps', kind: 'StatefulSet', namespace: 'shop', name: 'db', uid: 'db', createdMs: 0 };
  assert.equal(lastDeploy({ chain: [workload], end: { kind: 'top' }, isBehind: true }, 1).kind, 'unknown');
});

test('a new stamp counts if it has arrived only with the ReplicaSet', () => {
  const web = { group: 'apps', namespace: 'shop', name: 'web', uid: 'web', createdMs: 0 };
  const chain = [
    { ...web, kind: 'ReplicaSet', stamp: { atMs: 20, writtenMs: 30 } },
    { ...web, kind: 'Deployment', stamp: { atMs: 10 } },
  ];
  assert.deepEqual(lastDeploy({ chain, end: { kind: 'top' } }, 40), { kind: 'at', atMs: 20, by: 'stamp' });
});
