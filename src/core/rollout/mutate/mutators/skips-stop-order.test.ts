import assert from 'node:assert/strict';
import { test } from 'node:test';
import { byteText } from '../../../formats/manifest/index.ts';
import { mutateStream } from '../stream.ts';
import { shutdownGuard } from './shutdown-guard.ts';
import { skipsStopOrder } from './skips-stop-order.ts';

const mutators = [shutdownGuard({ seconds: 5, revisionOf: () => ({ kind: 'assigned', revision: '1-27-0' }) })];
const ports = [{ containerPort: 80 }];

for (const [script, fields, isGuarded] of [
  ['sleep 5', {}, false],
  ['sleep 10', {}, true],
  ['while pgrep app; do sleep 1; done', {}, true],
  ['sleep 5', { ports }, true],
] as const)
  test(`a server beside a container with ${script} and ${JSON.stringify(fields)} is guarded: ${isGuarded}`, () => {
    const lifecycle = { preStop: { exec: { command: ['sh', '-c', script] } } };
    const containers = [
      { name: 'app', image: 'a', ports },
      { name: 'sql', image: 's', lifecycle, ...fields },
    ];
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web', namespace: 'shop' }, spec: { containers } };
    const { edits, remarks } = mutateStream(byteText(JSON.stringify(pod)), { mutators });
    assert.deepEqual([edits.length > 0, remarks.some(({ code }) => code === 'guard-helper')], [isGuarded, !isGuarded]);
  });

test("the sleep of an earlier run is not a helper's", () => {
  const containers: Parameters<typeof skipsStopOrder>[0] = [
    { name: 'app', ports },
    { name: 'logs', lifecycle: { preStop: { sleep: { seconds: 5 } } } },
  ];
  assert.deepEqual(
    [0, 5].map((added) => skipsStopOrder(containers, { seconds: 5, added })?.kind),
    ['skips', undefined],
  );
});
