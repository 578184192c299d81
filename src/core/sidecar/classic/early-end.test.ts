import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../std/json.ts';
import { earlyEndRisks } from './early-end.ts';

const hook = (script: string) => ({ lifecycle: { preStop: { exec: { command: ['sh', '-c', script] } } } });
const config = (value: string) => ({ env: [{ name: 'PROXY_CONFIG', value }] });

const rows: readonly (readonly [what: string, proxy: JsonObject, isRefused: boolean])[] = [
  ['a long terminationDrainDuration', config('{"terminationDrainDuration":"70s"}'), true],
  ['a long drainDuration', config('{"drainDuration":"60s"}'), false],
  ['a hook that delays the drain', hook('sleep 15'), false],
  ['a hook that starts the drain', hook("pilot-agent request POST 'drain_listeners?graceful'; sleep 70"), true],
];

for (const [what, proxy, isRefused] of rows)
  test(`a proxy with ${what} ${isRefused ? 'refuses' : 'accepts'} connections during a hook of 60 s`, () => {
    const risks = earlyEndRisks({ spec: {}, proxy, apps: [hook('sleep 60')], sidecars: [] });
    assert.equal(
      risks.some(({ message }) => message.includes('refuses new inbound')),
      isRefused,
    );
  });
