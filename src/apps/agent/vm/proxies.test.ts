import assert from 'node:assert/strict';
import { test } from 'node:test';
import { answer, fakeHost } from '../testing/fake-host.ts';
import { Proxies } from './proxies.ts';

for (const [what, revisions, inputs] of [
  ['at once beside the old one, which must not drain', ['a', 'b'], ['ready a', 'ready b', 'exited b']],
  ['later if it is the only one, so that it does not start in a loop', ['b'], ['ready b']],
] as const)
  test(`a proxy that ends just after it got ready is reported ${what}`, async () => {
    const fake = fakeHost({ fetch: () => answer(200) });
    const running: number[] = [];
    const spawn: typeof fake.processes.spawn = (program) => ({
      ...fake.processes.spawn(program),
      pid: running.push(1) - 1,
    });
    const host = { ...fake, processes: { ...fake.processes, spawn, startTicks: (pid: number) => running[pid] } };
    const fed: string[] = [];
    const feed = (input: object): void => void fed.push(Object.values(input).slice(0, 2).join(' '));
    const proxies = new Proxies({ state: '/state', run: '/run' }, host, feed);
    for (const revision of revisions) proxies.start(revision);
    await proxies.poll();
    running.pop();
    assert.equal(proxies.slotOf('b'), undefined);
    await proxies.poll();
    assert.deepEqual(fed, inputs);
  });
