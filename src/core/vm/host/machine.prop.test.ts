// Random schedules on a simulated host: from its first proxy on, one always accepts connections.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { dueAtMs, type HostEffect, type HostInput, newHost, transition, usualHostPolicy } from './index.ts';

interface Proxy {
  readonly revision: string;
  readonly isApart: boolean;
  isDraining: boolean;
  isReady: boolean;
  awaitsRules?: boolean;
}

function newMachine() {
  let state = newHost;
  let proxies: Proxy[] = [];
  let nowMs = 0;
  const downloads = new Set<string>();
  const carryOut = (effect: HostEffect): void => {
    if (effect.kind === 'fetch') downloads.add(effect.revision);
    if (effect.kind === 'stop')
      proxies = proxies.filter((each) => each.revision !== effect.revision || each.isDraining);
    if (effect.kind === 'test')
      proxies.push({ revision: effect.revision, isApart: true, isDraining: false, isReady: false });
    if (effect.kind === 'start') {
      const present = proxies.find((each) => each.revision === effect.revision && !each.isDraining && !each.isApart);
      if (present === undefined)
        proxies.push({ revision: effect.revision, isApart: false, isDraining: false, isReady: false });
      else present.isReady = false;
    }
    if (effect.kind === 'drain') {
      const present = proxies.filter((each) => each.revision === effect.revision && !each.isApart);
      for (const each of present) each.isDraining = true;
      if (present.length === 0) feed({ kind: 'drained', revision: effect.revision });
    }
  };
  const beginRules = (revision: string): void => {
    for (const each of proxies) if (each.revision === revision) each.awaitsRules = true;
  };
  const feed = (input: HostInput): void => {
    nowMs += 1000;
    const [next, effects] = transition(usualHostPolicy, state, input, nowMs);
    state = next;
    for (const effect of effects)
      if (effect.kind === 'intercept') beginRules(effect.revision);
      else carryOut(effect);
  };
  return {
    feed,
    state: () => state,
    isServed: () => proxies.some((each) => !each.isApart && !each.isDraining),
    request: (text: string) => feed({ kind: 'tag', text }),
    download: (isGood: boolean) => {
      const [revision] = downloads;
      if (revision === undefined) return;
      if (isGood && state.phase.at === 'downloading' && state.phase.revision === revision)
        return feed({ kind: 'downloaded', revision });
      downloads.delete(revision);
      feed(
        isGood
          ? { kind: 'fetched', revision }
          : { kind: 'fetch-failed', revision, because: 'a fault', isFinal: revision.endsWith('0') },
      );
    },
    getReady: () => {
      const proxy = proxies.find((each) => !each.isReady && !each.isDraining);
      if (proxy === undefined) return;
      proxy.isReady = true;
      feed({ kind: 'ready', revision: proxy.revision });
    },
    intercept: (isGood: boolean) => {
      const proxy = proxies.find((each) => each.awaitsRules === true && !each.isDraining);
      if (proxy === undefined) return;
      proxy.awaitsRules = false;
      const { revision } = proxy;
      feed(isGood ? { kind: 'intercepted', revision } : { kind: 'exited', revision, because: 'a fault' });
    },
    end: (index: number) => {
      const proxy = proxies[index % Math.max(1, proxies.length)];
      if (proxy === undefined) return;
      proxies = proxies.filter((each) => each !== proxy);
      const { revision, isDraining } = proxy;
      feed(isDraining ? { kind: 'drained', revision } : { kind: 'exited', revision, because: 'a fault' });
    },
    endDrained: () => {
      const drained = proxies.filter(({ isDraining }) => isDraining);
      proxies = proxies.filter(({ isDraining }) => !isDraining);
      for (const { revision } of drained) feed({ kind: 'drained', revision });
    },
    unserved: () => feed({ kind: 'unserved' }),
    wait: () => {
      nowMs = Math.max(nowMs, dueAtMs(usualHostPolicy, state) ?? nowMs);
      feed({ kind: 'tick' });
    },
    /** The daemon is killed and starts again; its proxies go on, unless the machine restarts. */
    restart: (isMachine: boolean) => {
      downloads.clear();
      for (const each of proxies) each.awaitsRules = false;
      if (isMachine) proxies = [];
      feed({ kind: 'resume' });
    },
  };
}

const event = fc.oneof(
  fc.record({ kind: fc.constant('request' as const), text: fc.constantFrom('1-24-5', '1-25-2', '1-26-0', '', 'NO') }),
  fc.record({ kind: fc.constant('download' as const), isGood: fc.boolean() }),
  fc.record({ kind: fc.constant('getReady' as const) }),
  fc.record({ kind: fc.constant('intercept' as const), isGood: fc.boolean() }),
  fc.record({ kind: fc.constant('end' as const), index: fc.nat(3) }),
  fc.record({ kind: fc.constantFrom('wait' as const, 'unserved' as const) }),
  fc.record({ kind: fc.constant('restart' as const), isMachine: fc.boolean() }),
);

type Event = typeof event extends fc.Arbitrary<infer T> ? T : never;

function perform(machine: ReturnType<typeof newMachine>, next: Event): void {
  if (next.kind === 'request') machine.request(next.text);
  else if (next.kind === 'download' || next.kind === 'intercept') machine[next.kind](next.isGood);
  else if (next.kind === 'end') machine.end(next.index);
  else if (next.kind === 'restart') machine.restart(next.isMachine);
  else machine[next.kind]();
}

test('from its first proxy on, the machine always has one that accepts connections', async () => {
  await fc.assert(
    fc.property(fc.array(event, { maxLength: 240, size: 'max' }), (events) => {
      const machine = newMachine();
      for (const each of events) {
        // The first proxy gets connections before the daemon knows that it is ready, so no tag may end it.
        const mustStay = each.kind === 'request' && machine.isServed();
        perform(machine, each);
        const needsProxy = mustStay || machine.state().serving !== undefined;
        assert.ok(!needsProxy || machine.isServed(), JSON.stringify(machine.state()));
      }
    }),
    { numRuns: 1000 },
  );
});

test('without further faults, the machine gets the requested revision', async () => {
  await fc.assert(
    fc.property(fc.array(event, { maxLength: 160, size: 'max' }), (events) => {
      const machine = newMachine();
      for (const each of events) perform(machine, each);
      machine.request('1-27-1');
      for (let i = 0; i < 40; i++) {
        machine.download(true);
        machine.getReady();
        machine.intercept(true);
        machine.endDrained();
        if (['downloading', 'staged'].includes(machine.state().phase.at)) machine.wait();
      }
      assert.equal(machine.state().serving, '1-27-1');
    }),
    { numRuns: 1000 },
  );
});
