import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ApiServer } from '../../../ports/cluster.ts';
import { requireAnswer } from './answer.ts';

const webhook = {
  name: 'object.inject.fairway.dev',
  rules: [{ operations: ['CREATE'], resources: ['pods'] }],
  namespaceSelector: { matchExpressions: [{ key: 'istio-injection', operator: 'DoesNotExist' }] },
  objectSelector: { matchLabels: { 'istio.io/rev': 'a' } },
};
const own = { metadata: { name: 'istio-fairway-inject-a', labels: { 'istio.io/rev': 'a' } }, webhooks: [webhook] };
const items = [
  { metadata: { name: 'default', labels: { 'istio-injection': 'enabled' } } },
  { metadata: { name: 'shop' } },
];

for (const [message, expected] of [
  [`failed calling webhook "${webhook.name}": connection refused`, /does not respond/],
  [`admission webhook "${webhook.name}" denied the request`, /does not respond/],
  ['exceeded quota', /^passes$/],
] as const)
  test(`take-over tests its injector in a namespace that it serves: ${message}`, async () => {
    const send: ApiServer['send'] = ({ method, path }) => {
      if (method === 'GET') return Promise.resolve({ status: 200, body: { items } });
      return Promise.resolve(
        path.includes('/shop/') ? { status: 400, body: { message } } : { status: 201, body: { metadata: {} } },
      );
    };
    assert.match(await requireAnswer({ send }, [own], 'a').then(() => 'passes', String), expected);
  });
