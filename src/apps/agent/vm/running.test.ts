import assert from 'node:assert/strict';
import { test } from 'node:test';
import { answer, fakeHost, refused } from '../testing/fake-host.ts';
import { findServing, proxyEnvironment, readAdmin } from './running.ts';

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

for (const [isDraining, expected] of [
  [false, 'old'],
  [true, 'new'],
] as const)
  test(`of two proxies, the ${expected} one serves if the old one ${isDraining ? 'drains' : 'does not drain'}`, () => {
    const fake = fakeHost({});
    fake.files.write('/run/0.json', JSON.stringify({ revision: 'new', pid: 20, startTicks: 20 }));
    fake.files.write('/run/7.json', JSON.stringify({ revision: 'old', pid: 10, startTicks: 10, isDraining }));
    const host = { ...fake, processes: { ...fake.processes, startTicks: (pid: number) => pid } };
    assert.equal(findServing(host, { state: '/state', run: '/run' })?.revision, expected);
  });
