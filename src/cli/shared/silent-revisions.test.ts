import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ApiServer } from '../../ports/cluster.ts';
import { readSilentRevisions } from './silent-revisions.ts';

const takenOver = (revision: string) => ({
  metadata: {
    name: revision,
    labels: { 'istio.io/rev': revision },
    annotations: { 'fairway.dev/selectors-before-take-over': '{}' },
  },
  webhooks: [{ name: 'off', clientConfig: { service: { namespace: 'istio-system', name: `istiod-${revision}` } } }],
});

test('a revision is silent if the Service of its istiod has no ready pod', async () => {
  const send: ApiServer['send'] = ({ path }) => {
    const slices = [
      { ports: [{ port: 1 }], endpoints: [{ addresses: ['10.0.0.1'], conditions: { ready: path.includes('up') } }] },
    ];
    return Promise.resolve({
      status: 200,
      body: { items: path.includes('webhook') ? ['up', 'down'].map(takenOver) : slices },
    });
  };
  assert.deepEqual(await readSilentRevisions({ send }), { silent: ['down'], problems: [] });
});

test('a throttled list of endpoints is repeated, and a failed one is an error', async () => {
  const answers = [{ status: 429, retryAfterMs: 1 }, { status: 200 }, { status: 500 }];
  const send: ApiServer['send'] = async ({ path }) => ({
    status: 200,
    ...(path.includes('endpointslices') && answers.shift()),
    body: { items: path.includes('webhook') ? [takenOver('down')] : [] },
  });
  assert.deepEqual(await readSilentRevisions({ send }), { silent: ['down'], problems: [] });
  assert.deepEqual((await readSilentRevisions({ send }, 'other')).silent, []);
  await assert.rejects(readSilentRevisions({ send }), /endpointslices.*: HTTP 500$/);
});

for (const [forbidden, codes] of [
  ['/', []],
  ['/services/', ['injector-unchecked']],
  ['/endpointslices', ['injector-unchecked']],
] as const)
  test(`an account that may not read ${forbidden} finds none`, async () => {
    const send: ApiServer['send'] = async ({ path }) => ({
      status: path.includes(forbidden) ? 403 : 200,
      body: { items: [takenOver('down')] },
    });
    const { silent, problems } = await readSilentRevisions({ send });
    assert.deepEqual([silent, problems.map(({ code }) => code)], [[], codes]);
  });
