import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../std/json.ts';
import { earlyEndRisks } from './early-end.ts';
import { proxyOrderRisks } from './risks.ts';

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
      risks.some(({ message }) => message.includes('refuses new')),
      isRefused,
    );
  });

for (const [script, seconds] of [
  ['pilot-agent request --debug-port=15020 POST drain', undefined],
  ["pilot-agent request POST 'drain_listeners?inboundonly&graceful'; sleep 65", '45'],
  ["pilot-agent request POST 'drain_listeners?graceful&skip_exit'", undefined],
  ['sleep 3; curl -X POST localhost:15000/drain_listeners?inboundonly; sleep 65', '3'],
  ['curl -X POST http://localhost:15000/drain_listeners?inboundonly&graceful; sleep 65', '0'],
  ['sleep 2; curl -X POST localhost:15020/quitquitquit', '2'],
  ['wait-for-app; curl -X POST localhost:15020/quitquitquit', undefined],
] as const)
  test(`when a native proxy refuses connections with the hook ${script}`, () => {
    const proxy = { name: 'istio-proxy', restartPolicy: 'Always', ...hook(script) };
    const [risk] = proxyOrderRisks({ initContainers: [proxy], containers: [hook('sleep 60')] });
    assert.equal(risk?.message.split(' ').at(-2), seconds);
  });

test("a hook that closes outbound listeners is reported although the application's hook has ended", () => {
  const counts = ['quitquitquit', 'drain_listeners', 'drain_listeners?inboundonly'].map((path) => {
    const proxy = {
      name: 'istio-proxy',
      restartPolicy: 'Always',
      ...hook(`sleep 2; pilot-agent request POST ${path}`),
    };
    return proxyOrderRisks({ initContainers: [proxy], containers: [hook('sleep 1')] }).length;
  });
  assert.deepEqual(counts, [1, 1, 0]);
});

test("the application's own hook can close the listeners", () => {
  const initContainers = [{ name: 'istio-proxy', restartPolicy: 'Always' }];
  const call = 'curl -X POST localhost:15000/drain_listeners?inboundonly';
  const count = (script: string) => proxyOrderRisks({ initContainers, containers: [hook(script)] }).length;
  assert.deepEqual([`${call}; sleep 9`, `sleep 9; ${call}`].map(count), [1, 0]);
});
