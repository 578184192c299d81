import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RequestHandler, ServerRequest } from '../../../ports/host.ts';
import { fakeHost } from '../testing/fake-host.ts';
import { limitScrapes, mostScrapes } from './limit-scrapes.ts';

const request: ServerRequest = { method: 'GET', path: '/metrics', query: '', headers: {}, remoteAddress: '10.0.0.9' };

async function* endless(): AsyncIterable<Uint8Array> {
  for (;;) yield await Promise.resolve(new Uint8Array(1));
}

test('more scrapes than the limit are rejected until others have ended, and unread answers end too', async () => {
  const host = fakeHost();
  let scrapes = 0;
  const scrape: RequestHandler = () => {
    scrapes++;
    return Promise.resolve({ status: 200, body: endless() });
  };
  const handler = limitScrapes(scrape, host.clock);
  const answers = await Promise.all(Array.from({ length: mostScrapes + 5 }, () => handler(request)));
  assert.deepEqual([scrapes, answers.filter(({ status }) => status === 503).length], [mostScrapes, 5]);
  assert.equal((await handler({ ...request, remoteAddress: '10.0.0.8' })).status, 200, 'another client');
  const [first, second] = answers;
  first?.afterwards?.();
  // This one still counts, because its client has not received all of it.
  await (second!.body as AsyncIterable<Uint8Array>)[Symbol.asyncIterator]().return?.();
  assert.equal((await handler(request)).status, 503, 'within the same second');
  await host.advance(1000);
  assert.deepEqual([(await handler(request)).status, (await handler(request)).status], [200, 503]);
  await host.advance(61_000);
  assert.equal((await handler(request)).status, 200);
});
