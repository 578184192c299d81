// Single transitions: log events, isTerminating, and inputs that a state does not expect.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { logLine, terminationMessage } from './log-line.ts';
import { beginProxy, dueAtMs, isTerminating, transition } from './machine.ts';
import { type DrainSettings, improvements, proxyPolicy } from './policy.ts';
import type { ProxyEvent, ProxyInput, ProxyState } from './proxy-state.ts';
import { simulateProxy } from './testing/simulate-proxy.ts';

const settings: DrainSettings = {
  role: 'sidecar',
  compat: 'none',
  without: [],
  exitOnZero: 'connections',
  terminationDrainMs: 5000,
  minimumDrainMs: 5000,
  deadlineMs: 28_000,
  waitForApp: true,
  appPorts: [8080],
  bootstrap: 'default',
};
const policy = proxyPolicy(settings);

function after(...inputs: readonly ProxyInput['kind'][]): ProxyState {
  let [state] = beginProxy(policy, 0);
  for (const kind of inputs) [state] = transition(policy, state, { kind } as ProxyInput, 0);
  return state;
}

const states: readonly (readonly [
  inputs: readonly ProxyInput['kind'][],
  at: ProxyState['at'],
  terminating: boolean,
])[] = [
  [[], 'starting', false],
  [['ready'], 'serving', false],
  [['ready', 'ready'], 'serving', false],
  [['ready', 'drain'], 'draining', false],
  [['drain', 'ready'], 'draining', false],
  [['ready', 'terminate'], 'draining', true],
  [['drain', 'terminate'], 'draining', true],
  [['ready', 'terminate', 'terminate'], 'stopping', true],
  [['terminate', 'drain', 'ready', 'app-exited', 'tick'], 'draining', true],
  [['quit'], 'stopping', true],
  [['quit', 'drain', 'ready', 'quit'], 'stopping', true],
];
for (const [inputs, at, terminating] of states) {
  test(`after ${inputs.join(', ') || 'the start'}: ${at}, terminating ${terminating}`, () => {
    const state = after(...inputs);
    assert.equal(state.at, at);
    assert.equal(isTerminating(state), terminating);
  });
}

test('`exited` ignores all inputs and needs no tick', () => {
  const [exited] = transition(policy, after(), { kind: 'exited', status: { kind: 'code', code: 3 } }, 0);
  assert.deepEqual(transition(policy, exited, { kind: 'terminate' }, 1), [{ at: 'exited', code: 3 }, []]);
  assert.equal(dueAtMs(policy, exited), undefined);
  assert.equal(isTerminating(exited), true);
});

test('an unexpected answer changes nothing', () => {
  const draining = after('terminate');
  const stale: ProxyInput = { kind: 'counted', reading: { kind: 'active', count: 0, skipped: [] } };
  assert.deepEqual(transition(policy, draining, stale, 1), [draining, []]);
  const [appExited] = transition(policy, draining, { kind: 'app-exited' }, 1);
  assert.deepEqual(transition(policy, appExited, { kind: 'dialled', open: [8080], outbound: 0 }, 2), [appExited, []]);
});

test('a failed drain request is logged and does not stop the drain', () => {
  const draining = after('terminate');
  assert.deepEqual(transition(policy, draining, { kind: 'drain-answered', problem: 'refused' }, 1), [
    draining,
    [{ kind: 'log', event: { kind: 'drain-failed', problem: 'refused' } }],
  ]);
  assert.deepEqual(transition(policy, draining, { kind: 'drain-answered', problem: undefined }, 1), [draining, []]);
});

test('unknown ports of the application are logged once, and only if the drain would wait for them', () => {
  const logged = (more: Partial<DrainSettings>): number =>
    beginProxy(proxyPolicy({ ...settings, ...more }), 0)[1].filter(({ kind }) => kind === 'log').length;
  assert.equal(logged({}), 0);
  assert.equal(logged({ appPorts: [] }), 1);
  assert.equal(logged({ appPorts: [], appFiles: ['/running/app'] }), 0);
  assert.equal(logged({ appPorts: [], role: 'router' }), 0);
  assert.equal(logged({ appPorts: [], waitForApp: false }), 0);
  assert.equal(logged({ appPorts: [], compat: 'istio' }), 0);
});

test('--compat istio disables every improvement', () => {
  const { enabled, deadline, app } = proxyPolicy({ ...settings, compat: 'istio' });
  assert.deepEqual(Object.values(enabled).filter(Boolean), []);
  assert.equal(deadline, undefined);
  assert.deepEqual(app, { kind: 'none' });
  for (const name of improvements) assert.equal(proxyPolicy({ ...settings, without: [name] }).enabled[name], false);
});

test('the log has the deadline, changed counts and the number of cut connections', () => {
  const { events } = simulateProxy(proxyPolicy({ ...settings, appPorts: [], deadlineMs: 7500 }), {
    inputs: [[0, { kind: 'terminate' }]],
    count: (nth) => ({ reading: { kind: 'active', count: nth === 0 ? 5 : 4, skipped: ['x'] } }),
  });
  assert.deepEqual(events.slice(2).map(logLine), [
    {
      level: 'info',
      message: 'draining',
      fields: {
        exitOnZero: 'connections',
        atLeastMs: 5000,
        waitsForPorts: [],
        deadlineMs: 7500,
        deadlineIs: 'given',
        leftMs: 7500,
      },
    },
    { level: 'info', message: 'still active', fields: { count: 5 } },
    { level: 'warn', message: 'cannot parse some lines of the counters', fields: { count: 1, lines: ['x'] } },
    { level: 'info', message: 'still active', fields: { count: 4 } },
    { level: 'warn', message: 'cannot parse some lines of the counters', fields: { count: 1, lines: ['x'] } },
    {
      level: 'warn',
      message: 'stopping the proxy while connections are active',
      fields: { because: 'deadline', connectionsCut: 4 },
    },
    { level: 'info', message: 'proxy has exited', fields: { because: 'deadline' } },
  ]);
});

const exits: readonly (readonly [event: Extract<ProxyEvent, { kind: 'died' }>, message: string])[] = [
  [
    { kind: 'died', status: { kind: 'code', code: 1 }, during: 'starting' },
    'Envoy exited unexpectedly while starting: exit code 1',
  ],
  [
    { kind: 'died', status: { kind: 'signal', name: 'SIGKILL', number: 9 }, during: 'serving' },
    'Envoy exited unexpectedly while serving: signal SIGKILL',
  ],
  [
    { kind: 'died', status: { kind: 'not-started', problem: 'ENOENT' }, during: 'starting' },
    'Envoy exited unexpectedly while starting: cannot be started: ENOENT',
  ],
];
for (const [event, message] of exits) {
  test(`termination message: ${message}`, () => {
    assert.equal(terminationMessage(event), message);
    assert.equal(logLine(event).level, 'error');
  });
}

test('beside another proxy, the listeners close after the minimum drain and before the first poll', () => {
  const beside = proxyPolicy({ ...settings, drainOutbound: true, waitForApp: false });
  const { trace } = simulateProxy(beside, { inputs: [[10, { kind: 'terminate' }]] });
  assert.deepEqual(trace.slice(1, 4), ['10 /drain_listeners?graceful', '15 /drain_listeners', '16 count connections']);
});

test('beside another proxy, an earlier /drain does not use up the drain', () => {
  const beside = proxyPolicy({ ...settings, drainOutbound: true, waitForApp: false });
  const { trace } = simulateProxy(beside, {
    inputs: [
      [10, { kind: 'drain' }],
      [100, { kind: 'terminate' }],
    ],
  });
  assert.ok(trace.includes('105 /drain_listeners'), trace.join());
});

test('the guard does not use up the drain of an application that closes its ports at SIGTERM', () =>
  assert.deepEqual(proxyPolicy({ ...settings, guardMs: 7000 }).app, { kind: 'ports', ports: [8080], afterMs: 12_000 }));

test('the shutdown guard extends only an assumed deadline', () => {
  const deadlines = [undefined, 20_000].map(
    (deadlineMs) => proxyPolicy({ ...settings, deadlineMs, guardMs: 7000 }).deadline?.ms,
  );
  assert.deepEqual(deadlines, [32_000, 20_000]);
});
