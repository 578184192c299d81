import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ApiServer } from '../../../ports/cluster.ts';
import { inject, injectingServer } from '../testing/injecting-server.ts';
import { listServer } from '../testing/list-server.ts';
import { NamespaceRisks } from './namespace-risks.ts';

const [classic, native] = ['1-26-0', '1-27-0'];

function podOf(revision: string) {
  const list = revision === classic ? 'containers' : 'initContainers';
  const spec = { initContainers: [{ name: 'fetch' }], containers: [{ name: 'app' }, { name: 'logs' }] };
  spec[list].push({ name: 'istio-proxy' });
  const annotations = { 'sidecar.istio.io/status': JSON.stringify({ revision, [list]: ['istio-proxy'] }) };
  return { metadata: { name: 'web', namespace: 'shop', annotations }, spec };
}

const cronjobs = Object.entries({ sum: 'true', outside: 'false' }).map(([name, value]) => {
  const template = { metadata: { labels: { 'sidecar.istio.io/inject': value } }, spec: { restartPolicy: 'Never' } };
  return { metadata: { name, namespace: 'shop' }, spec: { jobTemplate: { spec: { template } } } };
});

const containers = [{ name: 'app' }, { name: 'istio-proxy', lifecycle: { preStop: { sleep: { seconds: 5 } } } }];
const deployments = [{ metadata: { name: 'hook', namespace: 'shop' }, spec: { template: { spec: { containers } } } }];

for (const [label, running, revision, expected] of [
  [classic, [classic], native, ['shop/Deployment/hook', 'shop/Pod/web']],
  [native, [classic], native, ['shop/Deployment/hook', 'shop/Pod/web']],
  [native, [], classic, ['shop/CronJob/sum']],
  [classic, [native], classic, ['shop/CronJob/sum', 'shop/Pod/web']],
  [native, [native], '1-28-0', []],
  [undefined, [classic], native, []],
] as const)
  test(`the owner of a namespace with the label ${label} and pods of [${running.join()}] asks for ${revision}`, async () => {
    const lister = listServer({ cronjobs, deployments, pods: running.map(podOf) });
    const send: ApiServer['send'] = async (request) => {
      if (request.method === 'POST') return { status: 201, body: podOf(label ?? revision) };
      if (request.path.endsWith('/shop'))
        return { status: 200, body: { metadata: { labels: { 'istio.io/rev': label } } } };
      return request.path.includes('/shop/') ? await lister.send(request) : { status: 403, body: {} };
    };
    const risks = await new NamespaceRisks({ send }).ofLabel({ namespace: 'shop', revision });
    assert.deepEqual(
      risks.map(({ path }) => path),
      expected,
    );
  });

const metadata = { name: 'web', namespace: 'shop' };
const annotated = (annotations: object) => ({
  deployments: [{ metadata, spec: { template: { metadata: { annotations } } } }],
});
const from = [{ namespaceSelector: { matchLabels: { 'istio.io/rev': classic } } }];

for (const [objects, expected] of [
  [annotated({ 'prometheus.io/port': 'metrics' }), 'pods-rejected'],
  [annotated({ 'inject.istio.io/templates': 'sidecar,spire' }), 'template-rejected'],
  [{ networkpolicies: [{ metadata, spec: { ingress: [{ from }] } }] }, 'selector-loses-pods'],
  [annotated({}), ''],
] as const)
  test(`a label command has the warnings of status: [${expected}]`, async () => {
    const cluster = injectingServer(objects, classic);
    const send: ApiServer['send'] = async (request) =>
      JSON.stringify(request).includes('spire')
        ? { status: 400, body: { message: 'requested template' } }
        : await cluster.send(request);
    const risks = await new NamespaceRisks({ send }).ofLabel({ namespace: 'shop', revision: '1-31-0' });
    assert.equal(risks.map(({ code }) => code).join(), expected);
  });

const configmaps = ['old', 'native'].map((revision) => ({
  metadata: { name: `istio-${revision}`, namespace: 'istio-system', labels: { 'istio.io/rev': revision } },
  data: { mesh: `trustDomain: ${revision}` },
}));
const podWith = (annotations: object, revision: string) => inject({ metadata: { annotations } }, revision);

for (const [what, objects, expected] of [
  [
    'a moved pod',
    { configmaps, pods: [podWith({ 'fairway.dev/moved-proxy': '{"revision":"native"}' }, 'old')] },
    'revision-differs',
  ],
  ['no pod', { cronjobs }, 'sidecar-kind'],
  [
    'pods with own templates',
    { cronjobs, pods: [podWith({ 'inject.istio.io/templates': 'sidecar,a' }, 'native')] },
    'sidecar-kind',
  ],
] as const)
  test(`an unlabelled namespace with ${what}: ${expected}`, async () => {
    const risks = await new NamespaceRisks(injectingServer(objects)).of({ namespace: 'shop', revision: 'old' });
    assert.equal(risks.map(({ code }) => code).join(), expected);
  });
