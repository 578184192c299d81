import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ApiServer } from '../../ports/cluster.ts';
import { readTemplateRejections } from './template-rejections.ts';

for (const [templates, rejecting, count] of [
  ['sidecar,spire', /"b-2"/, 1],
  ['sidecar,spire', /spire/, 0],
  ['sidecar,spire', /^$/, 0],
  ['gateway', /"b-2"/, 0],
] as const)
  test(`the templates ${templates} have ${count} problems if pods with ${rejecting.source} are rejected`, async () => {
    const send: ApiServer['send'] = ({ body }) =>
      Promise.resolve(
        rejecting.test(JSON.stringify(body)) ? { status: 422, body: { message: 'no' } } : { status: 201, body },
      );
    const users = ['a', 'b'].map((workload) => ({ workload, namespace: 'shop', templates, from: 'a-1', to: 'b-2' }));
    assert.equal((await readTemplateRejections({ send }, users)).length, count);
  });
