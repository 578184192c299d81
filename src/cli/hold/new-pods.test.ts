import assert from 'node:assert/strict';
import { test } from 'node:test';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { inject, injectingServer } from '../shared/testing/injecting-server.ts';
import { listServer } from '../shared/testing/list-server.ts';
import { readNewPodProblems } from './new-pods.ts';

const [held, native] = ['1-26-0', '1-27-0'];
const metadata = { name: 'web', namespace: 'shop' };
const containers = [{ name: 'app' }];
const ownProxy = { initContainers: [{ name: 'istio-proxy' }], containers };
const waits = { initContainers: [{ name: 'wait' }], containers };
const job = { restartPolicy: 'Never', containers };
const sleeps = { containers: [{ name: 'app', lifecycle: { preStop: { sleep: { seconds: 10 } } } }] };

/** To a dry run of the workload's own template. */
const answers = {
  invalid: { status: 422, body: { message: 'Pod is invalid: Duplicate value: "istio-proxy"' } },
  'over its quota': { status: 403, body: { message: 'exceeded quota' } },
  classic: { status: 201, body: inject({}, held) },
  'kept native': {
    status: 201,
    body: inject({ metadata: { annotations: { 'sidecar.istio.io/nativeSidecar': 'true' } } }, held),
  },
  'on another revision': { status: 201, body: inject({}, native) },
  'not injected': { status: 201, body: {} },
};

for (const [kind, spec, answer, expected] of [
  ['StatefulSet', ownProxy, 'invalid', 'error sidecar-kind'],
  ['StatefulSet', ownProxy, 'classic', ''],
  ['StatefulSet', waits, 'classic', 'warning sidecar-kind'],
  ['StatefulSet', waits, 'kept native', 'warning sidecar-kind'],
  ['StatefulSet', sleeps, 'classic', 'warning proxy-stops-first'],
  ['Job', job, 'over its quota', 'warning sidecar-kind'],
  ['Job', job, 'classic', 'error sidecar-kind'],
  ['Job', { ...job, ...waits }, 'kept native', ''],
  ['CronJob', job, 'classic', 'warning sidecar-kind'],
  ['CronJob', job, 'kept native', ''],
  ['CronJob', job, 'not injected', ''],
  ['CronJob', job, 'on another revision', ''],
] as const)
  test(`a hold finds [${expected}] for a ${kind} with ${JSON.stringify(spec)} whose next pod is ${answer}`, async () => {
    const template = { metadata: { labels: { 'istio.io/rev': native } }, spec };
    const ownerReferences = [{ kind, name: 'web', controller: true }];
    const pods = [inject({ metadata: { ownerReferences }, spec }, native)];
    const cluster = injectingServer(
      kind === 'CronJob'
        ? { cronjobs: [{ metadata, spec: { jobTemplate: { spec: { template } } } }] }
        : { pods, [`${kind.toLowerCase()}s`]: [{ metadata, spec: { template } }] },
    );
    const send: ApiServer['send'] = async (request) =>
      JSON.stringify(request).includes('ownerReferences') ? answers[answer] : await cluster.send(request);
    const problems = await readNewPodProblems({ send }, { namespace: 'shop', revision: held });
    assert.equal(problems.map(({ code, severity }) => `${severity} ${code}`).join(), expected);
  });

for (const moved of [{}, { 'fairway.dev/moved-proxy': '{"revision":"a-1"}' }])
  test(`a hold reports that pods with ${JSON.stringify(moved)} exceed their quota with its proxy`, async () => {
    const podOf = (revision: string, memory: string) => ({
      metadata: { name: 'web', annotations: { ...injectedPod(revision).metadata.annotations, ...moved } },
      spec: { containers: [{ name: 'app' }, { name: 'istio-proxy', resources: { limits: { memory } } }] },
    });
    const full = { 'limits.memory': '1Gi' };
    const quota = { metadata: metadata, spec: { hard: full }, status: { used: full } };
    const lister = listServer({ resourcequotas: [quota], pods: [podOf('b-2', '1Gi')] });
    const answer: ApiServer['send'] = async (request) => {
      if (request.method === 'POST') return { status: 201, body: podOf('a-1', '2Gi') };
      return request.path.includes('/shop/') ? await lister.send(request) : { status: 403, body: {} };
    };
    const hold = { namespace: 'shop', revision: 'a-1' };
    const problems = await readNewPodProblems({ send: answer }, hold);
    assert.equal(problems.find(({ code }) => code === 'sidecar-rejected')?.severity, 'error');
  });
