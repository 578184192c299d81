import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Pod, proxyOf } from './pod.ts';
import { bridgeRefusal } from './refusal.ts';
import { lastingObstacle } from './restart-obstacle.ts';
import { injectedPod } from './testing/pod.ts';

const to = { revision: 'new', image: 'proxyv2:new', address: 'istiod-new:15012' };

for (const [kind, command, moves] of [
  ['readinessProbe', 'curl -sf http://127.0.0.1:15000/ready', false],
  ['livenessProbe', 'pilot-agent request GET ready', false],
  ['livenessProbe', 'sh -c curl localhost:15000/server_info | grep LIVE', false],
  ['readinessProbe', 'curl localhost:15000/stats?filter=server.live', false],
  ['livenessProbe', 'pilot-agent request --debug-port 15000 GET ready', false],
  ['livenessProbe', 'pilot-agent --log_as_json request GET ready', false],
  ['livenessProbe', 'sh -c $AGENT request GET ready', false],
  ['readinessProbe', 'pilot-agent request --debug-port 15021 GET healthz/ready', true],
  ['readinessProbe', 'curl --request GET localhost:8080/ready', true],
  ['readinessProbe', 'check --timeout-ms 15000', true],
  ['readinessProbe', 'curl -sf localhost:15021/healthz/ready', true],
  ['startupProbe', 'curl -sf localhost:15000/ready', true],
] as const)
  test(`a pod whose ${kind} runs ${command} ${moves ? 'moves' : 'does not move'} in place`, () => {
    const injected = injectedPod('old');
    const probed = { name: 'probed', [kind]: { exec: { command: command.split(' ') } } };
    const pod: Pod = { ...injected, spec: { ...injected.spec, containers: [...injected.spec.containers, probed] } };
    assert.equal(bridgeRefusal(pod, to) === undefined, moves);
  });

for (const [kind, initialDelaySeconds, moves] of [
  ['readinessProbe', 60, false],
  ['startupProbe', 100, false],
  ['readinessProbe', 30, true],
] as const)
  test(`a proxy whose ${kind} begins after ${initialDelaySeconds} s ${moves ? 'restarts' : 'keeps its bridge'}`, () => {
    const pod = injectedPod('old');
    Object.assign(proxyOf(pod) ?? {}, { [kind]: { initialDelaySeconds } });
    assert.equal(lastingObstacle(pod, to.image) === undefined, moves);
  });

for (const [command, stays] of [
  ['curl localhost:15020/healthz/ready', true],
  ['pilot-agent request --debug-port=15020 GET healthz/ready', true],
  ['curl localhost:15021/healthz/ready', false],
] as const)
  test(`a strict liveness probe that runs ${command} ${stays ? 'keeps' : 'does not keep'} the bridge`, () => {
    const injected = injectedPod('old');
    const livenessProbe = { exec: { command: command.split(' ') }, failureThreshold: 1 };
    const containers = [...injected.spec.containers, { name: 'probed', livenessProbe }];
    assert.equal(
      lastingObstacle({ ...injected, spec: { ...injected.spec, containers } }, to.image) !== undefined,
      stays,
    );
  });
