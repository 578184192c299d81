// Complete runs of the state machine in virtual time. The last element of a row is the expected trace.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type DrainSettings, proxyPolicy } from './policy.ts';
import type { ProxyInput } from './proxy-state.ts';
import type { Reading } from './stats.ts';
import { type Scenario, simulateProxy } from './testing/simulate-proxy.ts';

const defaults: DrainSettings = {
  role: 'sidecar',
  compat: 'none',
  without: [],
  exitOnZero: 'off',
  terminationDrainMs: 5000,
  minimumDrainMs: 5000,
  deadlineMs: 28_000,
  waitForApp: true,
  appPorts: [],
  bootstrap: 'default',
};
const ready: ProxyInput = { kind: 'ready' };
const terminate: ProxyInput = { kind: 'terminate' };
const drain: ProxyInput = { kind: 'drain' };
const quit: ProxyInput = { kind: 'quit' };
const active = (count: number): { reading: Reading } => ({ reading: { kind: 'active', count, skipped: [] } });
const failed = { reading: { kind: 'failed', problem: 'time-out' } } as const;
const inbound = '/drain_listeners?inboundonly&graceful';

const rows: readonly (readonly [
  what: string,
  settings: Partial<DrainSettings>,
  scenario: Scenario,
  trace: readonly string[],
])[] = [
  [
    'on SIGTERM the agent drains, waits for the drain duration and stops Envoy',
    {},
    {
      inputs: [
        [1, ready],
        [10, terminate],
      ],
    },
    ['0 start', `10 ${inbound}`, '15 SIGTERM', '15.01 exit 0'],
  ],
  [
    'a router drains outbound listeners too',
    { role: 'router', appPorts: [80] },
    { inputs: [[0, terminate]] },
    ['0 start', '0 /drain_listeners?graceful', '5 SIGTERM', '5.01 exit 0'],
  ],
  [
    'with --compat istio the status port closes and Envoy is killed',
    { compat: 'istio' },
    { inputs: [[0, terminate]] },
    ['0 start', `0 ${inbound}`, '0 close-status', '5 SIGKILL', '5.001 exit 0'],
  ],
  [
    'a drain duration longer than the deadline ends at the deadline',
    { terminationDrainMs: 310_000 },
    { inputs: [[0, terminate]] },
    ['0 start', `0 ${inbound}`, '28 SIGTERM', '28.01 exit 0'],
  ],
  [
    'with --compat istio there is no deadline',
    { terminationDrainMs: 310_000, compat: 'istio' },
    { inputs: [[0, terminate]] },
    ['0 start', `0 ${inbound}`, '0 close-status', '310 SIGKILL', '310.001 exit 0'],
  ],
  [
    'a configured drain that is longer extends the assumed deadline',
    { terminationDrainMs: 60_000, deadlineMs: undefined },
    { inputs: [[0, terminate]] },
    ['0 start', `0 ${inbound}`, '60 SIGTERM', '60.01 exit 0'],
  ],
  [
    'exit on zero: after the minimum, Envoy is polled until nothing is active twice in a row',
    { exitOnZero: 'connections', terminationDrainMs: 90_000 },
    { inputs: [[0, terminate]], count: (nth) => active([2, 0, 1, 0, 0][nth] ?? 9) },
    [
      '0 start',
      `0 ${inbound}`,
      '6 count connections',
      '6.25 count connections',
      '6.5 count connections',
      '6.75 count connections',
      '7 count connections',
      '7.001 SIGTERM',
      '7.011 exit 0',
    ],
  ],
  [
    'exit on zero with --compat istio: one poll per second until nothing is active',
    { exitOnZero: 'connections', terminationDrainMs: 90_000, compat: 'istio' },
    { inputs: [[0, terminate]], count: (nth) => active([2, 0, 1, 0, 0][nth] ?? 9) },
    [
      '0 start',
      `0 ${inbound}`,
      '0 close-status',
      '6 count connections',
      '7 count connections',
      '7.001 SIGKILL',
      '7.002 exit 0',
    ],
  ],
  [
    '--without prompt-exit polls once per second',
    { exitOnZero: 'connections', minimumDrainMs: 0, without: ['prompt-exit'] },
    { inputs: [[0, terminate]], count: (nth) => active([2, 0, 1, 0, 0][nth] ?? 9) },
    ['0 start', `0 ${inbound}`, '1 count connections', '2 count connections', '2.001 SIGTERM', '2.011 exit 0'],
  ],
  [
    'slow polls are less frequent, but a zero is checked again soon',
    { exitOnZero: 'connections', minimumDrainMs: 0 },
    {
      inputs: [[0, terminate]],
      count: (nth) => ({ ...active(nth < 3 ? 1 : 0), afterMs: [10, 50, 300, 20, 20][nth] ?? 9000 }),
    },
    [
      '0 start',
      `0 ${inbound}`,
      '1 count connections',
      '1.25 count connections',
      '1.75 count connections',
      '2.75 count connections',
      '3 count connections',
      '3.02 SIGTERM',
      '3.03 exit 0',
    ],
  ],
  [
    'exit on zero can count requests',
    { exitOnZero: 'requests', minimumDrainMs: 0 },
    { inputs: [[0, terminate]], count: () => active(0) },
    ['0 start', `0 ${inbound}`, '1 count requests', '1.001 SIGTERM', '1.011 exit 0'],
  ],
  [
    'the assumed deadline cuts no active connection with exit on zero',
    { exitOnZero: 'connections', deadlineMs: undefined, minimumDrainMs: 23_000 },
    { inputs: [[0, terminate]], count: (nth) => ({ ...active(nth < 2 ? 1 : 0), afterMs: 100 }) },
    [
      '0 start',
      `0 ${inbound}`,
      ...[24, 25, 26, 26.25].map((at) => `${at} count connections`),
      '26.35 SIGTERM',
      '26.36 exit 0',
    ],
  ],
  [
    'after /drain, the assumed deadline ends exit on zero',
    { exitOnZero: 'connections', deadlineMs: undefined },
    {
      inputs: [
        [0, { kind: 'drain' }],
        [24, terminate],
      ],
      count: () => ({ ...active(1), afterMs: 100 }),
    },
    ['0 start', `0 ${inbound}&skip_exit`, '24 count inbound-requests', '25 SIGTERM', '25.01 exit 0'],
  ],
  [
    'a slow answer delays the next poll',
    { exitOnZero: 'connections', minimumDrainMs: 0 },
    { inputs: [[0, terminate]], count: (nth) => (nth === 0 ? { ...failed, afterMs: 2000 } : active(0)) },
    [
      '0 start',
      `0 ${inbound}`,
      '1 count connections',
      '3 count connections',
      '3.25 count connections',
      '3.251 SIGTERM',
      '3.261 exit 0',
    ],
  ],
  [
    'five errors in a row end the drain',
    { exitOnZero: 'connections', minimumDrainMs: 0 },
    { inputs: [[0, terminate]], count: (nth) => (nth === 1 ? active(3) : failed) },
    [
      '0 start',
      `0 ${inbound}`,
      '1 count connections',
      '2 count connections',
      '2.25 count connections',
      '3.25 count connections',
      '4.25 count connections',
      '5.25 count connections',
      '6.25 count connections',
      '6.251 SIGTERM',
      '6.261 exit 0',
    ],
  ],
  [
    'with --compat istio a missing counter stops Envoy at once',
    { exitOnZero: 'connections', bootstrap: 'custom', compat: 'istio' },
    { inputs: [[0, terminate]] },
    ['0 start', `0 ${inbound}`, '0 close-status', '6 count connections', '6.001 SIGKILL', '6.002 exit 0'],
  ],
  [
    '/drain keeps the listeners open, and SIGTERM after it stops Envoy at once',
    {},
    {
      inputs: [
        [1, ready],
        [2, drain],
        [3, drain],
        [20, terminate],
      ],
    },
    ['0 start', `2 ${inbound}&skip_exit`, '20 SIGTERM', '20.01 exit 0'],
  ],
  [
    '/drain without SIGTERM never stops Envoy, because the application still runs',
    { deadlineMs: 10_000 },
    {
      inputs: [
        [0, drain],
        [50, ready],
      ],
    },
    ['0 start', `0 ${inbound}&skip_exit`],
  ],
  [
    'with exit on zero, SIGTERM after /drain polls at once and waits until nothing is active',
    { exitOnZero: 'connections', appPorts: [80] },
    {
      inputs: [
        [0, drain],
        [20, terminate],
      ],
      count: (nth) => active(Math.max(0, 1 - nth)),
      openPorts: () => [80],
    },
    [
      '0 start',
      `0 ${inbound}&skip_exit`,
      '20 count inbound-requests',
      '20.25 count inbound-requests',
      '20.5 count inbound-requests',
      '20.501 SIGTERM',
      '20.511 exit 0',
    ],
  ],
  ...(
    [
      ['after the end of the application, idle inbound connections do not count', {}, 'inbound-requests'],
      ['with --without end-with-app, idle connections count', { without: ['end-with-app'] }, 'connections'],
      ['idle connections count in a gateway, because it has no application', { role: 'router' }, 'connections'],
    ] as const
  ).map(([what, settings, unit]): (typeof rows)[number] => [
    what,
    { exitOnZero: 'connections', ...settings },
    {
      inputs: [
        [0, drain],
        [1, terminate],
      ],
      count: () => active(0),
    },
    [
      '0 start',
      `0 ${'role' in settings ? '/drain_listeners?graceful' : inbound}&skip_exit`,
      `5 count ${unit}`,
      '5.001 SIGTERM',
      '5.011 exit 0',
    ],
  ]),
  [
    'with --compat istio SIGTERM after /drain does not wait',
    { exitOnZero: 'connections', compat: 'istio' },
    {
      inputs: [
        [0, drain],
        [20, terminate],
      ],
      count: () => active(1),
    },
    ['0 start', `0 ${inbound}&skip_exit`, '20 SIGKILL', '20 close-status', '20.001 exit 0'],
  ],
  [
    'the deadline counts from /drain',
    { exitOnZero: 'connections' },
    {
      inputs: [
        [0, drain],
        [27, terminate],
      ],
      count: () => ({ ...active(1), afterMs: 100 }),
    },
    ['0 start', `0 ${inbound}&skip_exit`, '27 count inbound-requests', '28 SIGTERM', '28.01 exit 0'],
  ],
  [
    'SIGTERM after the deadline stops Envoy at once',
    { exitOnZero: 'connections' },
    {
      inputs: [
        [0, drain],
        [40, terminate],
      ],
      count: () => active(1),
    },
    ['0 start', `0 ${inbound}&skip_exit`, '40 SIGTERM', '40.01 exit 0'],
  ],
  [
    'Envoy runs until all ports of the application refuse connections twice in a row',
    { appPorts: [80, 81], terminationDrainMs: 1000 },
    { inputs: [[0, terminate]], openPorts: (at) => (at < 2 ? [80] : at === 3 ? [81] : []) },
    [
      '0 start',
      `0 ${inbound}`,
      '0 dial 80,81',
      '1 dial 80,81',
      '2 dial 80,81',
      '3 dial 80,81',
      '4 dial 80,81',
      '5 dial 80,81',
      '5.001 SIGTERM',
      '5.011 exit 0',
    ],
  ],
  [
    'Envoy runs until the end of the drain duration if the application exits earlier',
    { appPorts: [80], terminationDrainMs: 3000 },
    { inputs: [[0, terminate]] },
    ['0 start', `0 ${inbound}`, '0 dial 80', '1 dial 80', '3 SIGTERM', '3.01 exit 0'],
  ],
  [
    'Envoy runs until an application without ports has no outbound connection twice in a row',
    {},
    { inputs: [[0, terminate]], outbound: (at) => (at < 6 || at === 7 ? 2 : 0) },
    [
      '0 start',
      `0 ${inbound}`,
      ...[0, 1, 2, 3, 4, 5, 6, 7, 8, 9].map((at) => `${at} dial`),
      '9.001 SIGTERM',
      '9.011 exit 0',
    ],
  ],
  [
    'an application that has closed its port may still send requests',
    { appPorts: [80], terminationDrainMs: 1000 },
    { inputs: [[0, terminate]], outbound: (at) => (at < 2 ? 1 : 0) },
    ['0 start', `0 ${inbound}`, '0 dial 80', '1 dial 80', '2 dial 80', '3 dial 80', '3.001 SIGTERM', '3.011 exit 0'],
  ],
  [
    'the deadline ends the wait for outbound connections',
    { deadlineMs: 7500 },
    { inputs: [[0, terminate]], outbound: () => 1 },
    ['0 start', `0 ${inbound}`, ...[0, 1, 2, 3, 4, 5, 6, 7].map((at) => `${at} dial`), '7.5 SIGTERM', '7.51 exit 0'],
  ],
  [
    'the agent watches the processes of other containers if it sees them',
    { appPorts: [80], seesProcesses: true, terminationDrainMs: 0 },
    { inputs: [[1, terminate]], appExitSeconds: 3.25 },
    ['0 start', `1 ${inbound}`, '1 watch', '3.25 SIGTERM', '3.26 exit 0'],
  ],
  [
    'while the application runs, nothing active does not end the drain',
    { appPorts: [80], exitOnZero: 'connections', minimumDrainMs: 0 },
    { inputs: [[0, terminate]], count: (nth) => active(nth === 2 ? 1 : 0), openPorts: (at) => (at < 2 ? [80] : []) },
    [
      '0 start',
      `0 ${inbound}`,
      '0 dial 80',
      '1 count connections',
      '1 dial 80',
      '2 count connections',
      '2 dial 80',
      '3 count connections',
      '3 dial 80',
      '3.25 count inbound-requests',
      '3.5 count inbound-requests',
      '3.501 SIGTERM',
      '3.511 exit 0',
    ],
  ],
  [
    'a zero before a failed poll does not count',
    { appPorts: [80], exitOnZero: 'connections', minimumDrainMs: 0 },
    {
      inputs: [[0, terminate]],
      count: (nth) => (nth === 0 || nth >= 3 ? active(0) : failed),
      openPorts: (at) => (at < 1 ? [80] : []),
    },
    [
      '0 start',
      `0 ${inbound}`,
      '0 dial 80',
      '1 count connections',
      '1 dial 80',
      '2 count connections',
      '2 dial 80',
      '3 count inbound-requests',
      '4 count inbound-requests',
      '4.25 count inbound-requests',
      '4.251 SIGTERM',
      '4.261 exit 0',
    ],
  ],
  [
    'the deadline ends the wait for an application that never closes its port',
    { appPorts: [80], deadlineMs: 1500, terminationDrainMs: 0 },
    { inputs: [[0, terminate]], openPorts: () => [80] },
    ['0 start', `0 ${inbound}`, '0 dial 80', '1 dial 80', '1.5 SIGTERM', '1.51 exit 0'],
  ],
  [
    'the input app-exited ends the wait for ports too',
    { appPorts: [80], terminationDrainMs: 0 },
    {
      inputs: [
        [0, terminate],
        [0.5, { kind: 'app-exited' }],
      ],
      openPorts: () => [80],
    },
    ['0 start', `0 ${inbound}`, '0 dial 80', '0.5 SIGTERM', '0.51 exit 0'],
  ],
  [
    'the agent watches processes instead of ports if it can',
    { appPorts: [80], appFiles: ['/running/app'], terminationDrainMs: 0 },
    { inputs: [[1, terminate]], appExitSeconds: 3.25 },
    ['0 start', `1 ${inbound}`, '1 watch /running/app', '3.25 SIGTERM', '3.26 exit 0'],
  ],
  [
    'the deadline ends the wait for processes that never exit',
    { appFiles: ['/running/app'], deadlineMs: 1500, terminationDrainMs: 0 },
    { inputs: [[0, terminate]] },
    ['0 start', `0 ${inbound}`, '0 watch /running/app', '1.5 SIGTERM', '1.51 exit 0'],
  ],
  [
    'after /drain the agent does not wait for the application',
    { appFiles: ['/running/app'], exitOnZero: 'connections', minimumDrainMs: 0 },
    {
      inputs: [
        [0, drain],
        [2, terminate],
      ],
      count: () => active(0),
    },
    ['0 start', `0 ${inbound}&skip_exit`, '2 count inbound-requests', '2.001 SIGTERM', '2.011 exit 0'],
  ],
  [
    '--without wait-for-app does not wait for the application',
    { appPorts: [80], terminationDrainMs: 0, without: ['wait-for-app'] },
    { inputs: [[0, terminate]], openPorts: () => [80] },
    ['0 start', `0 ${inbound}`, '0 SIGTERM', '0.01 exit 0'],
  ],
  [
    'a second SIGTERM ends the drain, a third kills Envoy',
    {},
    {
      inputs: [
        [0, terminate],
        [1, terminate],
        [1.5, terminate],
      ],
      envoyExitsAfterMs: 'never',
    },
    ['0 start', `0 ${inbound}`, '1 SIGTERM', '1.5 SIGKILL', '1.501 exit 0'],
  ],
  [
    'with --compat istio later SIGTERMs change nothing',
    { compat: 'istio' },
    {
      inputs: [
        [0, terminate],
        [1, terminate],
        [1.5, terminate],
      ],
    },
    ['0 start', `0 ${inbound}`, '0 close-status', '5 SIGKILL', '5.001 exit 0'],
  ],
  [
    'Envoy is killed if it has not exited one second after SIGTERM',
    {},
    { inputs: [[0, quit]], envoyExitsAfterMs: 'never' },
    ['0 start', '0 SIGTERM', '1 SIGKILL', '1.001 exit 0'],
  ],
  [
    '/quitquitquit stops Envoy during the drain',
    {},
    {
      inputs: [
        [0, terminate],
        [2, quit],
      ],
    },
    ['0 start', `0 ${inbound}`, '2 SIGTERM', '2.01 exit 0'],
  ],
  [
    '/quitquitquit stops Envoy after /drain',
    {},
    {
      inputs: [
        [0, drain],
        [2, quit],
      ],
    },
    ['0 start', `0 ${inbound}&skip_exit`, '2 SIGTERM', '2.01 exit 0'],
  ],
  [
    'after SIGTERM the agent exits with 69 if Envoy was never ready',
    {},
    { neverReady: true, inputs: [[60, terminate]] },
    ['0 start', `60 ${inbound}`, '65 SIGTERM', '65.01 exit 69'],
  ],
  [
    'a proxy that was never ready does not wait for the application',
    { waitForApp: true, appPorts: [8080] },
    { neverReady: true, inputs: [[60, terminate]] },
    ['0 start', `60 ${inbound}`, '65 SIGTERM', '65.01 exit 69'],
  ],
  [
    'a second SIGTERM does not change the exit code of an Envoy that was never ready',
    {},
    {
      neverReady: true,
      inputs: [
        [60, terminate],
        [61, terminate],
      ],
    },
    ['0 start', `60 ${inbound}`, '61 SIGTERM', '61.01 exit 69'],
  ],
  [
    '/quitquitquit is a success even if Envoy was never ready',
    {},
    { neverReady: true, inputs: [[3, quit]] },
    ['0 start', '3 SIGTERM', '3.01 exit 0'],
  ],
  [
    'with --compat istio the agent exits with 0 if Envoy was never ready',
    { compat: 'istio' },
    { neverReady: true, inputs: [[60, terminate]] },
    ['0 start', `60 ${inbound}`, '60 close-status', '65 SIGKILL', '65.001 exit 0'],
  ],
  [
    'the agent exits with the status of an Envoy that fails at its start',
    {},
    { inputs: [[1, { kind: 'exited', status: { kind: 'code', code: 1 } }]] },
    ['0 start', '1 exit 1'],
  ],
  [
    'the agent exits with 137 if Envoy is killed while serving',
    {},
    {
      inputs: [
        [1, ready],
        [9, { kind: 'exited', status: { kind: 'signal', name: 'SIGKILL', number: 9 } }],
      ],
    },
    ['0 start', '9 exit 137'],
  ],
  [
    'the agent exits with 139 if Envoy crashes during the drain',
    {},
    {
      inputs: [
        [0, terminate],
        [2, { kind: 'exited', status: { kind: 'signal', name: 'SIGSEGV', number: 11 } }],
      ],
    },
    ['0 start', `0 ${inbound}`, '2 exit 139'],
  ],
  [
    'with --compat istio the agent always exits with 0',
    { compat: 'istio' },
    { inputs: [[9, { kind: 'exited', status: { kind: 'signal', name: 'SIGSEGV', number: 11 } }]] },
    ['0 start', '9 exit 0'],
  ],
  [
    'the agent exits with 127 if Envoy cannot be started',
    {},
    { inputs: [[0, { kind: 'exited', status: { kind: 'not-started', problem: 'ENOENT' } }]] },
    ['0 start', '0 exit 127'],
  ],
];
for (const [what, settings, scenario, trace] of rows) {
  test(what, () => {
    assert.deepEqual(simulateProxy(proxyPolicy({ ...defaults, ...settings }), scenario).trace, trace);
  });
}
