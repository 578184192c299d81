import assert from 'node:assert/strict';
import { test } from 'node:test';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import { TransientError } from '../../core/std/errors.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { readWarnings } from './move-warnings.ts';
import { SimulatedPod } from './testing/simulated-pod.ts';

const pod = injectedPod('a', { metadata: { name: 'web-1', labels: { app: 'web', version: 'v1' } } });

async function codesOf(send: Cluster['send'], isRescue: boolean): Promise<readonly string[]> {
  const move = { ...new SimulatedPod().move, isRescue };
  const warnings = await readWarnings({ send, follow: () => assert.fail() }, pod, move, { revision: undefined });
  return warnings.map(({ code }) => code);
}

test('a failed read stops an upgrade, but not a rescue', async () => {
  const send = async () => ({ status: 503, body: {} });
  await assert.rejects(codesOf(send, false), TransientError);
  assert.deepEqual(await codesOf(send, true), ['check-skipped']);
});

for (const [what, metadata, isWarned] of [
  ['a replica', {}, false],
  ['a pod with other labels', { labels: { app: 'web' } }, true],
  ['a replica that is deleted', { deletionTimestamp: '2026-01-01T00:00:00Z' }, true],
] as const)
  test(`beside ${what}, which is not ready, a reverted Service is ${isWarned ? 'a' : 'no'} risk`, async () => {
    const fieldsV1 = { 'f:spec': { 'f:publishNotReadyAddresses': {} } };
    const managedFields = [{ manager: 'argocd-controller', operation: 'Apply', fieldsV1 }];
    const lists: Readonly<Record<string, readonly object[]>> = {
      services: [{ metadata: { name: 'web', managedFields }, spec: { selector: { app: 'web' } } }],
      pods: [{ ...pod, metadata: { name: 'other', labels: pod.metadata.labels, ...metadata }, status: {} }],
    };
    const send: Cluster['send'] = async ({ path }) => ({
      status: 200,
      body: { items: lists[path.replace(/.*\//, '')] },
    });
    assert.equal((await codesOf(send, false)).includes('service-reverted'), isWarned);
  });

for (const [apiVersion, controller, operation, isWarned] of [
  ['example.test/v1', true, 'Update', true],
  ['example.test/v1', true, 'Apply', false],
  ['example.test/v1', false, 'Update', false],
  ['v1', true, 'Update', false],
  ['apps/v1', true, 'Update', false],
] as const)
  test(`a Service whose owner has apiVersion ${apiVersion} and controller=${controller}, written with ${operation}, is ${isWarned ? 'a' : 'no'} risk`, async () => {
    const managedFields = [{ manager: 'manager', operation, fieldsV1: { 'f:metadata': { 'f:ownerReferences': {} } } }];
    const metadata = {
      name: 'web',
      managedFields,
      ownerReferences: [{ apiVersion, kind: 'Any', name: 'cache', controller }],
    };
    const services = [{ metadata, spec: { selector: { app: 'web' } } }];
    const send: Cluster['send'] = async ({ path }) => ({
      status: 200,
      body: { items: path.endsWith('/services') ? services : [] },
    });
    assert.equal((await codesOf(send, false)).includes('service-reverted'), isWarned);
  });
