import assert from 'node:assert/strict';
import { test } from 'node:test';
import { proxyOf } from '../../core/sidecar/handover/index.ts';
import { drainedAnnotations, injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import { TransientError } from '../../core/std/errors.ts';
import { ClaimError } from './claim.ts';
import { PodClient } from './pod-client.ts';
import { endProxy, restartProxy, retire } from './proxy-requests.ts';

for (const [stopped, sent] of [
  [0, ['GET 15000']],
  [3, ['GET 15000', 'POST 15020']],
] as const)
  test(`the pod’s own proxy ${stopped === 0 ? 'does not end if it is the new one already' : 'ends if it is still the old, closed one'}`, async () => {
    const requests: string[] = [];
    const podHttp = ({ method, port }: { readonly method: string; readonly port: number }) => {
      requests.push(`${method} ${port}`);
      return Promise.resolve({ status: 200, body: `listener_manager.listener_stopped: ${stopped}\n` });
    };
    const cluster = { send: () => assert.fail(), follow: () => assert.fail() };
    const client = new PodClient({ cluster, podHttp }, { namespace: 'shop', name: 'web-1' });
    await endProxy(client, injectedPod('a'), 'istio-proxy');
    assert.deepEqual(requests, sent);
  });

test('before a restart, only a closed proxy is asked to drain', async () => {
  for (const stopped of [0, 3]) {
    const paths: string[] = [];
    const request = (_method: string, _port: number, path: string) => {
      paths.push(path);
      return Promise.resolve(`listener_manager.listener_stopped: ${stopped}\n`);
    };
    await restartProxy({ request, patch: () => Promise.resolve() }, injectedPod('a'), { image: 'new', metadata: {} });
    assert.equal(paths.includes('/drain'), stopped > 0);
  }
});

test('a restart with the same image counts although the agent ends before it answers', async () => {
  const pod = injectedPod('a');
  const paths: string[] = [];
  const request = (_method: string, _port: number, path: string) => {
    paths.push(path);
    return path === '/quitquitquit' ? Promise.reject(new TransientError('socket hang up')) : Promise.resolve('');
  };
  await restartProxy({ request, patch: () => Promise.resolve() }, pod, { image: proxyOf(pod)?.image, metadata: {} });
  assert.equal(paths.at(-1), '/quitquitquit');
});

for (const [version, expected] of [
  ['1.39.3', ['/drain_listeners', '/drain_listeners?graceful&skip_exit']],
  ['1.40.0-dev', ['/runtime_modify', '/drain_listeners', '/healthcheck/fail']],
] as const)
  test(`Envoy ${version} is closed and drained without an end of its WebSockets`, async () => {
    const paths: string[] = [];
    const request = (method: string, _port: number, path: string): Promise<string> => {
      if (method === 'GET') return Promise.resolve(JSON.stringify({ version: `9e55/${version}/Clean/RELEASE` }));
      paths.push(path.replace(/\?envoy.*/, ''));
      const refused = new TransientError('no admin layer', { httpStatus: 503 });
      return path.startsWith('/runtime_modify') ? Promise.reject(refused) : Promise.resolve('');
    };
    for (const step of ['close', 'drain'] as const) await retire({ request }, step, 15_000);
    assert.deepEqual(paths, expected);
  });

test('only a repeated restart leaves the agent running during a sleep hook', async () => {
  const pod = injectedPod('a');
  Object.assign(proxyOf(pod) ?? {}, { lifecycle: { preStop: { sleep: { seconds: 60 } } } });
  const status = { containerStatuses: [{ name: 'istio-proxy', containerID: 'old' }] };
  for (const [restartedMs, quits] of [
    [undefined, true],
    [1, false],
  ] as const) {
    const annotations = drainedAnnotations(restartedMs);
    const drained = {
      ...pod,
      metadata: { ...pod.metadata, annotations },
      status,
    };
    const paths: string[] = [];
    const request = (_method: string, _port: number, path: string) => Promise.resolve(String(paths.push(path)));
    await restartProxy({ request, patch: () => Promise.resolve() }, drained, {
      image: proxyOf(pod)?.image,
      metadata: {},
    });
    assert.equal(paths.includes('/quitquitquit'), quits);
  }
});

for (const [observedGeneration, quits] of [
  [2, true],
  [1, false],
  [undefined, false],
] as const)
  test(`a Job's classic proxy ${quits ? 'ends' : 'stays'} if the kubelet has seen generation ${observedGeneration} of 2`, async () => {
    const annotations = drainedAnnotations(1);
    const pod = {
      metadata: { name: 'job', generation: 2, annotations },
      spec: { restartPolicy: 'Never', containers: [{ name: 'istio-proxy' }] },
      status: {
        conditions: [{ type: 'ContainersReady', status: 'True', ...(observedGeneration && { observedGeneration }) }],
        containerStatuses: [{ name: 'istio-proxy', containerID: 'old' }],
      },
    };
    const paths: string[] = [];
    const request = (_method: string, _port: number, path: string) => {
      paths.push(path);
      return Promise.resolve('listener_manager.listener_stopped: 1\n');
    };
    await endProxy({ request }, pod, 'istio-proxy');
    assert.equal(paths.includes('/quitquitquit'), quits);
  });

for (const [what, hasTimedOut, expected] of [
  ['ends Envoy if the agent has no status port', false, [15201, 15200]],
  ['does not end Envoy if the agent hangs', true, [15201]],
] as const)
  test(`ending a bridge ${what}`, async () => {
    const ports: number[] = [];
    const request = (_method: string, port: number, path: string) => {
      if (path === '/quitquitquit') ports.push(port);
      return port === 15200 ? Promise.resolve('') : Promise.reject(new TransientError('no answer', { hasTimedOut }));
    };
    const [pod, name] = [injectedPod('a'), 'fairway-proxy-1'];
    const ending = endProxy({ request }, { ...pod, spec: { ...pod.spec, ephemeralContainers: [{ name }] } }, name);
    await (hasTimedOut ? assert.rejects(ending, /cannot end the second proxy: no answer/) : ending);
    assert.deepEqual(ports, expected);
  });

test('a request that the claim has stopped is an error, and the proxy is not blamed for it', async () => {
  const refusal = new ClaimError('the API server is busy');
  const pod = injectedPod('a');
  const bridged = { ...pod, spec: { ...pod.spec, ephemeralContainers: [{ name: 'istio-proxy-bridge-1' }] } };
  for (const stopped of ['/drain', '/quitquitquit']) {
    const request = (_method: string, _port: number, path: string) =>
      path === stopped ? Promise.reject(refusal) : Promise.resolve('listener_manager.listener_stopped: 1\n');
    const client = { request, patch: () => Promise.resolve() };
    await assert.rejects(restartProxy(client, pod, { image: proxyOf(pod)?.image, metadata: {} }), refusal);
    await assert.rejects(endProxy(client, bridged, 'istio-proxy-bridge-1'), refusal);
  }
});
