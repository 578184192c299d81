import assert from 'node:assert/strict';
import { test } from 'node:test';
import { leanWorkload } from '../shared/lean-workload.ts';
import { earlierTemplates } from './earlier-templates.ts';

for (const [group, kind] of [
  ['apps', 'Deployment'],
  ['argoproj.io', 'Rollout'],
  ['apps.openshift.io', 'DeploymentConfig'],
] as const)
  test(`only a paused ${kind} can create pods from an earlier template`, () => {
    const template = { metadata: { labels: { 'istio.io/rev': '1-26-0' } } };
    const workloads = [true, false].map((paused) => {
      const object = { metadata: { namespace: 'shop', name: `paused-${paused}` }, spec: { paused, template } };
      return leanWorkload(object, { group, kind }, ['spec', 'template']);
    });
    assert.deepEqual(
      earlierTemplates(workloads).map(({ path }) => path),
      [`shop/${kind}/paused-true`],
    );
  });
