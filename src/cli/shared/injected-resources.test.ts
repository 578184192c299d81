import assert from 'node:assert/strict';
import { test } from 'node:test';
import { injectedResources } from './injected-resources.ts';

const resources = { requests: { cpu: '100m', memory: '1Gi' }, limits: { cpu: '4', memory: '1Gi' } };
const added =
  'LimitRanger plugin set: cpu limit for container istio-proxy; memory request for init container istio-init; cpu, memory limit for init container istio-init';
const metadata = { annotations: { 'kubernetes.io/limit-ranger': added } };

test('the defaults of a LimitRange are not resources of the injector', () => {
  const of = (name: string) => injectedResources({ name, resources }, metadata);
  assert.deepEqual(of('istio-proxy'), { requests: resources.requests, limits: { memory: '1Gi' } });
  assert.deepEqual(of('istio-init'), { requests: { cpu: '100m' }, limits: {} });
  assert.deepEqual(of('istio'), resources);
});
