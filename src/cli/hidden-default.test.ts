// Commands that ask a cluster warn if the tag `default` hides the revision to which rollouts.yml goes back.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { injectedPod } from '../core/sidecar/handover/testing/pod.ts';
import { capture } from './testing/capture.ts';
import { injectors, namespace } from './testing/mesh-objects.ts';
import { serveCluster } from './testing/serve-cluster.ts';

const lists: Readonly<Record<string, readonly object[]>> = {
  mutatingwebhookconfigurations: injectors,
  namespaces: [namespace('shop')],
  pods: [injectedPod('1-25-2')],
};
const revisions = { default: { discoveryAddress: 'istiod:15012' }, '1-25-2': { discoveryAddress: 'new:15012' } };

async function warns(t: TestContext, line: string, revision: string): Promise<boolean> {
  const files = { 'rollouts.yml': `production: {${revision}: 100}`, 'fairway.yml': JSON.stringify({ revisions }) };
  const options = await serveCluster(
    t,
    ({ url = '', method }, response) => {
      response.statusCode = method === 'GET' ? 200 : 403;
      response.end(JSON.stringify({ items: lists[url.split('?')[0]?.split('/').at(-1) ?? ''] ?? [] }));
    },
    files,
  );
  const { stdout, stderr } = await capture(line.split(' '), options);
  return `${stdout}${stderr}`.includes('[revision-hidden]');
}

for (const line of ['doctor', 'move -n shop --dry-run'])
  test(`fairway ${line} warns of a hidden revision`, async (t) => {
    assert.deepEqual([await warns(t, line, 'default'), await warns(t, line, '1-25-2')], [true, false]);
  });

test('fairway move --to does not warn of a revision in rollouts.yml', async (t) => {
  assert.equal(await warns(t, 'move -n shop --dry-run --to 1-25-2', 'default'), false);
});
