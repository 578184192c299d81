import assert from 'node:assert/strict';
import { test } from 'node:test';
import { answer, fakeHost, refused } from '../testing/fake-host.ts';
import { proxyEnvironment, readAdmin } from './running.ts';

for (const address of ['127.0.0.1', '::1'])
  test(`Envoy's admin port may be at ${address}`, async () => {
    const host = fakeHost({ fetch: (request) => (request.host === address ? answer(200, 'LIVE') : refused) });
    const texts: string[] = [];
    await readAdmin(host, 0)('/ready', (text) => void texts.push(text));
    assert.deepEqual(texts, ['LIVE']);
  });

test('a proxy does not inherit the address of the store', () =>
  assert.equal(proxyEnvironment({ state: '/a', run: '/b' }, 'a', 0)['MXAGENT_STORE'], ''));

test('no other process answers for an Envoy that is too slow', async () => {
  const late = { kind: 'failed', problem: 'no response within 10000 ms' } as const;
  const host = fakeHost({ fetch: (request) => (request.host === '::1' ? answer(200, 'forged') : late) });
  await assert.rejects(
    readAdmin(host, 0)('/listeners', () => {}),
    /no response/,
  );
});
