// The help of every command: it begins with an imperative verb, fits 80 columns, and ends with examples that work.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import type { Command } from 'commander';
import { buildCommand, commandGroups } from './commands.ts';
import type { Io } from './shared/io.ts';
import { capture } from './testing/capture.ts';

const entries = commandGroups.flatMap((group) => group.entries);
// Without the agent, whose help has the format of Istio's pilot-agent.
const documentedCommands = entries.filter(({ name }) => name !== 'agent');

interface Leaf {
  readonly path: readonly string[];
  readonly command: Command;
}

const io = { stdin: process.stdin, nowMs: () => 0, cwd: '.', env: {} } as unknown as Io;
const commands = (await Promise.all(documentedCommands.map((entry) => buildCommand(entry, io)))).flatMap((one) =>
  withSubcommands(one),
);

function withSubcommands(command: Command, parent: readonly string[] = []): readonly Leaf[] {
  const path = [...parent, command.name()];
  return [{ path, command }, ...command.commands.flatMap((subcommand) => withSubcommands(subcommand, path))];
}

test('fairway --help lists the commands in the order in which they are used', async () => {
  const { stdout } = await capture(['--help']);
  const listed = Array.from(stdout.matchAll(/^ {2}([a-z]+) /gm), ([, name]) => name);
  assert.deepEqual(listed, [...entries.map(({ name }) => name), 'help']);
});

for (const { name, summary } of documentedCommands)
  test(`the help of ${name} begins with its summary`, () => {
    assert.ok(
      commands
        .find(({ path }) => path.join() === name)
        ?.command.description()
        .startsWith(summary),
      summary,
    );
  });

const verb =
  /^(?:Add|Build|Create|Check|Delete|Explain|Find|Install|Keep|Label|Move|Print|Publish|Replace|Run|Show|Simulate|Switch|Write) /;
for (const { path, command } of commands)
  test(`fairway ${path.join(' ')} --help fits 80 columns and begins with a verb`, async () => {
    const { code, stdout } = await capture([...path, '--help']);
    assert.equal(code, 0);
    assert.match(command.description(), verb);
    const [help = '', examples = ''] = stdout.split('\nExamples:\n');
    for (const line of help.split('\n')) assert.ok(line.length <= 80, line);
    assert.ok(examples.includes(`fairway ${path[0]}`), 'it has no examples');
  });

test('fairway agent --help fits 80 columns and has examples', async () => {
  const { stdout } = await capture(['agent', '--help']);
  for (const line of stdout.split('\n')) assert.ok(line.length <= 80, line);
  assert.match(stdout, /\nExamples:\n {2}# /);
});

const folder = mkdtempSync(join(tmpdir(), 'fairway-examples-'));
after(() => rmSync(folder, { recursive: true }));
cpSync('examples/fleet', folder, { recursive: true });
cpSync('examples/pods/drain.yaml', join(folder, 'pod.yaml'));
cpSync('examples/pods/drain.scenario.yaml', join(folder, 'drain.scenario.yaml'));
for (const args of ['init -q', 'add .', '-c user.name=x -c user.email=x@example.com commit -q -m x'])
  execFileSync('git', args.split(' '), { cwd: folder });

/** These need a cluster, a running `pod run`, a store or time: only their flags are parsed. */
const parsedOnly =
  /^(?:init|status|revision|snapshot|adopt|doctor|hold|move|artifact|admission (?:serve|take-over|give-back)|pod (?:run|apply|get|logs|exec|delete)) ?/;

for (const { path } of commands)
  test(`the examples of fairway ${path.join(' ')} work`, async () => {
    const { stdout } = await capture([...path, '--help']);
    const [, examples = ''] = stdout.split('\nExamples:\n');
    for (const [, args = ''] of examples.matchAll(/^ {2}(?!#).*?\bfairway ([^|)>\n]+)/gm)) {
      const words = args.trim().split(' ');
      if (parsedOnly.test(args)) await parse(words);
      else {
        const stdin = readFileSync(join(folder, words[0] === 'mutate' ? 'pod.yaml' : 'namespaces.txt'));
        const { code, stderr } = await capture(words, { cwd: folder, stdin });
        assert.ok(code <= 1, `fairway ${args}: ${stderr}`);
      }
    }
  });

/** Rejects if a flag or argument of the line does not exist. */
async function parse([name = '', ...args]: readonly string[]): Promise<void> {
  const entry = documentedCommands.find((one) => one.name === name);
  assert.ok(entry);
  const command = await buildCommand(entry, io);
  for (const { command: one } of withSubcommands(command)) one.exitOverride().action(() => {});
  await command.parseAsync([...args], { from: 'user' });
}
