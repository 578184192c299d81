import assert from 'node:assert/strict';
import { test } from 'node:test';
import { preStopSeconds } from './pre-stop-seconds.ts';

const rows: readonly (readonly [command: string[], seconds: number])[] = [
  [['/bin/sleep', '20'], 20],
  [['sh', '-c', 'sleep 1.5m'], 90],
  [['sh', '-c', 'sleep "20s" && stop'], 20],
  [['sh', '-c', 'sleep 2\nsleep 3\n'], 5],
  [['sleep', '20', '20'], 40],
  [['sh', '-c', 'sleep "1m" 30s; stop 5'], 90],
  [['sh', '-c', 'sleep 5 2>/dev/null'], 5],
  [['sh', '-c', 'sleep 5\n7z'], 5],
  [['stop', '--sleep', '500'], 0],
  [['sh', '-c', 'sleep 1; if a; then sleep 20; elif b; then sleep 3; else sleep 10; fi; sleep 2'], 23],
  [['sh', '-c', 'if a; then sleep 5; if b; then sleep 1; else sleep 4; fi; fi'], 9],
  [['usleep', '500'], 0],
];
for (const [command, seconds] of rows)
  test(`the hook ${JSON.stringify(command)} counts as ${seconds} s`, () =>
    assert.equal(preStopSeconds({ lifecycle: { preStop: { exec: { command } } } }), seconds));
