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
  assert.deepEqual(await readSilentRevisions({ send }), ['down']);
});

test('an account without rights finds none', async () =>
  assert.deepEqual(await readSilentRevisions({ send: () => Promise.resolve({ status: 403, body: {} }) }), []));
