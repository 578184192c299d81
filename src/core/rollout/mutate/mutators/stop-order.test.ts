import assert from 'node:assert/strict';
import { test } from 'node:test';
import { byteText } from '../../../formats/manifest/index.ts';
import { type Identity } from '../../../workload/manifests/index.ts';
import { mutateStream } from '../stream.ts';
import { subjectOf } from '../subject.ts';
import { shutdownGuard } from './shutdown-guard.ts';
import { delayHelpers, skipsStopOrder } from './stop-order.ts';

const mutators = [shutdownGuard({ seconds: 5, revisionOf: () => ({ kind: 'assigned', revision: '1-27-0' }) })];
const ports = [{ containerPort: 80 }];

for (const [script, fields, isGuarded, warns = !isGuarded] of [
  ['sleep 5', {}, true],
  ['sleep 5; kill 1', {}, false],
  ['sleep 10; kill 1', {}, true],
  ['while pgrep app; do sleep 1; done', {}, true],
  ['sleep 5', { ports }, true, true],
  ['sleep 10', { ports }, true],
] as const)
  test(`a server beside a container with ${script} and ${JSON.stringify(fields)} is guarded: ${isGuarded}`, () => {
    const lifecycle = { preStop: { exec: { command: ['sh', '-c', script] } } };
    const containers = [
      { name: 'app', image: 'a', ports },
      { name: 'sql', image: 's', lifecycle, ...fields },
    ];
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web', namespace: 'shop' }, spec: { containers } };
    const { edits, remarks } = mutateStream(byteText(JSON.stringify(pod)), { mutators });
    assert.deepEqual([edits.length > 0, remarks.some(({ code }) => code === 'guard-helper')], [isGuarded, warns]);
  });

const action = { lifecycle: { preStop: { sleep: { seconds: 5 } } } };
const running = (...command: readonly string[]) => ({ lifecycle: { preStop: { exec: { command } } } });

for (const [name, containers, added, expected] of [
  ['a sleep action', [{ ports }, action], 0, [10]],
  ['the sleep of an earlier run', [{ ports }, action], 5, []],
  ['a sleep that an earlier run has delayed', [{ ports }, running('sleep', '10')], 5, []],
  ['a second server', [{ ports }, { ports, ...action }], 0, []],
  ['a long sleep of a helper', [{ ports }, running('sleep', '20')], 0, ['25']],
  ['a helper of a worker', [{}, running('/bin/bash', '-c', 'sleep 8s')], 0, ['sleep 13s']],
  ['a worker before its exporter', [action, { ports }], 0, []],
  ['a server before its exporter', [{ ports, ...action }, { ports }], 0, []],
  ['a server after its helper', [{}, { ports, ...action }], 0, []],
  ['a worker after its proxy', [{ name: 'istio-proxy' }, action, { ports }], 0, []],
  ['the proxy', [{ ports }, { name: 'istio-proxy', ...action }], 0, []],
  ['minutes', [{ ports }, running('sleep', '1m')], 0, []],
] as const)
  test(`the guard changes ${name} to [${expected.join()}]`, () => {
    const subject = subjectOf({ template: '' } as Identity, { spec: { containers } });
    const values = delayHelpers(subject, { seconds: 5, added }).map((each) => 'value' in each && each.value);
    assert.deepEqual(values, expected);
  });

test('the guard warns if an extended sleep lasts as long as the drain of a classic proxy', () => {
  const proxies = {
    lifecycle: { terminationDrainDurationMs: 10_000 },
    revisions: new Map(),
    versionOf: () => '1.26.0',
  };
  const guard = shutdownGuard({ seconds: 5, proxies, revisionOf: () => ({ kind: 'assigned', revision: '1-26-0' }) });
  const warned = [{}, action].map((second) => {
    const containers = [
      { name: 'nginx', image: 'n', ports },
      { name: 'php', image: 'p', ...second },
    ];
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web', namespace: 'shop' }, spec: { containers } };
    return mutateStream(byteText(JSON.stringify(pod)), { mutators: [guard] }).remarks.some(
      ({ code }) => code === 'proxy-stops-first',
    );
  });
  assert.deepEqual(warned, [false, true]);
});

test("the sleep of an earlier run does not count as a helper's sleep", () => {
  const verdicts = [0, 5].map((added) => skipsStopOrder([action, { ports }], { seconds: 5, added })?.kind);
  assert.deepEqual(verdicts, ['skips', undefined]);
});
