import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { areShared, othersRun } from './shared-processes.ts';

const folder = mkdtempSync(join(tmpdir(), 'fairway-proc-'));
after(() => rmSync(folder, { recursive: true }));

type Process = readonly [pid: string, program: string, cgroup: string, cmdline?: string];
const pause: Process = ['1', 'pause', '0::/../pause'];
const agent: readonly Process[] = [
  ['self', 'node', '0::/'],
  ['17', 'node', '0::/'],
  ['29', 'envoy', '0::/'],
];

/** A folder like /proc. */
function procOf(name: string, processes: readonly Process[]): string {
  const proc = join(folder, name);
  for (const [pid, program, cgroup, cmdline = program] of processes) {
    mkdirSync(join(proc, pid), { recursive: true });
    for (const [file, text] of Object.entries({ comm: `${program}\n`, cgroup: `${cgroup}\n`, cmdline }))
      writeFileSync(join(proc, pid, file), text);
  }
  return proc;
}

const pods: readonly (readonly [name: string, processes: readonly Process[], shared: boolean, others: boolean])[] = [
  ['the application runs', [pause, ...agent, ['40', 'worker', '0::/../app']], true, true],
  ['the application has ended', [pause, ...agent], true, false],
  ['the application was not reaped', [pause, ...agent, ['40', 'worker', '0::/../app', '']], true, false],
  ['on OpenShift', [['1', 'pod', '0::/../pod'], ...agent, ['40', 'worker', '0::/../app']], true, true],
  ['the machine itself', [['1', 'systemd', '0::/init.scope'], ...agent], false, false],
];
for (const [name, processes, shared, others] of pods)
  test(`processes of other containers: ${name}`, () => {
    const proc = procOf(name, processes);
    assert.deepEqual([areShared(proc), othersRun(proc)], [shared, others]);
  });
