import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProxyHistory, usualHostPolicy } from './index.ts';

const minuteMs = 60_000;
const crash = { kind: 'exited', revision: 'new', because: '', isCrash: true } as const;

test('a crash of the revision that serves counts for an hour', () => {
  const history = new ProxyHistory(usualHostPolicy, 0);
  for (const minutes of [0, 30]) history.record(crash, 'new', minutes * minuteMs);
  assert.deepEqual(
    [59, 60, 90].map((minutes) => history.countCrashes('new', minutes * minuteMs)),
    [2, 1, undefined],
  );
});

test('a restart by a person, a failed change and the crashes of an earlier attempt do not count', () => {
  const history = new ProxyHistory(usualHostPolicy, 0);
  history.record(crash, 'new', 0);
  history.record(crash, 'old', 1);
  history.record({ kind: 'exited', revision: 'new', because: 'its agent is shutting down' }, 'new', 2);
  assert.equal(history.countCrashes('new', 3), undefined);
});

test('an outage is reported every two minutes', () => {
  const history = new ProxyHistory(usualHostPolicy, 0);
  const minutes = [1, 2, 3, 4, 5, 6].filter((minute) => history.isUnserved(minute <= 2, minute * minuteMs));
  assert.deepEqual(minutes, [4, 6]);
});
