import assert from 'node:assert/strict';
import { test } from 'node:test';
import { injectConfigurationName, switchedOff } from '../../core/admission/injectors/index.ts';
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
