import assert from 'node:assert/strict';
import { test } from 'node:test';
import { injectConfigurationName, switchedOff } from '../../core/admission/injectors/index.ts';
import { servedLabels } from '../../core/rollout/inventory/index.ts';
import { installedRevisions } from './installed-revisions.ts';

test("a revision keeps istiod's address after take-over", () => {
  const rules = [{ operations: ['CREATE'], resources: ['pods'] }];
  const calling = (name: string) => ({ name, rules, clientConfig: { service: { name, namespace: 'istio-system' } } });
  const istiods = {
    metadata: { name: 'istio-sidecar-injector-a', labels: { 'istio.io/rev': 'a' } },
    webhooks: [{ ...calling('istiod-a'), ...switchedOff }],
  };
  const own = {
    metadata: { name: injectConfigurationName('a'), labels: { 'fairway.dev/revision': 'a' } },
    webhooks: [{ ...calling('fairway-admission'), objectSelector: { matchLabels: { 'istio.io/rev': 'a' } } }],
  };
  assert.equal(installedRevisions([istiods, own], []).get('a')?.discoveryAddress, 'istiod-a.istio-system.svc:15012');
});

test('a revision whose injector is gone serves only its tags', () => {
  const injector = (name: string, labels: Record<string, string>) => ({
    metadata: { name, labels },
    webhooks: [
      {
        name,
        rules: [{ operations: ['CREATE'], resources: ['pods'] }],
        objectSelector: { matchLabels: { 'istio.io/rev': name } },
      },
    ],
  });
  const [own, tag] = [
    injector('a', { 'istio.io/rev': 'a' }),
    injector('prod', { 'istio.io/rev': 'a', 'istio.io/tag': 'prod' }),
  ];
  assert.deepEqual(servedLabels(installedRevisions([own, tag], [])), ['a', 'prod']);
  assert.deepEqual(servedLabels(installedRevisions([tag], [])), ['prod']);
});
