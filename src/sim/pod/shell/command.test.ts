import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseCommand } from './command.ts';

const unsupported: readonly (readonly [command: readonly string[], reason: string])[] = [
  [[], 'no command'],
  [['/bin/server'], 'unknown command "/bin/server"'],
  [['sh', '-c', 'nginx -g "daemon off;"'], 'unknown command "nginx"'],
  [['sh', '-c', 'sleep 1 & wait'], 'background commands are not supported'],
  [['sh', '-c', 'echo a | cat'], 'pipes are not supported'],
  [['sh', '-c', 'case $1 in a) ;; esac'], 'unsupported expansion: $1 in a)'],
  [['sh', '-c', 'sleep $N'], 'a variable is not supported here'],
  [['sh', '-c', 'set -f; false'], 'set supports only -e, -u, -x and -o pipefail'],
  [['sh', '-sc', 'false'], 'a shell is supported only as sh -c SCRIPT'],
  [['sh', '/start.sh'], 'a shell is supported only as sh -c SCRIPT'],
  [['sh', '-c', 'A=1 sleep 1'], 'a variable assignment before a command is not supported'],
  [['sh', '-c', "echo 'a"], "missing closing '"],
  [['sh', '-c', 'if true; then sleep 1'], 'missing "fi"'],
  [['sh', '-c', 'echo `date`'], 'backquotes are not supported'],
  [['sh', '-c', '( sleep 1 )'], 'unexpected "("'],
  [['sh', '-c', 'cat < /x'], 'input redirection is not supported'],
  [['sh', '-c', `echo ${'a'.repeat(70_000)}`], 'the script is too long'],
  [['sh', '-c', `test ${'! '.repeat(1000)}a = a`], 'unsupported test expression'],
  ...[
    '{ '.repeat(1000),
    `${'$('.repeat(1000)}true${')'.repeat(1000)}`,
    'if true; then '.repeat(1000),
    `if true; then true; ${'elif true; then true; '.repeat(1000)}fi`,
    'true && '.repeat(1000),
  ].map((script) => [['sh', '-c', script], 'the script has too many commands inside commands'] as const),
  ...['{1..60}', '/run/*.pid', '$LIST', '$(cat /list)'].map(
    (list) =>
      [['bash', '-c', `for i in "*" ${list}; do sleep 1; done`], `the number of words in ${list} is unknown`] as const,
  ),
  [['sh', '-c', 'trap "sleep 60" EXIT'], 'trap for EXIT is not supported'],
  [['sleep', '1m30s'], 'sleep does not support "1m30s"'],
];

for (const [command, reason] of unsupported) {
  test(`unsupported: ${JSON.stringify(command).slice(0, 80)}`, () => {
    assert.deepEqual(parseCommand(command), { kind: 'unsupported', reason });
  });
}

test('arguments of a command without a shell are not expanded', () => {
  assert.deepEqual(parseCommand(['touch', '/a b']), {
    kind: 'supported',
    statements: [{ kind: 'touch', path: [{ kind: 'text', text: '/a b' }] }],
  });
});
