import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { savedSelectorsAnnotation, switchedOff } from '../../../core/admission/injectors/index.ts';
import { capture } from '../../testing/capture.ts';
import { serveCluster } from '../../testing/serve-cluster.ts';

const istiods = { metadata: { name: 'istio-sidecar-injector-a', labels: { 'istio.io/rev': 'a' } }, webhooks: [] };
const own = (revision: string, webhooks: readonly object[]): object => ({
  metadata: { name: `istio-fairway-inject-${revision}` },
  webhooks,
});

const rows: readonly (readonly [what: string, configuration: object, stderr: RegExp])[] = [
  ['warns of the', own('a', [{ name: 'x' }]), /kubectl delete mutatingwebhookconfiguration istio-fairway-inject-a\b/],
  ['ignores an empty', own('a', []), /^$/],
  ["ignores another revision's", own('b', [{ name: 'x' }]), /^$/],
];
for (const [what, configuration, expected] of rows)
  test(`give-back ${what} configuration of Fairway's injector`, async (t) => {
    const body = JSON.stringify({ metadata: {}, items: [istiods, configuration] });
    const server = createServer((_, response) => void response.end(body)).listen(0, '127.0.0.1');
    const folder = mkdtempSync(join(tmpdir(), 'fairway-give-back-'));
    t.after(() => {
      server.close();
      rmSync(folder, { recursive: true });
    });
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const kubeconfig = {
      'current-context': 'c',
      clusters: [{ name: 'c', cluster: { server: `http://127.0.0.1:${port}`, 'insecure-skip-tls-verify': true } }],
      contexts: [{ name: 'c', context: { cluster: 'c', user: 'c' } }],
      users: [{ name: 'c', user: {} }],
    };
    writeFileSync(join(folder, 'config'), JSON.stringify(kubeconfig));
    const { code, stderr } = await capture(['admission', 'give-back', 'a', '--kubeconfig', join(folder, 'config')]);
    assert.equal(code, 0, stderr);
    assert.match(stderr, expected);
  });

test('give-back restores a tag that was moved after take-over', async (t) => {
  const enabled = { 'istio-injection': 'enabled' };
  const tag = {
    metadata: { name: 'istio-revision-tag-default', labels: { 'istio.io/rev': 'b', 'istio.io/tag': 'default' } },
    webhooks: [
      { name: 'x', namespaceSelector: { matchLabels: { ...enabled, ...switchedOff.namespaceSelector.matchLabels } } },
    ],
  };
  const options = await serveCluster(
    t,
    (_, response) => void response.end(JSON.stringify({ metadata: {}, items: [tag] })),
    {},
  );
  const { stdout, stderr } = await capture(['admission', 'give-back', 'default', '--context', 'a'], options);
  assert.equal(stdout, 'istio-revision-tag-default: changed\n', stderr);
});

const rules = [{ operations: ['CREATE'], resources: ['pods'] }];
const selecting = (name: string, matchLabels: object) => ({ name, rules, namespaceSelector: { matchLabels } });
const [named, byDefault] = [selecting('x', { 'istio.io/rev': 'a' }), selecting('y', { 'istio-injection': 'enabled' })];
for (const [webhooks, expected] of [
  [[named], undefined],
  [[named, byDefault], 'a pod with no labels in a namespace with istio-injection=enabled'],
] as const)
  test(`after give-back, the injector with ${webhooks.length} webhooks is needed for ${expected ?? 'no pod'}`, async (t) => {
    const annotations = { [savedSelectorsAnnotation]: JSON.stringify({ x: { ...named, objectSelector: {} } }) };
    const off = { metadata: { ...istiods.metadata, annotations }, webhooks: [{ ...named, ...switchedOff }] };
    const metadata = { name: 'istio-fairway-inject-a', labels: { 'fairway.dev/revision': 'a' } };
    const body = JSON.stringify({ metadata: {}, items: [off, { metadata, webhooks }] });
    const options = await serveCluster(t, (_, response) => void response.end(body), {});
    const { stderr } = await capture(['admission', 'give-back', 'a', '--context', 'a'], options);
    assert.equal(/without istio-fairway-inject-a, (.*) would start/.exec(stderr)?.[1], expected);
  });
