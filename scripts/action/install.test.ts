// The first step of the GitHub Action, with a `curl` that copies the files of a release from a folder.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { after, test } from 'node:test';
import packageJson from '../../package.json' with { type: 'json' };

const top = mkdtempSync(join(tmpdir(), 'fairway-install-'));
after(() => rmSync(top, { recursive: true }));
const archive = 'fairway-linux-x64.tar.gz';
writeFileSync(join(top, 'fairway'), '#!/bin/sh\necho works\nexit $CODE\n', { mode: 0o755 });
execFileSync('tar', ['-czf', archive, 'fairway'], { cwd: top });
const digest = createHash('sha256')
  .update(readFileSync(join(top, archive)))
  .digest('hex');

const curl = `#!/bin/sh
while [ $# -gt 1 ]; do [ "$1" != --output ] || output=$2; shift; done
echo "$1" >>"${top}/calls"
cp "${top}/\${1##*/}" "$output"
`;
mkdirSync(join(top, 'bin'));
writeFileSync(join(top, 'bin/curl'), curl, { mode: 0o755 });

function install(env: Readonly<Record<string, string>>) {
  rmSync(join(top, 'calls'), { force: true });
  const runner = {
    PATH: `${join(top, 'bin')}:${process.env['PATH']}`,
    RUNNER_OS: 'Linux',
    RUNNER_ARCH: 'X64',
    RUNNER_TEMP: mkdtempSync(join(top, 'temp-')),
    GITHUB_OUTPUT: join(top, 'output'),
    ACTION_REPOSITORY: 'acme/fairway',
    ...env,
  };
  writeFileSync(runner.GITHUB_OUTPUT, '');
  const { status, stdout } = spawnSync('bash', [resolve('scripts/action/install.sh')], {
    env: runner,
    encoding: 'utf8',
  });
  const calls = existsSync(join(top, 'calls')) ? readFileSync(join(top, 'calls'), 'utf8') : '';
  return { status, stdout, calls, output: readFileSync(runner.GITHUB_OUTPUT, 'utf8') };
}

test('action: the executable of its own version is downloaded once per job', () => {
  writeFileSync(join(top, 'SHA256SUMS'), `${'0'.repeat(64)}  other\n${digest}  ${archive}\n`);
  const temp = mkdtempSync(join(top, 'temp-'));
  const { status, stdout, calls, output } = install({ RUNNER_TEMP: temp });
  assert.equal(status, 0, stdout);
  const release = `https://github.com/acme/fairway/releases/download/v${packageJson.version}`;
  assert.equal(calls, `${release}/SHA256SUMS\n${release}/${archive}\n`);
  assert.equal(execFileSync(output.replace('executable=', '').trim()).toString(), 'works\n');
  assert.equal(install({ RUNNER_TEMP: temp }).calls, '');
});

test('action: if the executable does not start, the error names its libraries', () => {
  writeFileSync(join(top, 'SHA256SUMS'), `${digest}  ${archive}\n`);
  const { status, stdout } = install({ CODE: '127' });
  assert.equal(status, 2);
  assert.match(stdout, /::error .*libatomic1/);
});

test('action: an executable with another checksum is not used', () => {
  writeFileSync(join(top, 'SHA256SUMS'), `${'0'.repeat(64)}  ${archive}\n`);
  const { status, stdout, output } = install({});
  assert.deepEqual([status, output], [2, '']);
  assert.match(stdout, /::error .*does not have the checksum/);
});

test('action: without a repository or an executable for the runner, the error says what to do', () => {
  assert.match(install({ ACTION_REPOSITORY: '' }).stdout, /::error .*give the input executable/);
  assert.match(install({ RUNNER_OS: 'Windows' }).stdout, /::error .*use a runner with Linux/);
});
