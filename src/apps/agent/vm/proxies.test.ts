import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { HostInput } from '../../../core/vm/host/index.ts';
import { answer, fakeHost } from '../testing/fake-host.ts';
import { portsOf } from './layout.ts';
import { Proxies } from './proxies.ts';

function machine() {
  const agent = { status: 200, body: '', rejectsAt: 0, problem: '' };
  const closed: number[] = [];
  const fake = fakeHost({
    fetch: ({ path, port }) => {
      if (agent.problem !== '') return { kind: 'failed', problem: agent.problem };
      if (path === '/drain_listeners') closed.push(port);
      const isRejected = port === agent.rejectsAt && path.includes('cds');
      return isRejected ? answer(200, 'cluster_manager.cds.update_rejected: 1\n') : answer(agent.status, agent.body);
    },
  });
  const running: number[] = [];
  const killed: number[] = [];
  const spawn: typeof fake.processes.spawn = (program) => ({
    ...fake.processes.spawn(program),
    pid: running.push(1) - 1,
  });
  const cleared: string[] = [];
  const host = {
    ...fake,
    processes: {
      ...fake.processes,
      spawn,
      kill: (pid: number) => void killed.push(pid),
      killIn: (folder: string) => void cleared.push(folder),
      startTicks: (pid: number) => running[pid],
    },
  };
  const fed: string[] = [];
  const reasons: string[] = [];
  const feed = (input: HostInput): void => {
    fed.push(Object.values(input).slice(0, 2).join(' '));
    if (input.kind === 'exited') reasons.push(input.because);
  };
  const proxies = new Proxies({ state: '/state', run: '/run' }, host, feed);
  const { spawned, advance } = fake;
  return { host, proxies, running, killed, cleared, closed, fed, reasons, agent, spawned, advance };
}

for (const [what, revisions, inputs] of [
  ['at once beside the old one, which must not drain', ['a', 'b'], ['ready a', 'ready b', 'exited b']],
  ['later if it is the only one, so that it does not start in a loop', ['b'], ['ready b']],
] as const)
  test(`a proxy that ends just after it got ready is reported ${what}`, async () => {
    const { proxies, running, fed } = machine();
    for (const revision of revisions) proxies.start(revision);
    await proxies.poll();
    running.pop();
    assert.equal(proxies.slotOf('b'), undefined);
    await proxies.poll();
    assert.deepEqual(fed, inputs);
  });

test('a proxy that another process has asked to end counts as ended, and continues its drain', async () => {
  const { proxies, killed, fed, agent } = machine();
  proxies.start('a');
  await proxies.poll();
  for (const [body, inputs] of [
    ['a certificate is missing\n', 1],
    ['the proxy is shutting down\n', 2],
  ] as const) {
    Object.assign(agent, { status: 503, body });
    await proxies.poll();
    await proxies.poll();
    assert.equal(fed.length, inputs);
  }
  assert.deepEqual([fed, killed, proxies.areClosed()], [['ready a', 'exited a'], [], true]);
  proxies.start('a');
  assert.deepEqual([proxies.revisions(), proxies.areClosed()], [['a', 'a'], false]);
});

test('a new proxy that has rejected its configuration closes its ports at once, although it never got ready', async () => {
  const { proxies, closed, fed, agent } = machine();
  proxies.start('a');
  await proxies.poll();
  proxies.start('b');
  closed.length = 0;
  Object.assign(agent, { status: 503, rejectsAt: portsOf(1).admin });
  await proxies.poll();
  assert.deepEqual([fed, closed.includes(agent.rejectsAt)], [['ready a', 'exited b'], true]);
});

test('a proxy knows whether a ready one serves while it starts', async () => {
  const { proxies, spawned } = machine();
  proxies.start('a');
  await proxies.poll();
  proxies.start('b');
  assert.deepEqual(
    spawned.map(({ env }) => env['PROXY_ALONE']),
    ['true', 'false'],
  );
});

test('the Envoy of a draining agent that was killed is ended', async () => {
  const { proxies, running, closed, fed } = machine();
  for (const revision of ['a', 'b']) proxies.start(revision);
  await proxies.poll();
  await proxies.drain('a');
  await setImmediate();
  closed.length = 0;
  running[0] = 2;
  await proxies.poll();
  await setImmediate();
  assert.deepEqual([fed.at(-1), closed.includes(portsOf(0).admin)], ['drained a', true]);
});

/** The proxy of `a` has ended, and that of `b` serves. */
async function afterDrain(timing: object, problem = '') {
  const scene = machine();
  const { proxies, running, agent } = scene;
  const readinessProbe = { tcpSocket: { port: 80 }, ...timing };
  agent.body = JSON.stringify({ node: { metadata: { PROXY_CONFIG: { readinessProbe } } } });
  for (const revision of ['a', 'b']) proxies.start(revision);
  await proxies.poll();
  await proxies.drain('a');
  running[0] = 2;
  agent.problem = problem;
  await proxies.poll();
  await setImmediate();
  return scene;
}

for (const [timing, waitMs] of [
  [{}, 11_000],
  [{ failureThreshold: 3 }, 31_000],
  [{ failureThreshold: 2, periodSeconds: 1, timeoutSeconds: 5 }, 15_000],
  [{ failureThreshold: 1000 }, 600_000],
] as const)
  test(`with the probe ${JSON.stringify(timing)}, a change ends ${waitMs} ms after the old proxy`, async () => {
    const { fed, advance } = await afterDrain(timing);
    await advance(waitMs - 1);
    assert.equal(fed.at(-1), 'ready b');
    await advance(1);
    assert.equal(fed.at(-1), 'drained a');
  });

test('a change waits at most ten minutes for a new Envoy that hangs', async () => {
  const { fed, advance } = await afterDrain({}, 'no response within 10000 ms');
  await advance(599_000);
  assert.equal(fed.at(-1), 'ready b');
  await advance(1000);
  assert.equal(fed.at(-1), 'drained a');
});

test('the wait of a change that has failed does not end the next one', async () => {
  const { proxies, fed, advance } = await afterDrain({});
  proxies.stop('b');
  proxies.start('a');
  await advance(60_000);
  assert.equal(fed.at(-1), 'ready b');
});

for (const [what, problem, signals] of [
  ['is killed if it hangs', 'no response within 5000 ms', 2],
  ['continues if it has closed its port', 'refused', 1],
  ['continues if it answers', '', 1],
] as const)
  test(`a draining agent ${what}`, async () => {
    const { proxies, killed, agent, advance } = machine();
    proxies.start('a');
    await proxies.drain('a');
    agent.problem = problem;
    await advance(120_000);
    assert.equal(killed.length, signals);
  });

test('an agent that serves is killed if it hangs for a minute', async () => {
  const { proxies, running, killed, reasons, agent, advance } = machine();
  proxies.start('a');
  await advance(120_000);
  assert.equal(killed.length, 0);
  agent.problem = 'no response within 5000 ms';
  await advance(120_000);
  assert.equal(killed.length, 1);
  running[0] = 2;
  await proxies.poll();
  assert.deepEqual(reasons, ['its agent did not answer for a minute']);
});

test('the Envoy of a killed agent goes on, also if many later starts fail', async () => {
  const { proxies, running, cleared, advance } = machine();
  proxies.start('a');
  await proxies.poll();
  cleared.length = 0;
  for (let start = 0; start < 20; start++) {
    running.fill(2);
    await advance(5000);
    await proxies.poll();
    proxies.start('a');
  }
  assert.deepEqual([cleared.includes('/run/7'), cleared.includes('/run/0')], [true, false]);
});

test('a restarted daemon does not end the Envoy of the last ready proxy', async () => {
  const { host, proxies, running, cleared } = machine();
  proxies.start('a');
  await proxies.poll();
  running.fill(2);
  new Proxies({ state: '/state', run: '/run' }, host, () => {}).start('a');
  assert.deepEqual(cleared, ['/run/0', '/run/1']);
});

for (const [what, rejected, inputs] of [
  ['a new proxy with a defect does not replace the old one', 'b', ['ready a', 'exited b']],
  ['the old proxy is not compared with the new one', 'a', ['ready a', 'ready b']],
] as const)
  test(`after a restart of the daemon, ${what}`, async () => {
    const { host, running, agent } = machine();
    const [folders, fed] = [{ state: '/state', run: '/run' }, [] as string[]];
    // The new proxy has the lower slot, so it is examined first.
    for (const [slot, revision] of ['b', 'a'].entries()) {
      running.push(20 - slot);
      host.files.write(`/run/${slot}.json`, JSON.stringify({ revision, pid: slot, startTicks: 20 - slot }));
      if (revision === rejected) agent.rejectsAt = portsOf(slot).admin;
    }
    const proxies = new Proxies(folders, host, (input) => void fed.push(Object.values(input).slice(0, 2).join(' ')));
    for (const revision of ['a', 'b']) proxies.start(revision);
    await proxies.poll();
    await proxies.poll();
    assert.deepEqual(fed, inputs);
  });
