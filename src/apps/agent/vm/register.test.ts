import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Host } from '../../../ports/host.ts';
import { pause } from '../pause.ts';
import { fakeHost } from '../testing/fake-host.ts';
import { register } from './register.ts';
import type { Running } from './running.ts';

for (const [what, delaysMs, expectedMs] of [
  ['at once if Envoy is idle', [], [0]],
  ['when Envoy has processed all parts of a push', [17_000, 6000, 1500], [24_500]],
  ['after ten minutes if Envoy hangs', Array.from({ length: 10 }, () => 60_000), [600_000]],
] as const)
  test(`a proxy is asked to connect again ${what}`, async () => {
    const [fake, left] = [fakeHost(), [...delaysMs]];
    const timesMs: number[] = [];
    const fetch: Host['net']['fetch'] = async (request) => {
      if (request.path === '/reconnect') timesMs.push(fake.clock.nowMs());
      else await pause(fake, left.shift() ?? 0);
      return await fake.net.fetch(request);
    };
    const done = register({ ...fake, net: { ...fake.net, fetch } }, { slot: 0 } as Running);
    await fake.advance(3_600_000);
    await done;
    assert.deepEqual(timesMs, expectedMs);
  });
