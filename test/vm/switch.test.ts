// Machines change their proxies and their interception rules under load, without a lost request.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { test } from 'node:test';
import { portsOf } from '../../src/apps/agent/vm/layout.ts';
import { envoyVersions } from '../envoy/parts.ts';
import type { Machine } from './machine.ts';
import { assertNothingLost } from './scripts.ts';
import { failsInTrial, hasOtherRules, Site } from './site.ts';

test('five machines with different versions of Envoy upgrade, go back and reject a bad revision without a lost request', async (t) => {
  const site = new Site(t);
  await site.start();
  const olds = envoyVersions.map((_, i) => `1-25-${i}`);
  for (const [i, envoy] of envoyVersions.entries()) await site.publish(`1-25-${i}`, envoy);
  await site.publish('1-26-0', '1.40.0', hasOtherRules);
  await site.publish('1-27-0', '1.40.0', { ...hasOtherRules, ...failsInTrial });
  const sources = ['file', 'file', 'file', 'ec2', 'gce'];
  const machines = await Promise.all(sources.map((source) => site.addMachine({ env: { MXAGENT_TAG_SOURCE: source } })));
  await changeAll(machines, olds);
  const readRules = () => machines.map((machine) => machine.rules());
  const oldRules = readRules();
  const client = await site.startClient(200);
  await changeAll(machines, ['1-26-0']);
  for (const machine of machines) assertSettings(machine, '1.26.0');
  for (const [i, rules] of readRules().entries()) {
    const added = rules.filter((rule) => !oldRules[i]?.includes(rule));
    assert.match(added.join('\n'), /^nat .*--dport 8081 -j RETURN$[^]*^mangle .*INVALID/m);
  }
  await changeAll(machines, olds);
  assert.deepEqual(readRules(), oldRules);
  for (const machine of machines) machine.setTag('1-27-0');
  for (const [i, machine] of machines.entries()) {
    await machine.logs(/1-27-0 failed/);
    const { serving, isIdle, failed } = machine.report();
    assert.deepEqual([serving, isIdle, failed?.revision], [olds[i % olds.length], true, '1-27-0']);
  }
  assert.deepEqual(readRules(), oldRules);
  await assertNothingLost(t, client);
  await Promise.all(machines.map(assertStops));
});

async function assertStops(machine: Machine): Promise<void> {
  assert.match(machine.inside.run(...machine.mxagent, 'stop').output, /mxagent runs/);
  await machine.shutDown();
  assert.deepEqual([machine.status().proxies, machine.rules()], [[], []]);
}

/** The version is that of the revision, and a change of the listeners cuts requests no earlier than with Istio's package. */
function assertSettings(machine: Machine, version: string): void {
  const { slot = 0, pid } = machine.status().proxies[0] ?? {};
  const url = `http://127.0.0.1:${portsOf(slot).admin}/server_info`;
  const { output } = machine.inside.run('curl', '-sS', '--noproxy', '*', url);
  assert.ok(readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0').includes(`ISTIO_META_ISTIO_VERSION=${version}`));
  assert.match(output, /"drain_time": "45s"/);
  assertCannotReadLog(`/proc/${pid}/fd/1`);
}

/** A DestinationRule can name the pipe of the log as a file, and Envoy would hang while it reads that. */
function assertCannotReadLog(path: string): void {
  const { uid, gid } = statSync(path);
  const may = (access: string) => spawnSync('test', [access, path], { uid, gid }).status === 0;
  assert.deepEqual([may('-w'), may('-r')], [true, false]);
}

/** The machines get the revisions in turn. */
async function changeAll(machines: readonly Machine[], revisions: readonly string[]): Promise<void> {
  const changes = machines.map((machine, i) => ({ machine, revision: revisions[i % revisions.length] ?? '' }));
  for (const { machine, revision } of changes) machine.setTag(revision);
  for (const { machine, revision } of changes) {
    await machine.serves(revision);
    assert.deepEqual(machine.report(), { requested: revision, serving: revision, isIdle: true });
  }
}
