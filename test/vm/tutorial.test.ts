// Runs the commands of docs/tutorials/vm.md, with a network, processes, /srv and /run of their own.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, existsSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { buildAgent } from '../../scripts/build-agent.ts';
import { envoyBinary } from '../envoy/parts.ts';
import { cli } from '../rig/fairway-command.ts';

const namespaces = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];

test('the tutorial upgrades a machine and goes back without a lost request', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'fairway-vm-tutorial-'));
  t.after(() => rmSync(folder, { recursive: true }));
  chmodSync(folder, 0o755);
  providePrograms(join(folder, 'vm'));
  const page = readFileSync('docs/tutorials/vm.md', 'utf8');
  const script = [
    `mount --bind '${folder}' /srv`,
    'mount -t tmpfs tmpfs /run',
    `fairway() { '${process.execPath}' '${cli}' "$@"; }`,
    ...Array.from(page.matchAll(/^```sh run\n([^]*?)^```$/gm), ([, block]) => block),
  ].join('\n');
  const options = { encoding: 'utf8', timeout: 420_000, killSignal: 'SIGKILL' } as const;
  const { status, stdout, stderr } = spawnSync('unshare', [...namespaces, 'bash', '-ec', script], options);
  const log = join(folder, 'vm/mxagent.log');
  assert.equal(status, 0, `${stdout}${stderr}${existsSync(log) ? readFileSync(log, 'utf8') : ''}`);
  const responses = Array.from(stdout.matchAll(/^ +\d+ (\d{3} .*)$/gm), ([, response]) => response);
  assert.deepEqual(responses, ['200 1-25-2', '200 1-26-0'], stdout);
});

/** The result of the first step, without its downloads. */
function providePrograms(folder: string): void {
  renameSync(buildAgent('linux-x64', folder), join(folder, 'agent'));
  renameSync(buildAgent('linux-x64', folder, 'mxagent'), join(folder, 'mxagent'));
  cpSync(envoyBinary('1.39.3'), join(folder, 'envoy-1-25-2/envoy/_bin/envoy'));
  cpSync(envoyBinary('1.40.0'), join(folder, 'envoy-1-26-0/envoy/_bin/envoy'));
}
