// Starts and stops the rig's control plane for a suite, and sends requests to it: with kubectl, and with the project's
// own adapter.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type Connection, connect } from '../../src/adapters/kube/connect.ts';
import { cli } from '../rig/fairway-command.ts';
import { rareCollections } from '../rig/supervise.ts';

export { cli };

const rig = new URL('../rig/main.ts', import.meta.url).pathname;
/**
 * Other folders and ports than the rig's defaults, so that another rig can run at the same time. Environment variables
 * take precedence.
 */
const ownSettings = {
  RIG_RUN: join(tmpdir(), 'fairway-cluster-rig'),
  RIG_API_PORT: '26543',
  RIG_ETCD_PORT: '23890',
  RIG_NUMBER: '9',
};
let settings: Readonly<Record<string, string>> = ownSettings;
let kubeconfig = '';
let path = '';

/** Starts the control plane, after stopping one that an earlier run has left. */
export async function clusterUp(): Promise<Connection> {
  return await start('up');
}

/**
 * Starts the control plane and a node. Needs root. A machine can have only one node, so this uses the rig's default
 * settings.
 */
export async function nodeUp(): Promise<Connection> {
  settings = {};
  return await start('up', '--node');
}

/** With RIG_KEEP=1 a suite uses the rig that is running and leaves it running, which saves minutes while writing tests. */
const keepsRig = process.env['RIG_KEEP'] === '1';

async function start(...args: readonly string[]): Promise<Connection> {
  if (!keepsRig) runRig(...args);
  kubeconfig = runRig('kubeconfig').trim();
  path = runRig('path').trim();
  return connect({ kubeconfig, nowMs: Date.now, log: () => {} });
}

export function clusterDown(connection: Connection | undefined): void {
  connection?.close();
  if (!keepsRig) runRig('down');
}

/** Environment variables with which a program reaches the cluster as an administrator. */
export function environment(): NodeJS.ProcessEnv {
  return { ...rareCollections, ...process.env, KUBECONFIG: kubeconfig, PATH: path };
}

/**
 * The same with the server's own account, so that every suite also tests whether its installed rights are sufficient.
 */
export function accountEnvironment(): NodeJS.ProcessEnv {
  return { ...environment(), KUBECONFIG: kubeconfigOf('fairway-system', 'fairway-admission') };
}

/** Writes a kubeconfig for a service account, valid for two hours, and returns its path. */
export function kubeconfigOf(namespace: string, account: string): string {
  const token = kubectl(['-n', namespace, 'create', 'token', account, '--duration', '2h']).trim();
  const config = JSON.parse(readFileSync(kubeconfig, 'utf8')) as {
    readonly users: readonly { readonly name: string }[];
  };
  const file = `${kubeconfig}.${account}`;
  const users = config.users.map(({ name }) => ({ name, user: { token } }));
  writeFileSync(file, JSON.stringify({ ...config, users }), { mode: 0o600 });
  return file;
}

/** Returns the standard output of kubectl. @throws Error with its standard error if it fails */
export function kubectl(args: readonly string[], input = ''): string {
  const done = spawnSync('kubectl', args, { input, env: environment(), encoding: 'utf8', maxBuffer: 2 ** 28 });
  if (done.status !== 0)
    throw new Error(`kubectl ${args.join(' ')}: ${done.stderr || (done.error?.message ?? done.signal)}`);
  return done.stdout;
}

/** Runs a command of Fairway against the cluster. Asynchronous, because the fake injector runs in this process. */
export async function fairway(
  ...args: readonly string[]
): Promise<{ readonly status: number | null; readonly stdout: string; readonly stderr: string }> {
  const child = spawn(process.execPath, [cli, ...args], { env: environment(), stdio: ['ignore', 'pipe', 'pipe'] });
  const [stdout, stderr, status] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    new Promise<number | null>((resolve) => child.on('close', resolve)),
  ]);
  return { status, stdout, stderr };
}

export interface Finding {
  readonly code: string;
  readonly severity: string;
  readonly path?: string;
  readonly message: string;
}

/**
 * Runs `fairway doctor` and returns its findings with these codes. `namespace` is where it creates its dry-run pods.
 */
export async function doctorFinds(
  { folder, namespace }: { readonly folder: string; readonly namespace?: string },
  codes: readonly string[],
): Promise<readonly Finding[]> {
  const flags = namespace === undefined ? [] : ['-n', namespace];
  const { stdout, stderr } = await fairway('doctor', '--config', folder, ...flags, '--output', 'json');
  if (stdout === '') throw new Error(`doctor failed: ${stderr}`);
  return (JSON.parse(stdout) as readonly Finding[]).filter(({ code }) => codes.includes(code));
}

export function apply(...objects: readonly object[]): void {
  kubectl(
    ['apply', '--server-side', '--force-conflicts', '--validate=strict', '-f', '-'],
    objects.map((each) => JSON.stringify(each)).join('\n'),
  );
}

export interface Pod {
  readonly metadata: {
    readonly name: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
}

/** Creates a pod and returns it as the API server has stored it. */
export async function createPod(
  connection: Connection,
  namespace: string,
  metadata: object,
  dryRun = false,
): Promise<Pod> {
  const body = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata,
    spec: { containers: [{ name: 'app', image: 'example.test/app:1' }] },
  };
  const answer = await connection.send({
    method: 'POST',
    path: `/api/v1/namespaces/${namespace}/pods${dryRun ? '?dryRun=All' : ''}`,
    body,
  });
  if (answer.status !== 201) throw new Error(`HTTP ${answer.status}: ${JSON.stringify(answer.body)}`);
  return answer.body as Pod;
}

export function revisionOf(pod: Pod): string | undefined {
  return pod.metadata.labels?.['istio.io/rev'];
}

/** Creates a namespace, and waits until pods can be created in it. */
export async function newNamespace(name: string, labels: Readonly<Record<string, string>> = {}): Promise<string> {
  apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels } });
  await until(`the account of ${name}`, () =>
    kubectl(['-n', name, 'get', 'serviceaccount', '-o', 'name']).includes('default'),
  );
  return name;
}

/**
 * Polls a condition. In a long wait, a slow check such as kubectl gets longer pauses, so that it does not occupy a processor.
 * @throws Error after three minutes
 */
export async function until(what: string, holds: () => boolean | Promise<boolean>, intervalMs = 50): Promise<void> {
  const startMs = Date.now();
  for (let checkMs = startMs; checkMs < startMs + 180_000; checkMs = Date.now()) {
    if (await holds()) return;
    const pauseMs = Math.min(5 * (Date.now() - checkMs), (checkMs - startMs) / 10, 2000);
    await new Promise((resolve) => setTimeout(resolve, Math.max(intervalMs, pauseMs)));
  }
  throw new Error(`timed out: ${what}`);
}

/** Runs a command of the rig and returns its standard output. */
export function runRig(...args: readonly string[]): string {
  const done = spawnSync(process.execPath, [rig, ...args], { env: { ...settings, ...process.env }, encoding: 'utf8' });
  if (done.status !== 0) throw new Error(`rig ${args.join(' ')}: ${done.stderr}`);
  return done.stdout;
}

/** The same without blocking this process, for suites whose tests run at the same time. */
export async function runRigBeside(...args: readonly string[]): Promise<void> {
  const child = spawn(process.execPath, [rig, ...args], { env: { ...settings, ...process.env }, stdio: 'ignore' });
  const [status] = await once(child, 'close');
  if (status !== 0) throw new Error(`rig ${args.join(' ')} ended with ${status}`);
}
