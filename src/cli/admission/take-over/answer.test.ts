import assert from 'node:assert/strict';
import { test } from 'node:test';
import { krisprConfigurationName } from '../../../core/admission/install/index.ts';
import type { ApiServer } from '../../../ports/cluster.ts';
import { requireAnswer, requireReachable } from './answer.ts';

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

for (const [what, rules, label, expected] of [
  ['fails if Krispr does not change a pod', 'production: {a: 100}', 'fairway-doctor', /dry-run pod in shop/],
  ['passes if Krispr answers', 'production: {a: 100}', 'a', /^passes$/],
  ['passes if Krispr has no installed revision to give', 'production: {b: 100}', 'fairway-doctor', /^passes$/],
] as const)
  test(`take-over before the installation of the injector ${what}`, async () => {
    const krispr = {
      metadata: { name: krisprConfigurationName },
      webhooks: [{ name: 'krispr', clientConfig: { service: { namespace: 'mesh', name: 'server' } } }],
    };
    const send: ApiServer['send'] = ({ method, path }) => {
      if (method === 'POST')
        return Promise.resolve({ status: 201, body: { metadata: { labels: { 'istio.io/rev': label } } } });
      const found = path.includes('configmaps')
        ? [{ metadata: { name: 'rules' }, data: { 'rollouts.yml': rules } }]
        : items;
      return Promise.resolve({ status: 200, body: { metadata: {}, items: found } });
    };
    assert.match(await requireReachable({ send }, [own, krispr]).then(() => 'passes', String), expected);
  });
