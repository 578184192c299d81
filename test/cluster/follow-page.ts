// Runs the commands of a how-to page against a real API server. Where the page waits for pods, this acts as the
// kubelet: it starts the bundle with the arguments of the Deployment, and reports the pods as ready.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { environment, kubectl, until } from './kube.ts';
import { setEndpoints, startProgram, stopReplicas } from './replica.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));
/** The folder in which the commands run. */
export const work = mkdtempSync(join(tmpdir(), 'fairway-pages-'));
export const file = (...names: readonly string[]): string => join(work, ...names);
const program = file('dist', 'fairway.js');

/** Builds the bundle, and puts `fairway` on the PATH of the commands. `test/release` runs the image that contains it. */
export function installCommand(): void {
  const built = spawnSync(process.execPath, ['scripts/build.ts', file('dist')], { cwd: root, encoding: 'utf8' });
  assert.equal(built.status, 0, built.stderr);
  mkdirSync(file('bin'));
  writeFileSync(file('bin', 'fairway'), `#!/bin/sh\nexec ${process.execPath} ${program} "$@"\n`, { mode: 0o755 });
}

/** The lines of each block of commands in a page below docs/how-to. */
export function commandBlocks(page: string): readonly (readonly string[])[] {
  const content = readFileSync(join(root, 'docs/how-to', page), 'utf8');
  return [...content.matchAll(/^ *```sh\n([\s\S]*?)^ *```$/gm)].map(([, lines = '']) =>
    lines
      .trim()
      .split('\n')
      .map((line) => line.trim()),
  );
}

export interface Result {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs one line in the folder with rollouts.yml. */
export async function run(line: string): Promise<Result> {
  const env = { ...environment(), PATH: `${file('bin')}:${environment()['PATH']}`, HOME: work };
  const child = spawn('bash', ['-o', 'pipefail', '-c', line], { cwd: work, env, stdio: ['ignore', 'pipe', 'pipe'] });
  const [stdout, stderr, status] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    new Promise<number | null>((resolve) => child.on('close', resolve)),
  ]);
  return { status, stdout, stderr };
}

/** Runs lines that must succeed, and returns the result of the last one. */
export async function runLines(lines: readonly string[]): Promise<Result> {
  let last: Result = { status: null, stdout: '', stderr: '' };
  for (const line of lines) {
    const done = line.includes('rollout status') ? await actAsKubelet(run(line)) : run(line);
    last = await done;
    assert.equal(last.status, 0, `${line}\n${last.stdout}\n${last.stderr}`);
  }
  return last;
}

interface Objects {
  readonly items: readonly { readonly metadata: { readonly name: string } }[];
}

const inSystem = (...args: readonly string[]): string => kubectl(['-n', 'fairway-system', ...args]);

/** Starts the server with the arguments of the Deployment, and reports its pods as ready until `rollout` ends. */
async function actAsKubelet(rollout: Promise<Result>): Promise<Promise<Result>> {
  const patch = JSON.stringify([{ op: 'remove', path: '/spec/selector' }]);
  inSystem('patch', 'service', 'fairway-admission', '--type=json', '-p', patch);
  const args = inSystem(
    'get',
    'deployment',
    'fairway-admission',
    '-o',
    'jsonpath={.spec.template.spec.containers[0].args}',
  );
  const serverArgs = (JSON.parse(args) as string[]).filter((each) => !/^--(?:listen|metrics)=/.test(each));
  await stopReplicas();
  setEndpoints(await startProgram(program, serverArgs));
  let finished = false;
  void rollout.finally(() => (finished = true));
  await until('the roll-out', () => {
    const pods = JSON.parse(inSystem('get', 'pods', '-o', 'json')) as Objects;
    for (const { metadata } of pods.items) makeReady(metadata.name);
    return finished;
  });
  return rollout;
}

function makeReady(name: string): void {
  const status = JSON.stringify({ status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] } });
  const args = ['-n', 'fairway-system', 'patch', 'pod', name, '--subresource=status', '--type=merge', '-p', status];
  // Ignores errors, because the pod may have been replaced meanwhile.
  spawnSync('kubectl', args, { env: environment() });
}

/** Names of all objects of Fairway, including those that its server creates. */
export function fairwayObjects(): string {
  const kinds =
    'clusterrole,clusterrolebinding,role,rolebinding,mutatingwebhookconfiguration,namespace,secret,lease,deployment,service';
  const names = kubectl([
    'get',
    kinds,
    '-A',
    '-o',
    'jsonpath={range .items[*]}{.kind} {.metadata.namespace}/{.metadata.name}{"\\n"}{end}',
  ]);
  return names
    .split('\n')
    .filter((name) => name.includes('fairway'))
    .join('\n');
}
