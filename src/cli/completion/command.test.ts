import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { before, test } from 'node:test';
import { capture } from '../testing/capture.ts';

let script = '';
before(async () => {
  const { code, stdout, stderr } = await capture(['completion', 'bash']);
  assert.deepEqual([code, stderr], [0, '']);
  script = stdout;
});

const rows: readonly (readonly [line: string, completed: readonly string[]])[] = [
  ['fairway val', ['validate']],
  ['fairway pod s', ['simulate']],
  ['fairway mutate ', []],
  ['fairway mutate --write ', []],
  ['fairway plan --manifests ', []],
  ['fairway completion ', ['bash', 'zsh']],
  ['fairway pod ', ['simulate', 'explain', 'run', 'apply', 'get', 'logs', 'exec', 'delete']],
  ['fairway pod simulate x.yaml --time', []],
  ['fairway pod simulate x.yaml --timi', ['--timing']],
  ['fairway pod simulate --timing k', ['kubelet']],
  ['fairway plan -o m', ['markdown']],
  ['fairway plan --from pod --write', ['--write-lock']],
  ['fairway admission manifests --on', ['--only']],
  ['fairway completion --he', ['--help']],
];
for (const [line, completed] of rows) {
  test(`${line}⇥ ${completed.join(' ')}`, () => {
    const words = line.split(' ');
    // zsh passes `--` for an empty word.
    const bashScript = `${script}COMP_WORDS=(${words.map((word) => `'${word}'`).join(' ')}) COMP_CWORD=${words.length - 1}\n_fairway fairway "\${COMP_WORDS[COMP_CWORD]:---}" "\${COMP_WORDS[COMP_CWORD-1]}"\nprintf '%s\\n' "\${COMPREPLY[@]}"`;
    const { stdout, stderr } = spawnSync('bash', ['--norc', '-c', bashScript], { encoding: 'utf8' });
    assert.deepEqual([stdout.split('\n').filter((word) => word !== ''), stderr], [completed, '']);
  });
}

test('zsh gets the script for bash with bashcompinit', async () => {
  const { stdout } = await capture(['completion', 'zsh']);
  assert.match(stdout, /^autoload -U \+X bashcompinit && bashcompinit\n.* compinit/);
  assert.ok(stdout.endsWith(script));
});

test('version prints text and JSON', async () => {
  assert.match((await capture(['version'])).stdout, /^fairway \d+\.\d+\.\d+ \(Node \d+/);
  const { version } = JSON.parse((await capture(['version', '-o', 'json'])).stdout) as { version: string };
  assert.equal(`${version}\n`, (await capture(['--version'])).stdout);
});
