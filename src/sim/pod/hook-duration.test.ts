import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hookDurationOf } from './hook-duration.ts';

const endless = Number.POSITIVE_INFINITY;
const sh = (script: string) => ['sh', '-c', script];
const hooks: readonly (readonly [command: readonly string[], shortestMs: number, longestMs: number])[] = [
  [sh('rm /ready; sleep 3'), 3000, 3000],
  [sh('until [ -f /shared/done ]; do sleep 1; done'), 0, endless],
  [sh('while [ -f /busy ]; do sleep 0.001; done'), 0, endless],
  // Without a state of the files in which it ends, the loop counts once.
  [sh('until [ -f /a ] && [ ! -f /b ]; do sleep 1; done'), 1000, endless],
  [sh('[ -f /busy ] && sleep 20'), 0, endless],
  [sh('if [ "$(cat /role)" = primary ]; then sleep 60; fi'), 0, endless],
  [sh('while [ "$(cat /active || echo 0)" -gt 1 ]; do sleep 1; done'), 0, endless],
  [sh('if [ -f /app.pid ] && [ ! -f /skip ]; then sleep 60; fi'), 0, endless],
  [sh('end=$(date +%s); end=$((end+10)); while [ $(date +%s) -lt $end ]; do sleep 1; done'), 0, endless],
  [sh('[ "$(echo $ROLE)" = primary ] && sleep 60'), 60_000, endless],
  [sh('[ "$(cat /state)" = busy ] && sleep 40; rm -f /state'), 0, endless],
  [sh('echo $(date) >> /log; sleep 5'), 5000, 5000],
  [sh('until [ -f /x ]; do :; done'), 0, endless],
  [sh('while true; do sleep 0.001; done'), endless, endless],
  [sh('while true; do :; done'), endless, endless],
  [sh('while :; do n=$((n+1)); sleep 0.001; done'), 24_999, endless],

  [sh('sleep 60 && nginx -s quit'), 60_000, endless],
  [sh('curl localhost/drain; sleep 45'), 45_000, endless],
  [sh('nginx -s quit'), 0, endless],
  [['/app/drain'], 0, endless],
  [sh('while pgrep nginx; do sleep 1; done'), 0, endless],
  [sh('sleep 35; while killall -0 nginx; do sleep 1; done'), 35_000, endless],
  [sh('sleep 35; until curl localhost/idle; do sleep 1; done'), 35_000, endless],
  [sh('sleep 35; while true; do pgrep nginx || break; sleep 1; done'), 36_000, endless],
  [sh('sleep 35; ps | grep nginx; sleep 2'), 37_000, endless],
  [sh('sleep 35 & wait'), 0, endless],
  [sh('sleep 35; [ "$(ss | wc -l)" -gt 1 ] && sleep 5'), 35_000, endless],
  [sh('sleep 35; kill -QUIT $(cat /nginx.pid)'), 35_000, endless],
  [sh('i=0; while [ $i -lt $DRAIN ]; do sleep 1; i=$((i+1)); done'), 0, endless],
  [sh('n=$((DRAIN+1)); until [ ! $n -gt 1 ]; do sleep 1; n=$((n-1)); done'), 0, endless],
  [sh('echo $HOSTNAME; for n in 1 2; do [ $n = 2 ] && sleep 3; done'), 3000, 3000],
  [sh('> /stop; until [ -f /stop ]; do sleep 1; done; sleep 2'), 2000, 2000],
  [sh('echo a &> /x; sleep 2'), 2000, endless],
  [sh('set -euo pipefail; sleep 35'), 35_000, 35_000],

  [['/bin/sh', '-ec', 'sleep 35'], 35_000, 35_000],
  [['bash', '-lc', 'sleep 35'], 35_000, 35_000],
  [['bash', '-o', 'pipefail', '-c', 'sleep 35'], 35_000, 35_000],
  [['bash', '--norc', '-euo', 'pipefail', '-c', 'sleep 35'], 35_000, 35_000],
  [['/busybox/sh', '-c', 'sleep 35'], 35_000, 35_000],
  [['/usr/bin/env', 'sleep', '35'], 35_000, 35_000],
  [['busybox', 'sleep', '35'], 35_000, 35_000],
];

for (const [command, shortestMs, longestMs] of hooks) {
  test(`the duration of ${command.join(' ')}`, () => {
    const container = { name: 'c', lifecycle: { preStop: { exec: { command } } } };
    assert.deepEqual(hookDurationOf({})(container, 'preStop'), [shortestMs, longestMs]);
  });
}
