import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Cluster } from '../../ports/cluster.ts';
import { inject, injectingServer } from '../shared/testing/injecting-server.ts';
import { readReleaseWarnings } from './release-warnings.ts';

const labels = { 'istio.io/rev': 'classic' };
const spec = { initContainers: [{ name: 'fetch' }], containers: [{ name: 'app' }] };
const services = [{ metadata: { name: 'web', namespace: 'shop' }, spec: { selector: labels } }];

for (const [revisions, expected] of [
  [['classic', 'native'], 'selector-loses-pods,sidecar-kind'],
  [['classic', 'classic', 'classic'], ''],
  [[], 'sidecar-rejected'],
] as const)
  test(`after a release, dry runs get [${revisions.join()}] and are then rejected: [${expected}]`, async () => {
    const cluster = injectingServer({ services, pods: [inject({ metadata: { labels }, spec }, 'classic')] });
    const answers = revisions.map((each) => ({ status: 201, body: inject({}, each) }));
    const send: Cluster['send'] = async (request) =>
      JSON.stringify(request).includes('"fairway-doctor"')
        ? (answers.shift() ?? { status: 403, body: {} })
        : await cluster.send(request);
    const found = await readReleaseWarnings(
      { send } as Cluster,
      { namespace: 'shop', revision: 'classic' },
      async () => {},
    );
    assert.equal(found.map(({ code }) => code).join(), expected);
  });
