import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../std/json.ts';
import { proxyOrderRisks } from './risks.ts';

const waits = { lifecycle: { postStart: { exec: { command: ['pilot-agent', 'wait'] } } } };
const sleeps = { lifecycle: { preStop: { sleep: { seconds: 15 } } } };
const proxy = (more: JsonObject = {}): JsonObject => ({ name: 'istio-proxy', ...more });
const longHook = { lifecycle: { preStop: { exec: { command: ['sh', '-c', 'sleep 20'] } } } };
const hook = (script: string) => ({ lifecycle: { preStop: { exec: { command: ['sh', '-c', script] } } } });
const variable = (name: string, value: string) => ({ env: [{ name, value }] });
const server: JsonObject = { name: 'app', ports: [{ containerPort: 80 }] };
const worker: JsonObject = { name: 'app' };
const callsAgent: JsonObject = {
  ...server,
  lifecycle: { preStop: { httpGet: { path: '/app-lifecycle/app/prestopz' } } },
};
const quits: JsonObject = { ...server, args: ['work; curl -X POST localhost:15020/quitquitquit'] };
const polling = { command: ['sh', '-c', 'until curl localhost:15021/healthz/ready; do sleep 1; done'] };
const polls = { ...server, lifecycle: { postStart: { exec: polling } } };

const rows: readonly (readonly [name: string, spec: JsonObject, codes: readonly string[]])[] = [
  ['a server', { containers: [proxy(), server] }, []],
  [
    'an init container that waits for the proxy',
    { initContainers: [polling], containers: [proxy(), server] },
    ['proxy-starts-late'],
  ],
  ['a hook that waits for a later proxy', { containers: [polls, proxy()] }, ['proxy-starts-late']],
  ['a hook that waits for an earlier proxy', { containers: [proxy(), polls] }, []],
  [
    'a shell hook in a distroless proxy',
    { containers: [proxy({ ...longHook, image: 'proxyv2:1.25.2-distroless' }), server] },
    ['proxy-stops-first'],
  ],
  [
    'a sleep action in a distroless proxy',
    { containers: [proxy({ ...sleeps, image: 'proxyv2:1.25.2-distroless' }), server] },
    [],
  ],
  [
    'a drain that is longer than the grace period',
    { containers: [proxy(variable('PROXY_CONFIG', '{"terminationDrainDuration":"60s"}')), server] },
    ['drain-exceeds-grace'],
  ],
  [
    'a minimum drain that is longer than the grace period',
    {
      containers: [
        proxy(
          variable(
            'PROXY_CONFIG',
            '{"proxyMetadata":{"EXIT_ON_ZERO_ACTIVE_CONNECTIONS":"true","MINIMUM_DRAIN_DURATION":"1m"}}',
          ),
        ),
        server,
      ],
    },
    ['drain-exceeds-grace'],
  ],
  ["a preStop hook through Istio's agent", { containers: [proxy(), callsAgent] }, ['proxy-stops-first']],
  ["a preStop hook through Fairway's agent", { containers: [proxy({ image: 'p:1-fairway' }), callsAgent] }, []],
  ['a preStop hook through a proxy that sleeps', { containers: [proxy(sleeps), callsAgent] }, []],
  ['a sleep with a variable', { containers: [proxy(), { ...server, ...hook('sleep $DRAIN') }] }, ['proxy-stops-first']],
  [
    'a sleep in a loop',
    { containers: [proxy(), { ...server, ...hook('while pgrep x; do sleep 1; done') }] },
    ['proxy-stops-first'],
  ],
  [
    "a sleep in a loop, with Fairway's agent",
    { containers: [proxy({ image: 'p:1-fairway' }), { ...server, ...hook('while x; do sleep 1; done') }] },
    [],
  ],
  ['a hook without a sleep', { containers: [proxy(), { ...server, ...hook('nginx -s quit') }] }, []],
  ['hold', { containers: [proxy(waits), server] }, []],
  [
    'hold with OnFailure',
    { restartPolicy: 'OnFailure', containers: [proxy(waits), server] },
    ['hold-without-restart', 'proxy-never-ends'],
  ],
  [
    'hold with Never',
    { restartPolicy: 'Never', containers: [proxy(waits), server] },
    ['hold-without-restart', 'proxy-never-ends'],
  ],
  ['a Job', { restartPolicy: 'Never', containers: [proxy(), worker] }, ['proxy-never-ends']],
  ['a Job that ends its proxy', { restartPolicy: 'Never', containers: [proxy(), quits] }, []],
  ['a worker', { containers: [worker, proxy()] }, ['proxy-stops-first']],
  [
    'a worker with a UDP port',
    { containers: [{ ...worker, ports: [{ containerPort: 8125, protocol: 'UDP' }] }, proxy()] },
    ['proxy-stops-first'],
  ],
  [
    'a worker whose processes are visible',
    { shareProcessNamespace: true, containers: [worker, proxy({ image: 'p:1-fairway' })] },
    [],
  ],
  [
    "Istio's agent does not look at processes",
    { shareProcessNamespace: true, containers: [worker, proxy()] },
    ['proxy-stops-first'],
  ],
  [
    'a worker whose proxy sleeps for half of the grace period',
    { containers: [worker, proxy(sleeps)] },
    ['proxy-stops-first'],
  ],
  ['a worker whose proxy sleeps to the end', { containers: [worker, proxy(hook('sleep 23'))] }, []],
  [
    'a server with a short preStop hook',
    { containers: [{ ...server, lifecycle: { preStop: { sleep: { seconds: 3 } } } }, proxy()] },
    [],
  ],
  [
    'a server that waits for longer than the proxy',
    { containers: [{ ...server, ...longHook }, proxy()] },
    ['proxy-stops-first'],
  ],
  [
    'a server that waits for 20s',
    { containers: [{ ...server, ...hook('sleep 20s') }, proxy()] },
    ['proxy-stops-first'],
  ],
  ['two sleeps', { containers: [{ ...server, ...hook('sleep 3; rm /x; sleep 3') }, proxy()] }, ['proxy-stops-first']],
  [
    'a proxy that drains for longer',
    { containers: [{ ...server, ...longHook }, proxy(variable('PROXY_CONFIG', '{"terminationDrainDuration":"25s"}'))] },
    [],
  ],
  [
    'a proxy that ends when no connection is open',
    { containers: [{ ...server, ...longHook }, proxy(variable('EXIT_ON_ZERO_ACTIVE_CONNECTIONS', 'true'))] },
    ['proxy-stops-first'],
  ],
  [
    'the same with a least time',
    {
      containers: [
        { ...server, ...longHook },
        proxy({
          env: [
            { name: 'EXIT_ON_ZERO_ACTIVE_CONNECTIONS', value: 'true' },
            { name: 'MINIMUM_DRAIN_DURATION', value: '25s' },
          ],
        }),
      ],
    },
    [],
  ],
  [
    'a native sidecar with a long hook',
    { initContainers: [{ name: 'log', restartPolicy: 'Always', ...longHook }], containers: [server, proxy()] },
    ['proxy-stops-first'],
  ],
  [
    "Fairway's agent",
    { containers: [{ ...server, ...longHook }, proxy({ image: 'mirror.example/proxyv2:1.26.0-fairway' })] },
    [],
  ],
  [
    "Istio's image with the settings of Fairway's agent",
    {
      containers: [
        { ...server, ...longHook },
        proxy({ image: 'mirror.example/istio/proxyv2:1.26.0', ...variable('FAIRWAY_DRAIN_DEADLINE', '30s') }),
      ],
    },
    ['proxy-stops-first'],
  ],
  [
    "Istio's image under another name",
    {
      containers: [
        { ...server, ...longHook },
        proxy({ image: 'registry.istio.io/release/proxyv2:1.29.0', ...variable('FAIRWAY_DRAIN_DEADLINE', '30s') }),
      ],
    },
    ['proxy-stops-first'],
  ],
  [
    'a proxy that sleeps and drains for longer',
    { containers: [{ ...server, ...hook('sleep 19') }, proxy(sleeps)] },
    [],
  ],
  [
    'a proxy that ends together with the hook',
    { containers: [{ ...server, ...hook('sleep 20') }, proxy(sleeps)] },
    ['proxy-stops-first'],
  ],
  [
    'a proxy with a shorter sleep in a shell',
    { containers: [{ ...server, ...longHook }, proxy(hook('sleep 5'))] },
    ['proxy-stops-first'],
  ],
  [
    'a proxy that waits in a loop',
    { containers: [{ ...server, ...longHook }, proxy(hook('while nc -z localhost 80; do sleep 1; done'))] },
    [],
  ],
  ['a native sidecar', { restartPolicy: 'Never', initContainers: [proxy(waits)], containers: [worker] }, []],
  ['no application', { containers: [proxy()] }, []],
];
for (const [name, spec, codes] of rows)
  test(`risks of a classic sidecar: ${name}`, () => {
    const found = proxyOrderRisks(spec);
    assert.deepEqual(
      found.map(({ code }) => code),
      codes,
    );
    assert.ok(found.every(({ hint }) => hint?.includes('native sidecar')));
  });

test('a native sidecar whose start goes through a classic proxy is an error', () => {
  const codesOf = (fields: JsonObject) =>
    proxyOrderRisks({ containers: [{ name: 'istio-proxy' }], initContainers: [{ name: 'sql', ...fields }] }).map(
      ({ severity, code }) => `${severity} ${code}`,
    );
  const get = (path: string) => ({ httpGet: { path, port: 15020 } });
  const error = ['error proxy-starts-late'];
  assert.deepEqual(codesOf({ startupProbe: get('/app-health/sql/startupz') }), error);
  assert.deepEqual(codesOf({ lifecycle: { postStart: get('/app-lifecycle/sql/poststartz') } }), error);
  assert.deepEqual(codesOf({ startupProbe: get('/up'), readinessProbe: get('/app-health/sql/readyz') }), []);
});

test('a postStart hook that goes through a later proxy is a warning', () => {
  const app = { ...server, lifecycle: { postStart: { httpGet: { path: '/app-lifecycle/app/poststartz' } } } };
  const codesOf = (...containers: JsonObject[]) => proxyOrderRisks({ containers }).map(({ code }) => code);
  assert.deepEqual([codesOf(app, proxy()), codesOf(proxy(), app)], [['proxy-starts-late'], []]);
});

test('a native sidecar that ends after the classic proxy is not a risk', () => {
  const spec = { initContainers: [{ name: 'logs', restartPolicy: 'Always' }], containers: [server, proxy()] };
  assert.deepEqual(proxyOrderRisks(spec, { endsMs: new Map([['logs', 6000]]), unknownHooks: [] }), []);
});

test('a simulation decides which hooks take an unknown time', () => {
  const severities = (script: string, unknownHooks: readonly string[]) =>
    proxyOrderRisks({ containers: [proxy(), { ...server, ...hook(script) }] }, { endsMs: new Map(), unknownHooks }).map(
      ({ severity }) => severity,
    );
  assert.deepEqual(severities('/drain.sh', ['app']), ['note']);
  assert.deepEqual(severities('for i in 1 2; do sleep 1; done', []), []);
});

test("Fairway's agent in a classic proxy may wait for a native sidecar", () => {
  const containers = [server, { name: 'istio-proxy', image: 'proxyv2:1.30.2-fairway' }];
  const found = proxyOrderRisks({ initContainers: [{ name: 'logs', restartPolicy: 'Always' }], containers });
  assert.deepEqual([found.map(({ code }) => code), proxyOrderRisks({ containers })], [['proxy-stops-late'], []]);
});

const ofFairway = (fields: JsonObject = {}): JsonObject => ({
  name: 'istio-proxy',
  image: 'p:1.26.0-fairway',
  ...fields,
});
const deadline = (value: string): JsonObject => ({ env: [{ name: 'FAIRWAY_DRAIN_DEADLINE', value }] });
for (const [what, app, own, message] of [
  ['no deadline', server, ofFairway(), /drain deadline of 25 s/],
  ['an old deadline', server, ofFairway(deadline('28s')), /drain deadline of 28 s/],
  ['the right deadline', server, ofFairway(deadline('58s')), /^$/],
  [
    'a worker',
    worker,
    ofFairway({ ...deadline('43s'), ...sleeps }),
    /sees no port of it, and ends the proxy 5 s after/,
  ],
] as const)
  test(`Fairway's agent and a hook of 40 s: ${what}`, () => {
    const containers = [{ ...app, lifecycle: { preStop: { sleep: { seconds: 40 } } } }, own];
    const found = proxyOrderRisks({ terminationGracePeriodSeconds: 60, containers });
    assert.match(found.map((each) => each.message).join(), message);
  });

test('the liveness probe of a native sidecar is a risk if another init container follows', () => {
  const sidecar = { name: 'sql', livenessProbe: { httpGet: { path: '/app-health/sql/livez' } } };
  const codesOf = (name: string, more: JsonObject = {}) =>
    proxyOrderRisks({ containers: [proxy()], initContainers: [sidecar, { name, ...more }] }).map(({ code }) => code);
  assert.deepEqual([codesOf('migrate'), codesOf('istio-init')], [['proxy-starts-late'], []]);
  assert.deepEqual(codesOf('logs', { restartPolicy: 'Always' }), []);
  assert.deepEqual(codesOf('logs', { restartPolicy: 'Always', startupProbe: { exec: {} } }), ['proxy-starts-late']);
});

for (const [script, app, expected] of [
  ['pilot-agent request --debug-port=15020 POST drain', {}, /calls \/drain/],
  ['curl -X POST localhost:15020/drain && sleep 5', longHook, /calls \/drain/],
  ['curl -X POST localhost:15020/drain; sleep 23', longHook, /^$/],
  ['echo bye; sleep 2; exec pilot-agent request POST drain', {}, /calls \/drain/],
  ['curl -X POST localhost:15000/drain_listeners & sleep 20', longHook, /refuses new connections after 0 s/],
  ['curl -X POST localhost:15020/drain; while nc -z localhost 80; do sleep 1; done', longHook, /^$/],
  ['curl -X POST localhost:15000/drain_listeners', longHook, /ends the proxy 5 s after SIGTERM/],
  ['curl -X POST localhost:15000/drain_listeners', {}, /closes Envoy's outbound listeners/],
  ['pilot-agent request POST drain >& /dev/null', {}, /calls \/drain/],
  ['echo a&sleep 20', longHook, /^$/],
  ['curl localhost:8080/drain', longHook, /^$/],
] as const)
  test(`a request for a drain does not delay the end of the proxy: ${script}`, () => {
    const risks = proxyOrderRisks({ containers: [proxy(hook(script)), { ...server, ...app }] });
    assert.match(risks.map(({ message }) => message).join(), expected);
  });
