// Runs the commands of docs/tutorials in a shell, on a real node with two revisions of Istio.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import type { Connection } from '../../src/adapters/kube/connect.ts';
import { cli, clusterDown, environment } from '../cluster/kube.ts';
import { startMesh } from './support/cluster.ts';

const folder = mkdtempSync(join(tmpdir(), 'fairway-tutorial-'));
let connection: Connection;
before(async () => {
  connection = await startMesh();
});
after(() => {
  clusterDown(connection);
  rmSync(folder, { recursive: true });
});

test('the first tutorial moves an application to the new revision and back', async () => {
  const { stdout, stderr } = await follow('first-upgrade.md');
  assert.match(stderr, /has no effect on tutorial \[label-shadowed\]/);
  assert.equal(stdout.match(/: moved from 1-25-2 to 1-26-0 in /g)?.length, 2, stdout);
  assert.equal(stdout.match(/: moved from 1-26-0 to 1-25-2 in /g)?.length, 2, stdout);
});

test('the tutorial for production moves a share of the namespaces and takes it back', async () => {
  const { stdout, stderr } = await follow('production-upgrade.md');
  assert.match(stderr, /1-26-0 is the assigned revision of accounts, but its pods move only when/);
  const moves = Array.from(stdout.matchAll(/^(\w+)\/.*: moved from \S+ to (\S+) in /gm), ([, name, to]) => [name, to]);
  const expected = [
    ['accounts', '1-26-0'],
    ['accounts', '1-25-2'],
  ];
  assert.deepEqual(moves, expected, stdout + stderr);
  assert.match(stdout, /^total of \d+ namespaces: 1 pod moved, /m);
  // On a kept rig, the pods of earlier tests count too.
  assert.match(stdout, /^Finished: (\d+) of \1 pods/m);
  assert.match(stdout, /^ {2}1-26-0: 1 of 1 pod /m);
  assert.match(stdout, /^orders\/Deployment\/web +1 running pod /m);
});

/** Runs the blocks of a page that are marked `sh run`. */
async function follow(name: string): Promise<{ readonly stdout: string; readonly stderr: string }> {
  const page = readFileSync(new URL(`../../docs/tutorials/${name}`, import.meta.url), 'utf8');
  const commands = Array.from(page.matchAll(/^```sh run\n([^]*?)^```$/gm), ([, block = '']) => block).join('');
  // The rig has no registry.
  const script = commands.replace('registry.k8s.io/pause:3.10', 'rig.test/pause:1');
  // Exit code 1 means that there are differences or findings.
  const shell = `set -e\nfairway() { '${process.execPath}' '${cli}' "$@" || [ $? = 1 ]; }\n${script}`;
  const child = spawn('bash', ['-c', shell], {
    cwd: folder,
    env: { ...environment(), ...author },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const [stdout, stderr, status] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    new Promise<number | null>((resolve) => child.on('close', resolve)),
  ]);
  assert.equal(status, 0, stdout + stderr);
  return { stdout, stderr };
}

const author = {
  GIT_AUTHOR_NAME: 'test',
  GIT_AUTHOR_EMAIL: 'test@example.com',
  GIT_COMMITTER_NAME: 'test',
  GIT_COMMITTER_EMAIL: 'test@example.com',
};
