// Exit codes that all commands share: a reader that closes the pipe early (`| head`) changes none, and 69 means that a cluster or a service is
// unavailable.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { closeSync, constants, cpSync, mkdtempSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { commandNames } from './commands.ts';
import { outputTo } from './shared/output.ts';
import { capture } from './testing/capture.ts';

const folder = mkdtempSync(join(tmpdir(), 'fairway-exit-codes-'));
/** An API server without objects. */
const empty = createServer((_request, response) => response.end('{"items":[]}'));
/** The objects of its lists have a field with a wrong type. */
const wrong = createServer((_request, response) =>
  response.end('{"items":[{"metadata":{"name":"a"},"webhooks":5,"spec":5}]}'),
);
const login = createServer((_request, response) => response.end('<html>Log in</html>'));
before(async () => {
  cpSync('examples/fleet', folder, { recursive: true });
  cpSync('examples/pods/drain.yaml', join(folder, 'pod.yaml'));
  writeFileSync(join(folder, 'invalid.yml'), 'staging: {1-25-2: 90}\n');
  execFileSync('sh', ['-c', 'mkfifo "$0"', join(folder, 'pipe')]);
  for (const server of [empty, wrong, login])
    await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  writeFileSync(join(folder, 'login.yml'), kubeconfig((login.address() as AddressInfo).port));
  writeFileSync(join(folder, 'empty.yml'), kubeconfig((empty.address() as AddressInfo).port));
  writeFileSync(join(folder, 'wrong.yml'), kubeconfig((wrong.address() as AddressInfo).port));
  writeFileSync(join(folder, 'gone.yml'), kubeconfig(1));
});
after(() => {
  empty.close();
  wrong.close();
  login.close();
  rmSync(folder, { recursive: true });
});

function kubeconfig(port: number): string {
  const cluster = { server: `http://127.0.0.1:${port}`, 'insecure-skip-tls-verify': true };
  return JSON.stringify({
    clusters: [{ name: 'c', cluster }],
    users: [{ name: 'u', user: {} }],
    contexts: [{ name: 'c', context: { cluster: 'c', user: 'u' } }],
    'current-context': 'c',
  });
}

/** The writing end of a pipe whose reading end is closed. */
function closedPipe(): number {
  const path = join(folder, 'pipe');
  const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const writer = openSync(path, constants.O_WRONLY);
  closeSync(reader);
  return writer;
}

/** Without `agent`, `pod run`, `pod exec` and `admission serve`, which run until they are stopped. */
const rows: readonly (readonly [line: string, code: number])[] = [
  ['validate', 0],
  ['validate --rollouts invalid.yml', 2],
  ['resolve shop', 0],
  ['explain shop', 0],
  ['plan --from rollouts.before.yml --namespaces namespaces.txt', 1],
  ['plan --from rollouts.yml -o json', 0],
  ['mutate --revision 1-25-2 --check manifests', 1],
  ['mutate --revision 1-25-2 --check --diff manifests', 1],
  ['mutate --revision 1-25-2 --strict --krm', 2],
  ['inject --revision 1-25-2 --proxy-image a pod.yaml', 0],
  ['admission manifests --image a', 0],
  ['mover manifests --image a', 0],
  ['doctor --kubeconfig empty.yml', 1],
  ['adopt --kubeconfig empty.yml', 0],
  ['snapshot --kubeconfig empty.yml', 0],
  ['status --kubeconfig empty.yml', 2],
  ['revision check 1-25-2 --kubeconfig empty.yml', 2],
  ['bundle', 0],
  ['hold list --kubeconfig empty.yml', 0],
  ['init --folder new --kubeconfig empty.yml', 2],
  ['move --kubeconfig empty.yml', 2],
  ['mover serve --machines folder:. --cluster eu --dry-run --kubeconfig empty.yml', 0],
  ['artifact inspect pod.yaml', 2],
  ['pod simulate pod.yaml', 0],
  ['pod explain pod.yaml', 0],
  ['agent --help', 0],
  ['completion bash', 0],
  ['version', 0],
];
for (const [line, code] of rows)
  test(`fairway ${line} | head: ${code}`, async () => {
    const pipe = closedPipe();
    try {
      const result = await capture(line.split(' '), { cwd: folder, output: outputTo(pipe) });
      assert.equal(result.code, code, result.stderr);
    } finally {
      closeSync(pipe);
    }
  });

test('every command has a row', () => {
  assert.deepEqual(
    commandNames.filter((name) => !rows.some(([line]) => line.startsWith(name))),
    [],
  );
});

const access = [
  'doctor',
  'move',
  'hold list',
  'hold release',
  'admission serve',
  'admission take-over 1-25-2',
  'admission give-back 1-25-2',
];
for (const line of access)
  test(`fairway ${line} without a kubeconfig: 69`, async () => {
    const { code, stderr } = await capture(line.split(' '), { cwd: folder, env: { KUBECONFIG: '/no/kubeconfig' } });
    assert.deepEqual([code, stderr.split('\n')[0]], [69, 'error: no kubeconfig found: there is no /no/kubeconfig']);
  });

for (const line of access.filter((each) => each !== 'admission serve')) {
  test(`fairway ${line} with a web server instead of an API server: 69`, async () => {
    const { code, stderr } = await capture([...line.split(' '), '--kubeconfig', join(folder, 'login.yml')]);
    assert.equal(code, 69, stderr);
    assert.match(stderr, /is not a list of objects/);
  });

  test(`fairway ${line} without an API server: 69`, async () => {
    const { code, stderr } = await capture([...line.split(' '), '--kubeconfig', join(folder, 'gone.yml')]);
    assert.equal(code, 69);
    assert.match(stderr, /GET http:\/\/127.0.0.1:1\/\S+: .*ECONNREFUSED/);
  });
}

test('fairway doctor with objects of a wrong type: 69', async () => {
  const { code, stderr } = await capture(['doctor', '--kubeconfig', join(folder, 'wrong.yml')]);
  assert.equal(code, 69, stderr);
  assert.match(stderr, /^error: a field in an answer of the API server has a wrong type: /);
});

test('fairway doctor without rollouts.yml says what it skips', async () => {
  const { stdout } = await capture(['doctor', '--kubeconfig', join(folder, 'empty.yml'), '--config', 'manifests'], {
    cwd: folder,
  });
  assert.match(
    stdout,
    /^warning: there is no manifests\/rollouts.yml, so doctor did not look for .*\[rollouts-missing\]$/m,
  );
});
