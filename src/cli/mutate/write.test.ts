import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { temporaryName } from '../shared/replace-file.ts';
import { interruptible } from './interruption.ts';
import { writeAll } from './write.ts';

const root = mkdtempSync(join(tmpdir(), 'fairway-write-'));
after(() => rmSync(root, { recursive: true }));
const names = ['a.yaml', 'b.yaml', 'c.yaml'];

/** Three files that hold their names, and a rewrite of each to capitals. */
function scene(name: string) {
  const folder = join(root, name);
  mkdirSync(folder);
  for (const file of names) writeFileSync(join(folder, file), file);
  const rewrites = names.map((file) => ({
    path: join(folder, file),
    before: Buffer.from(file),
    pieces: [file.toUpperCase()],
  }));
  const contents = () =>
    Object.fromEntries(readdirSync(folder).map((file) => [file, readFileSync(join(folder, file), 'utf8')]));
  return { rewrites, contents };
}

// Three checks while the files are staged, three while they are renamed.
for (const at of [1, 3, 4, 6]) {
  test(`after an interruption at check ${at}, no file has changed and no temporary file remains`, async () => {
    const { rewrites, contents } = scene(`interrupted-${at}`);
    let checks = 0;
    const checkSignal = async () => {
      checks++;
      if (checks === at) throw new Error('stop');
    };
    await assert.rejects(writeAll(rewrites, checkSignal), /^Error: stop$/);
    assert.deepEqual(contents(), Object.fromEntries(names.map((name) => [name, name])));
  });
}

test('if a file was changed meanwhile, all files keep their content', async () => {
  const { rewrites, contents } = scene('changed');
  writeFileSync(rewrites[2]?.path ?? '', 'edited');
  await assert.rejects(
    writeAll(rewrites, async () => {}),
    /c\.yaml was changed while fairway was running/,
  );
  assert.deepEqual(contents(), { 'a.yaml': 'a.yaml', 'b.yaml': 'b.yaml', 'c.yaml': 'edited' });
});

test('an interrupted run does not restore a file that another program has written since', async () => {
  const { rewrites, contents } = scene('overwritten');
  const checkSignal = async (): Promise<void> => {
    if (contents()['b.yaml'] !== 'B.YAML') return;
    writeFileSync(rewrites[0]?.path ?? '', 'edited again');
    throw new Error('stop');
  };
  await assert.rejects(writeAll(rewrites, checkSignal), /stop/);
  assert.deepEqual(contents(), { 'a.yaml': 'edited again', 'b.yaml': 'b.yaml', 'c.yaml': 'c.yaml' });
});

test('without an interruption all files are written, and the signal handlers are removed', async () => {
  const { rewrites, contents } = scene('whole');
  const listeners = process.listenerCount('SIGINT');
  await interruptible((checkSignal) => writeAll(rewrites, checkSignal));
  assert.deepEqual(contents(), Object.fromEntries(names.map((name) => [name, name.toUpperCase()])));
  assert.equal(process.listenerCount('SIGINT'), listeners);
});

test('a file that cannot be restored is named, and the others are restored', async () => {
  const { rewrites, contents } = scene('not-restored');
  const checkSignal = async (): Promise<void> => {
    if (contents()['b.yaml'] !== 'B.YAML') return;
    rmSync(temporaryName(rewrites[0]?.path ?? '', '.old'));
    throw new Error('stop');
  };
  await assert.rejects(writeAll(rewrites, checkSignal), /could not be restored: \S+a\.yaml$/);
  assert.deepEqual(contents(), { 'a.yaml': 'A.YAML', 'b.yaml': 'b.yaml', 'c.yaml': 'c.yaml' });
});
