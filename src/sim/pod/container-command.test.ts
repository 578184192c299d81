import assert from 'node:assert/strict';
import { test } from 'node:test';
import { containerCommand, execHookCommand, execProbeCommand } from './container-command.ts';
import { podFiles } from './process/files.ts';
import { createProcess } from './process/process.ts';
import type { ParsedCommand } from './shell/command.ts';
import { staysShell } from './stays-shell.ts';

const container = {
  name: 'c',
  env: [
    { name: 'CODE', value: '3' },
    { name: 'SAME', value: '$(CODE)' },
    { name: 'LATE', value: '$(AFTER)' },
    { name: 'AFTER', value: '5' },
    { name: 'IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } },
  ],
};

/** The exit code of a program that does not wait, or the reason why it is not simulated. */
function exitOf(parsed: ParsedCommand): number | string | undefined {
  if (parsed.kind === 'unsupported') return parsed.reason;
  const progress = createProcess(parsed.statements, podFiles().view(container, 'c/1')).wake(0);
  return progress.kind === 'ended' ? progress.exit.code : undefined;
}

function hookExit({ statements, unknown }: ReturnType<typeof execHookCommand>): number | string | undefined {
  return unknown[0] ?? exitOf({ kind: 'supported', statements });
}

const noIp = 'the value of IP is not in the manifest';
const scripts: readonly (readonly [
  script: string,
  expected: Readonly<Record<'container' | 'probe' | 'hook', number | string>>,
])[] = [
  ['exit $(CODE)', { container: 3, probe: 3, hook: 'unknown command "CODE"' }],
  ['exit $(SAME)', { container: 3, probe: 'unknown command "CODE"', hook: 'unknown command "SAME"' }],
  ['exit $SAME', { container: 3, probe: 3, hook: 3 }],
  ['exit $$CODE', { container: 3, probe: 3, hook: 'unsupported expansion: $$CODE' }],
  ['[ "$LATE" = "$AFTER" ]', { container: 1, probe: 1, hook: 1 }],
  ['exit $(cat /n || echo 4)', { container: 4, probe: 4, hook: 4 }],
  ['[ -n "$IP" ]', { container: noIp, probe: noIp, hook: noIp }],
  ['echo $(IP)', { container: 'the value of IP is not in the manifest', probe: 0, hook: 'unknown command "IP"' }],
];

test('a shell stays PID 1 above a pipe, a background command or a last loop, and may have a trap', () => {
  const commands = [
    'java -jar a.jar | tee log',
    'java -jar a.jar & wait',
    'java -jar a.jar',
    'trap x TERM; java & wait',
    'while true; do ./work; sleep 5; done',
    'until ./ready; do sleep 1; done; exec java',
  ];
  const results = commands.map((script) => staysShell({ name: 'c', command: ['/bin/sh', '-c', script] }));
  assert.deepEqual(results, [true, true, false, false, true, false]);
});

test('variables that double each other do not exhaust the memory', () => {
  const env = Array.from({ length: 60 }, (_, i) => ({
    name: `E${i}`,
    value: i === 0 ? 'x' : `$(E${i - 1})$(E${i - 1})`,
  }));
  const parsed = containerCommand({ name: 'c', env, command: ['echo', '$(E59)'] });
  assert.deepEqual(parsed, { kind: 'unsupported', reason: 'the value of E59 is not in the manifest' });
});

for (const [script, expected] of scripts) {
  test(`the kubelet and the shell expand ${script}`, () => {
    const command = ['sh', '-c', script];
    assert.deepEqual(
      {
        container: exitOf(containerCommand({ ...container, command })),
        probe: exitOf(execProbeCommand(container, command)),
        hook: hookExit(execHookCommand(container, command)),
      },
      expected,
    );
  });
}

for (const [script, stays] of [
  ['X=$(hostname | cut -d- -f1); exec app', false],
  ['sidecar & exec app --id $(hostname | cut -c1) 2>&1', false],
  ['if hostname | grep -q x; then exec app; fi', false],
  ['app --id=$(hostname | cut -d- -f2)', false],
  ['cat f | sed s/a/b/ > g && app', false],
  ['helper & ID=1 exec app', false],
  ['case $(hostname | cut -c1) in 0|1) exec app a;; *) exec app b;; esac', false],
  ["app --topics 'a|b' # app | tee", false],
  ['app --bootstrap-server k:9092 2>&1 | tee log', true],
  ['app |\n  tee log; exit $?', true],
  ['app | tee log || true', true],
  ['if x; then { app | tee log; }; fi; rm f', true],
  ['exec app | tee log', true],
  ['exec app & wait', true],
  ['app; echo done', true],
  ['app || exit 1', true],
  ['echo start; app', false],
  ['trap "exit 0" TERM; app', true],
  ['trap "kill $p" INT TERM; app & p=$!; wait $p', false],
  ['trap "rm f" TERM; exec app', false],
  ['trap "rm f" EXIT; app', false],
  ['exec 2>&1; app | tee log', true],
  ['source /signals.sh; app & wait $!', false],
  ['while ! nc -z db 1; do sleep 1; done; app | tee log', true],
  ['while pgrep java; do sleep 1; done', false],
] as const)
  test(`the shell ${stays ? 'stays' : 'does not stay'} PID 1 in: ${script}`, () =>
    assert.equal(staysShell({ name: 'c', command: ['sh', '-c', script] }), stays));

const pipe = ['sh', '-c', 'app | tee log'];
const hooked = (...command: string[]) => ({ command: pipe, lifecycle: { preStop: { exec: { command } } } });
for (const [what, fields, stays] of [
  ['the entry point of the image', { args: pipe }, false],
  ['a hook that stops the application', hooked('pkill', 'app'), false],
  ['a hook that sleeps', hooked('/bin/sh', '-c', 'sleep 5'), true],
] as const)
  test(`a pipe ${stays ? 'ignores' : 'may not ignore'} the stop signal with ${what}`, () =>
    assert.equal(staysShell({ name: 'c', ...fields }), stays));

test('trap accepts the name of a signal in lower case', () => {
  const parsed = (signal: string) => containerCommand({ name: 'c', command: ['sh', '-c', `trap "exit 0" ${signal}`] });
  assert.deepEqual(parsed('term'), parsed('TERM'));
});
