import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryRefusal } from './memory.ts';
import type { Pod } from './pod.ts';

const limited = (memory: string | undefined) => (memory === undefined ? {} : { resources: { limits: { memory } } });

function podOf(app: string | undefined, sidecar: string | undefined): Pod {
  const initContainers = [
    { name: 'migrate' },
    { name: 'istio-proxy', restartPolicy: 'Always' },
    { name: 'logs', restartPolicy: 'Always', ...limited(sidecar) },
  ];
  const spec = { ...limited('1Gi'), initContainers, containers: [{ name: 'app', ...limited(app) }] };
  return { metadata: { name: 'web' }, spec };
}

for (const [app, sidecar, expected] of [
  ['600Mi', '100Mi', /^$/],
  ['900Mi', '10Mi', /may need 1210 MiB/],
  ['600Mi', '200Mi', /may need 1100 MiB/],
  [undefined, '10Mi', /unknown/],
  ['600Mi', undefined, /unknown/],
] as const)
  test(`a pod with a limit of 1Gi and no metrics, whose containers have the limits ${app} and ${sidecar}`, () =>
    assert.match(memoryRefusal(podOf(app, sidecar))?.because ?? '', expected));

test('with metrics, containers need no limits', () => {
  const metrics = { metadata: { name: 'web' }, containers: [{ name: 'app', usage: { memory: '800Mi' } }] };
  assert.equal(memoryRefusal(podOf(undefined, undefined), metrics), undefined);
});
