// Simulates roll-outs in which mxrc is killed between any two calls, loses its leadership or an answer, or is gone for a day.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultMover } from '../../../core/rollout/fleet/index.ts';
import { slots } from '../../../core/rollout/spec/index.ts';
import { dayMs } from '../../../core/std/duration.ts';
import { type Prng, prng } from '../../../core/std/prng.ts';
import { type Tags, tagKeys } from '../../../core/vm/updates/index.ts';
import { type PassContext, runPass } from './pass.ts';

interface Vm {
  readonly id: string;
  readonly address: string;
  readonly zone: string;
  tags: Tags;
  serving: string;
  isHealthy: boolean;
}

const slotOf = slots('');
const quiet = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };
const lost = new Error('no answer');
const isChanging = ({ tags, serving }: Vm): boolean => tags[tagKeys.revision] !== serving;
const isUnavailable = (vm: Vm): boolean => isChanging(vm) || !vm.isHealthy;

class Simulation {
  readonly vms: readonly Vm[];
  readonly violations: string[] = [];
  target = '1-2';
  hasFaults = true;
  readonly #random: Prng;
  readonly #limit: number;
  #nowMs = 0;

  constructor(seed: number) {
    this.#random = prng(seed);
    this.#limit = 1 + (seed % 2);
    const tags = { [tagKeys.group]: 'shop/web', [tagKeys.cluster]: 'eu', [tagKeys.revision]: '1-1' };
    this.vms = Array.from({ length: 1 + (seed % 5) }, (_, i) => {
      const id = `${seed % 50}-${i}`;
      return { id, address: id, zone: String(i % 2), tags, serving: '1-1', isHealthy: true };
    });
  }

  async step(): Promise<void> {
    const isGone = this.#fault(0.1);
    this.#nowMs += isGone ? dayMs : 60_001;
    if (this.#fault(0.15)) this.target = this.target === '1-2' ? '1-1' : '1-2';
    for (const vm of this.vms) {
      if (isGone || !this.#fault(0.6)) vm.serving = vm.tags[tagKeys.revision] ?? '';
      vm.isHealthy = !this.#fault(0.1);
    }
    await this.#pass();
  }

  #fault(probability: number): boolean {
    return this.hasFaults && this.#random.next() < probability;
  }

  /** A killed replica makes no further call. */
  #pass(): Promise<unknown> {
    const { promise, resolve: end } = Promise.withResolvers<unknown>();
    const leadership = new AbortController();
    let isKilled = false;
    const call = async <T>(perform: () => T): Promise<T> => {
      isKilled ||= this.#fault(0.04);
      if (isKilled) return await new Promise(() => end(undefined));
      const result = perform();
      if (this.#fault(0.02)) leadership.abort(lost);
      if (this.#fault(0.03)) throw lost;
      return result;
    };
    runPass(this.context(call), leadership.signal).then(end, end);
    return promise;
  }

  context(call: <T>(perform: () => T) => Promise<T>): PassContext {
    const find = (id: string): Vm => this.vms.find((vm) => vm.id === id) ?? assert.fail();
    const machines = { ...defaultMover.machines, maxUnavailable: this.#limit, spreadMs: 120_000 };
    const entryOf = ({ address }: Vm) => ({ metadata: { namespace: 'shop' }, spec: { address } });
    return {
      cloud: {
        list: () => call(() => this.vms.map((vm) => ({ ...vm }))),
        setTags: (id, tags, signal) => call(() => this.#setTags(find(id), tags, signal)),
      },
      readMeshes: async () => [],
      readConfiguration: async () => [],
      readGroups: async () => new Map(),
      readEntries: () => call(() => this.vms.filter(({ isHealthy }) => isHealthy).map(entryOf)),
      // An idle mxagent may not have read its new tag yet.
      readReport: (id) =>
        call(() => ({ isIdle: !isChanging(find(id)) || this.#fault(0.5), serving: find(id).serving })),
      readRules: async () => ({ targetOf: () => this.target, slotOf, mover: { ...defaultMover, machines } }),
      nowMs: () => this.#nowMs,
      sleep: async () => {},
      log: quiet,
    };
  }

  #setTags(vm: Vm, tags: Tags, signal: AbortSignal): void {
    if (signal.aborted) this.violations.push('a former leader has written');
    if (tags[tagKeys.revision] === vm.tags[tagKeys.revision]) this.violations.push('an update began twice');
    const wasUnavailable = isUnavailable(vm);
    vm.tags = { ...vm.tags, ...tags };
    const counted = this.vms.filter((each) => isUnavailable(each) && (this.target === '1-2' || each.isHealthy));
    if (!wasUnavailable && isUnavailable(vm) && counted.length > this.#limit)
      this.violations.push('the limit is exceeded');
  }
}

test('mxrc keeps the limit in 10,000 roll-outs with faults, and finishes each of them', async () => {
  for (let seed = 0; seed < 10_000; seed++) {
    const simulation = new Simulation(seed);
    for (let i = 0; i < 7; i++) await simulation.step();
    simulation.hasFaults = false;
    const isFinished = () =>
      simulation.vms.every((vm) => vm.serving === simulation.target && !isChanging(vm) && !vm.tags[tagKeys.updating]);
    for (let i = 0; i < 12 && !isFinished(); i++) await simulation.step();
    assert.deepEqual([seed, simulation.violations, isFinished()], [seed, [], true]);
  }
});

for (const [name, machines] of [
  ['TimeoutError', 1],
  ['AccessDenied', 5],
] as const)
  test(`after a write that failed with ${name}, six passes have tried ${machines} of 5 machines`, async () => {
    const tried = new Set<string>();
    const context = new Simulation(4).context(async (perform) => perform());
    const setTags = (id: string, tags: Tags): Promise<void> => {
      if (tagKeys.revision in tags) tried.add(id);
      return Promise.reject(new DOMException('failed', name));
    };
    const rules = await context.readRules();
    const mover = { ...rules.mover, machines: { ...rules.mover.machines, spreadMs: 0 } };
    const failing = { ...context, cloud: { ...context.cloud, setTags }, readRules: async () => ({ ...rules, mover }) };
    const { signal } = new AbortController();
    const memory = { rejected: new Set<string>() };
    for (let i = 0; i < 5; i++) await runPass(failing, signal, memory);
    const problems = await runPass(failing, signal, memory);
    assert.deepEqual([tried.size, problems.some(({ stuckGroup }) => stuckGroup)], [machines, true]);
  });

for (const [what, report, message] of [
  ['pinned', { pinned: '1-1' }, /waits for `mxagent unpin`/],
  ['tagged by hand and failed', { failed: { revision: '1-2', because: 'no roots' } }, /has failed: no roots/],
] as const)
  test(`a machine that is ${what} is reported, although the mover does not update it`, async () => {
    const context = new Simulation(0).context(async (perform) => perform());
    const machines = (await context.cloud.list()).map((each) => ({
      ...each,
      tags: { ...each.tags, [tagKeys.revision]: '1-2' },
    }));
    const metadata = { namespace: 'shop', annotations: { 'istio.io/workloadController': 'istiod-1-1-abc-defgh' } };
    const sources = {
      cloud: { ...context.cloud, list: async () => machines },
      readEntries: async () => machines.map(({ address }) => ({ metadata, spec: { address } })),
      readReport: async () => ({ isIdle: true, serving: '1-1', ...report }),
    };
    const [problem] = await runPass({ ...context, ...sources }, new AbortController().signal);
    assert.match(problem?.message ?? '', message);
  });

test('two machines whose new proxy keeps crashing stop the upgrade, but not the rollback', async () => {
  const simulation = new Simulation(4);
  simulation.hasFaults = false;
  let nowMs = 0;
  const usual = simulation.context(async (perform) => perform());
  const readReport: PassContext['readReport'] = async (id) => {
    const report = await usual.readReport(id);
    return report && { ...report, crashes: report.serving === '1-2' ? 2 : undefined };
  };
  const countUpgraded = async (): Promise<number> => {
    for (let i = 0; i < 20; i++, nowMs += 60_000) {
      await runPass({ ...usual, readReport, nowMs: () => nowMs }, new AbortController().signal);
      for (const vm of simulation.vms) vm.serving = vm.tags[tagKeys.revision] ?? '';
    }
    return simulation.vms.filter(({ serving }) => serving === '1-2').length;
  };
  assert.equal(await countUpgraded(), 2);
  simulation.target = '1-1';
  assert.equal(await countUpgraded(), 0);
});

test('a roll-out keeps its start when all machines are replaced', async () => {
  const simulation = new Simulation(0);
  const vm = simulation.vms[0] ?? assert.fail();
  const [fresh, start] = [vm.tags, '1-2@1970-01-01T00:00:01.000Z'];
  const context = { ...simulation.context(async (perform) => perform()), nowMs: () => dayMs };
  const memory = { rejected: new Set<string>() };
  for (const tags of [{ ...fresh, [tagKeys.rollout]: start }, {}, fresh]) {
    vm.tags = tags;
    await runPass(context, new AbortController().signal, memory);
  }
  assert.equal(vm.tags[tagKeys.rollout], start);
});

for (const [what, bad, isRenamed, broken, code] of [
  ['an upgrade', '1-2', true, 2, 'group-stopped'],
  ['an upgrade, with reused names', '1-2', false, 2, 'group-stopped'],
  ['a rollback', '1-0', true, 2, 'group-limit'],
] as const)
  test(`auto-healing does not hide broken machines in ${what}`, async () => {
    const simulation = new Simulation(4);
    Object.assign(simulation, { hasFaults: false, target: bad });
    // With a tag, a new machine would be healthy before its rollback.
    const fresh = { ...simulation.vms[0]?.tags, ...(bad === '1-0' && { [tagKeys.revision]: '' }) };
    let [nowMs, count] = [0, 0];
    const context = { ...simulation.context(async (perform) => perform()), nowMs: () => nowMs };
    const memory = { rejected: new Set<string>() };
    const pass = async (): Promise<readonly string[]> => {
      nowMs += 60_000;
      for (const vm of simulation.vms) {
        const [id, wasHealthy] = [isRenamed ? `${vm.id}+` : vm.id, vm.isHealthy];
        if (vm.serving === bad) Object.assign(vm, { id, address: id, tags: fresh });
        vm.serving = vm.tags[tagKeys.revision] ?? '';
        vm.isHealthy = ![bad, ''].includes(vm.serving);
        if (wasHealthy && !vm.isHealthy) count++;
      }
      return (await runPass(context, new AbortController().signal, memory)).map((each) => each.code);
    };
    for (let i = 0; i < 20; i++) await pass();
    assert.deepEqual([count, await pass()], [broken, [code]]);
    simulation.target = '1-3';
    for (let i = 0; i < 20; i++) await pass();
    assert.deepEqual(new Set(simulation.vms.map(({ serving }) => serving)), new Set(['1-3']));
  });

for (const passes of [0, 1])
  test(`auto-healing does not hide machines that it removes after ${passes} passes have seen their update`, async () => {
    const simulation = new Simulation(4);
    simulation.hasFaults = false;
    const fresh = simulation.vms[0]?.tags;
    let [nowMs, count] = [0, 0];
    const context = { ...simulation.context(async (perform) => perform()), nowMs: () => nowMs };
    const memory = { rejected: new Set<string>() };
    for (let i = 0; i < 20; i++, nowMs += 60_000) {
      const before = simulation.vms.filter(isChanging);
      await runPass(context, new AbortController().signal, memory);
      const changing = passes === 0 ? simulation.vms.filter(isChanging) : before;
      for (const vm of changing) Object.assign(vm, { id: `${vm.id}+`, tags: fresh });
      count += changing.length;
    }
    assert.equal(count, 2);
  });

for (const how of ['unhealthy', 'crashing'])
  test(`auto-healing does not hide machines that are ${how} only after their update has ended`, async () => {
    const simulation = new Simulation(4);
    simulation.hasFaults = false;
    const fresh = simulation.vms[0]?.tags;
    let [nowMs, count] = [0, 0];
    const failing = new Set<string>();
    const usual = simulation.context(async (perform) => perform());
    const readReport: PassContext['readReport'] = async (id) => {
      const report = await usual.readReport(id);
      return report && { ...report, crashes: how === 'crashing' && failing.has(id) ? 2 : undefined };
    };
    const memory = { rejected: new Set<string>() };
    for (let i = 0; i < 40; i++, nowMs += 60_000) {
      await runPass({ ...usual, readReport, nowMs: () => nowMs }, new AbortController().signal, memory);
      for (const vm of simulation.vms) {
        if (failing.has(vm.id)) Object.assign(vm, { id: `new-${++count}`, address: `new-${count}`, tags: fresh });
        if (vm.serving === '1-2' && vm.tags[tagKeys.updating] === '') failing.add(vm.id);
        vm.serving = vm.tags[tagKeys.revision] ?? '';
        vm.isHealthy = how === 'crashing' || !failing.has(vm.id);
      }
    }
    assert.ok(count === 2 || count === 3, `${count} machines`);
  });

test('machines that are replaced after their group has finished do not count', async () => {
  const simulation = new Simulation(4);
  simulation.hasFaults = false;
  const fresh = simulation.vms[0]?.tags;
  let nowMs = 0;
  const context = { ...simulation.context(async (perform) => perform()), nowMs: () => nowMs };
  const memory = { rejected: new Set<string>() };
  const passes = async (count: number): Promise<void> => {
    for (let i = 0; i < count; i++, nowMs += 60_000) {
      await runPass(context, new AbortController().signal, memory);
      for (const vm of simulation.vms) vm.serving = vm.tags[tagKeys.revision] ?? '';
    }
  };
  await passes(20);
  for (const vm of simulation.vms) vm.isHealthy = false;
  for (const vm of simulation.vms) {
    Object.assign(vm, { id: `${vm.id}+`, address: `${vm.id}+`, tags: fresh, serving: '1-1', isHealthy: true });
    await passes(1);
  }
  await passes(20);
  assert.deepEqual(new Set(simulation.vms.map(({ serving }) => serving)), new Set(['1-2']));
});

test('a list without the newest tags does not make machines count as removed', async () => {
  const context = new Simulation(9).context(async (perform) => perform());
  const stale = await context.cloud.list();
  const readRules = async () => ({ ...(await context.readRules()), slotOf: () => 0 });
  const cloud = { list: async () => stale, setTags: async () => {} };
  const memory = { rejected: new Set<string>() };
  const pass = () => runPass({ ...context, cloud, readRules }, new AbortController().signal, memory);
  assert.deepEqual([await pass(), await pass()], [[], []]);
});

for (const [what, edit] of Object.entries({
  pause: { isPaused: true },
  freeze: { mover: { ...defaultMover, freezes: [{ fromMs: 0, toMs: Date.UTC(9999, 0) }] } },
  revert: { targetOf: () => '1-1' },
})) {
  test(`a ${what} that begins during the list stops the updates of that pass`, async () => {
    const context = new Simulation(4).context(async (perform) => perform());
    let isListed = false;
    const list = () => context.cloud.list().finally(() => (isListed = true));
    const readRules = async () => ({ ...(await context.readRules()), slotOf: () => 0, ...(isListed && edit) });
    const setTags = async (_id: string, tags: Tags) => assert.equal(tags[tagKeys.revision], undefined);
    const cloud = { list, setTags };
    assert.deepEqual(await runPass({ ...context, cloud, readRules }, new AbortController().signal), []);
  });

  test(`a ${what} that begins during the writes stops the updates after five machines`, async () => {
    const context = new Simulation(0).context(async (perform) => perform());
    const [first = assert.fail()] = await context.cloud.list();
    const machines = Array.from({ length: 20 }, (_, i) => ({
      ...first,
      id: `vm-${i}`,
      tags: { ...first.tags, [tagKeys.group]: `shop/web-${i}` },
    }));
    const countBegun = async (readEdit: () => object): Promise<number> => {
      let begun = 0;
      const setTags = async (_id: string, tags: Tags) => void (tagKeys.revision in tags && begun++);
      const readRules = async () => ({ ...(await context.readRules()), slotOf: () => 0, ...(begun > 0 && readEdit()) });
      const cloud = { list: async () => machines, setTags };
      await runPass({ ...context, cloud, readRules }, new AbortController().signal);
      return begun;
    };
    const counts = [await countBegun(() => ({})), await countBegun(() => assert.fail()), await countBegun(() => edit)];
    assert.deepEqual(counts, [20, 20, 5]);
  });
}

test('a group whose roll-out cannot be recorded is stuck', async () => {
  const context = new Simulation(0).context(async (perform) => perform());
  const failing = { ...context, cloud: { ...context.cloud, setTags: () => Promise.reject(lost) } };
  const memory = { rejected: new Set<string>() };
  const pass = async () => (await runPass(failing, new AbortController().signal, memory))[0]?.stuckGroup;
  assert.deepEqual([await pass(), await pass()], [undefined, 'shop/web']);
});
