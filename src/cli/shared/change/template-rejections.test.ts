import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ApiServer } from '../../../ports/cluster.ts';
import { readTemplateRejections } from './template-rejections.ts';
import { newTrials, spareNamespaces } from './trials.ts';

const customInjection = { 'inject.istio.io/templates': 'sidecar,spire' };
const named = (name: string) => ({ name, labels: {} });
const injected = (revision: string) => ({
  metadata: { annotations: { 'sidecar.istio.io/status': JSON.stringify({ revision, volumes: ['socket'] }) } },
});

for (const [what, rejecting, labelled, severities, message = 'requested template "spire" not found'] of [
  ['accepts the templates', /^$/, '', []],
  ['rejects the templates', /spire/, '', ['error']],
  ['rejects them, in a namespace with the old label', /spare.*spire/, 'shop', ['error']],
  ['rejects them, in a namespace that rejects every pod', /shop|spire/, '', ['error']],
  ['misses an annotation of the workload', /spire/, '', [], 'Pod "a" is invalid: spec.volumes[0].name: Required value'],
  ['is tried on a server that has just started', /spire/, '', ['warning'], 'not yet ready to handle request'],
  ['gets no pod in any namespace', /./, '', ['warning']],
] as const)
  test(`a revision that ${what} gives [${severities.join()}]`, async () => {
    const send: ApiServer['send'] = ({ path, body }) =>
      Promise.resolve(
        rejecting.test(path + JSON.stringify(body))
          ? { status: 422, body: { message } }
          : { status: 201, body: injected(path.includes(`/${labelled}/`) ? 'a-1' : 'b-2') },
      );
    const users = ['a', 'b'].map((workload) => ({ workload, namespace: 'shop', customInjection, to: 'b-2' }));
    const { problems, workloads } = await readTemplateRejections(
      { send },
      users,
      newTrials({ send }, [named('spare')]),
    );
    assert.deepEqual(
      problems.map(({ severity }) => severity),
      severities,
    );
    assert.deepEqual(workloads, severities[0] === 'error' ? ['a', 'b'] : []);
  });

for (const [rejecting, workloads] of [
  [/b-2.*spire/, ['a']],
  [/spire/, []],
] as const)
  test(`a template that fails to run counts only if the present revision runs it: ${rejecting}`, async () => {
    const message = 'admission webhook "rev.object.sidecar-injector.istio.io" denied the request: error calling index';
    const send: ApiServer['send'] = ({ body }) => {
      const text = JSON.stringify(body);
      const created = { status: 201, body: injected(text.includes('b-2') ? 'b-2' : 'a-1') };
      return Promise.resolve(rejecting.test(text) ? { status: 400, body: { message } } : created);
    };
    const user = { workload: 'a', namespace: 'shop', customInjection, from: 'a-1', to: 'b-2' };
    assert.deepEqual((await readTemplateRejections({ send }, [user], newTrials({ send }, []))).workloads, workloads);
  });

for (const [what, failing, expected] of [
  ['in one namespace', /spare.*b-2.*spire/, 'error'],
  ['in all namespaces', /b-2.*spire/, 'warning'],
  ['for the present revision', /a-1.*spire/, 'warning'],
] as const)
  test(`a rejected template does not count as accepted if the API server fails ${what}`, async () => {
    const send: ApiServer['send'] = async ({ path, body }) => {
      const text = path + JSON.stringify(body);
      if (failing.test(text)) return { status: 500, body: { message: 'etcdserver: leader changed' } };
      if (/b-2.*spire/.test(text)) return { status: 400, body: { message: 'webhook denied the request: no .timeout' } };
      return { status: 201, body: injected(text.includes('b-2') ? 'b-2' : 'a-1') };
    };
    const user = { workload: 'a', namespace: 'shop', customInjection, from: 'a-1', to: 'b-2' };
    const { problems } = await readTemplateRejections({ send }, [user], newTrials({ send }, [named('spare')]));
    assert.equal(problems.map(({ severity }) => severity).join(), expected);
  });

test('the namespace of the control plane is tried also if many others come before it', () =>
  assert.deepEqual(spareNamespaces([...'abcdef'.split(''), 'istio-system'].map(named)).join(), 'a,b,c,d,istio-system'));

test('a volume of the next template counts where Pod Security forbids it', async () => {
  const strict = { 'pod-security.kubernetes.io/enforce': 'baseline' };
  const labels = { open: {}, strict, 'strict-old': { ...strict, 'istio.io/rev': 'a-1' } };
  const send: ApiServer['send'] = ({ path, body }) => {
    const text = JSON.stringify(body);
    const volumes = /b-2.*spire|hostPath/.test(text) ? [{ name: 'socket', hostPath: {} }] : [];
    const created = { status: 201, body: { ...injected(text.includes('b-2') ? 'b-2' : 'a-1'), spec: { volumes } } };
    const isForbidden = volumes.length > 0 && path.includes('strict');
    return Promise.resolve(isForbidden ? { status: 403, body: { message: 'violates PodSecurity' } } : created);
  };
  const trials = newTrials(
    { send },
    Object.entries(labels).map(([name, own]) => ({ name, labels: own })),
  );
  for (const name of ['strict', 'strict-old']) {
    const users = ['open', name].map((namespace) => ({
      workload: namespace,
      namespace,
      customInjection,
      from: 'a-1',
      to: 'b-2',
    }));
    assert.deepEqual((await readTemplateRejections({ send }, users, trials)).workloads, [name]);
  }
});
