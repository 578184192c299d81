// Runs the commands of every block ```console FOLDER in README.md and docs/ in that folder, in memory, and compares the output. A line `…` stands for
// omitted lines. UPDATE_DOCUMENTS=1 writes the real output into blocks that omit nothing.
import assert from 'node:assert/strict';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { matchesGlob } from 'node:path';
import { test } from 'node:test';
import { compare } from '../bench/alternatives.ts';
import { namespaces } from '../bench/fleet.ts';
import { capture } from '../src/cli/testing/capture.ts';
import { parseFleet } from '../src/core/rollout/fleet-file/index.ts';
import { parseRollouts } from '../src/core/rollout/spec/index.ts';

const block = /^```console (\S+)\n([^]*?)^```$/gm;

async function outputOf(folder: string, body: string): Promise<string> {
  const commands = body.split('\n').filter((line) => line.startsWith('$ fairway '));
  const shown = commands.map(async (line) => {
    const args = line.slice('$ fairway '.length).split(' ');
    const { stdout, stderr } = await capture(args, { cwd: folder, nowMs: Date.parse('2026-11-30T08:00:00Z') });
    return `${line}\n${stdout}${stderr}`;
  });
  return (await Promise.all(shown)).join('');
}

function pattern(body: string): RegExp {
  const parts = body.split(/^…\n/m).map((part) => part.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'));
  return new RegExp(`^${parts.join('[^]*')}$`);
}

for (const file of ['README.md', ...globSync('docs/**/*.md').sort()]) {
  const text = readFileSync(file, 'utf8');
  for (const [consoleBlock, folder = '', body = ''] of text.matchAll(block)) {
    test(`${file}: ${body.split('\n')[0]}`, async () => {
      const real = await outputOf(folder, body);
      if (process.env['UPDATE_DOCUMENTS'] === '1' && !body.includes('…\n'))
        writeFileSync(
          file,
          readFileSync(file, 'utf8').replace(consoleBlock, () => `\`\`\`console ${folder}\n${real}\`\`\``),
        );
      else assert.match(real, pattern(body));
    });
  }
}

for (const [file, read] of [
  ['docs/reference/rollouts.md', parseRollouts],
  ['docs/reference/fleet-file.md', parseFleet],
] as const) {
  test(`${file}: the example file is valid`, () => {
    const [, yaml = ''] = /^```yaml\n([^]*?)^```$/m.exec(readFileSync(file, 'utf8')) ?? [];
    assert.deepEqual(read(yaml).problems, []);
  });
}

test('docs/explanation/slots.md: the alternatives move namespaces needlessly', () => {
  const [locked, ranges, rendezvous] = compare(namespaces(500), 40);
  assert.equal(locked?.needless, 0);
  assert.ok((ranges?.needless ?? 0) > 0.03 && (rendezvous?.needless ?? 0) > 0.01);
});

test('only the output of --label-commands goes to a shell, because other output has text that tenants write', () => {
  const lines = ['README.md', ...globSync('{docs,examples}/**/*.md')].flatMap((file) =>
    readFileSync(file, 'utf8').split('\n'),
  );
  const executed = lines.filter((line) => /\bfairway .*(?:\| *(?:sh|bash|xargs)\b|> *\S+\.sh\b)/.test(line));
  assert.deepEqual(
    executed.filter((line) => !line.includes('fairway status --label-commands ')),
    [],
  );
});

test('docs/how-to/roll-back.md restores the files of clusters with their own rules', () => {
  const page = readFileSync('docs/how-to/roll-back.md', 'utf8');
  const patterns = Array.from(page.matchAll(/^git checkout COMMIT -- '(.*)'$/gm), ([, glob = '']) => glob);
  const files = ['rollouts.yml', 'rollouts.lock', 'rollouts-eu.yml', 'rollouts-eu.lock'];
  assert.deepEqual(
    patterns.map((glob) => files.filter((file) => matchesGlob(file, glob))),
    [files, files],
  );
});
