// Edits that move namespaces without a change of shares, and locks that several clusters share.
import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { capture } from '../testing/capture.ts';

const top = mkdtempSync(join(tmpdir(), 'fairway-lock-'));
after(() => rmSync(top, { recursive: true }));

const rollouts = 'production: {1-25-2: 50, 1-26-0: 50}\n';
const fleetOf = (eu = '{}'): string => `buckets: {production: {mode: exact}}\nclusters: {eu: ${eu}, us: {}}\n`;
const cluster = { namespaces: [{ name: 'a' }, { name: 'b' }] };

/** Plans an edit of files whose lock has the namespaces a and b. */
async function planEdit(edits: Readonly<Record<string, string>>, ...flags: readonly string[]) {
  const [old, cwd] = [mkdtempSync(join(top, 'old-')), mkdtempSync(join(top, 'new-'))];
  const snapshot = JSON.stringify({ version: 1, clusters: { eu: cluster, us: cluster } });
  for (const [name, text] of Object.entries({ 'rollouts.yml': rollouts, 'fairway.yml': fleetOf(), 's.json': snapshot }))
    writeFileSync(join(old, name), text);
  await capture(['plan', '--from', 'none', '--snapshot', 's.json', '--write-lock'], { cwd: old });
  cpSync(old, cwd, { recursive: true });
  for (const [name, text] of Object.entries(edits)) writeFileSync(join(cwd, name), text);
  const result = await capture(['plan', '--from', join(old, 'rollouts.yml'), ...flags], { cwd });
  const [before, now] = [old, cwd].map((folder) => readFileSync(join(folder, 'rollouts.lock'), 'utf8'));
  return { ...result, isLockKept: before === now };
}

for (const [what, edits, code] of [
  ['no edit', {}, 0],
  ['a new pattern', { 'rollouts.yml': `${rollouts}shop: {1-27-0: 100}\n` }, 1],
  ['another salt', { 'fairway.yml': `${fleetOf()}salt: x\n` }, 1],
  ['another mode', { 'fairway.yml': 'clusters: {eu: {}, us: {}}\n' }, 1],
] as const)
  test(`without an inventory, the plan of ${what} has the exit code ${code}`, async () => {
    const result = await planEdit(edits);
    assert.deepEqual([result.code, result.stdout.startsWith('Nothing moves')], [code, code === 0], result.stderr);
  });

for (const [what, flags, code] of [
  ['without an inventory', [], 2],
  ['for one of the clusters of a lock', ['--snapshot', 's.json', '--cluster', 'eu'], 2],
  ['for all of them', ['--snapshot', 's.json'], 0],
] as const)
  test(`--forget ${what} has the exit code ${code}`, async () => {
    const result = await planEdit({}, '--write-lock', '--forget', ...flags);
    assert.deepEqual([result.code, result.isLockKept], [code, true]);
  });

test('a namespace that only one cluster excludes stays in the shared lock', async () => {
  const result = await planEdit({ 'fairway.yml': fleetOf('{exclude: [a]}') }, '--snapshot', 's.json', '--write-lock');
  assert.deepEqual([result.code, result.isLockKept], [1, true]);
});

test('the only cluster of a snapshot must have a name of fairway.yml if the clusters differ', async () => {
  const snapshot = JSON.stringify({ version: 1, clusters: { other: cluster } });
  const { code, stderr } = await planEdit(
    { 'fairway.yml': fleetOf('{exclude: [a]}'), 's.json': snapshot },
    '--snapshot',
    's.json',
  );
  assert.deepEqual([code, stderr.includes('[cluster-unknown]')], [2, true]);
});

test('a lock that merges two buckets has no needless moves in any of its clusters', async () => {
  const [old, cwd] = [mkdtempSync(join(top, 'old-')), mkdtempSync(join(top, 'new-'))];
  const names = (prefix: string, length: number) => Array.from({ length }, (_, i) => ({ name: `t-${prefix}-${i}` }));
  const clusterOf = (pay: number, web: number) => ({ namespaces: [...names('pay', pay), ...names('web', web)] });
  writeFileSync(
    join(old, 's.json'),
    JSON.stringify({ version: 1, clusters: { eu: clusterOf(60, 5), us: clusterOf(5, 30) } }),
  );
  const shares = '{1-24-0: 20, 1-25-0: 50, 1-26-0: 30}';
  const edit = (folder: string, from: string, buckets: string) => {
    writeFileSync(join(folder, 'rollouts.yml'), rollouts + buckets);
    return capture(['plan', '--from', from, '--snapshot', 's.json', '--write-lock'], { cwd: folder });
  };
  await edit(old, 'none', `t-pay-.*: {1-24-0: 50, 1-25-0: 50}\nt-web-.*: ${shares}\n`);
  cpSync(old, cwd, { recursive: true });
  await edit(cwd, join(old, 'rollouts.yml'), `t-pay-.*: ${shares}\nt-web-.*: ${shares}\n`);
  cpSync(cwd, old, { recursive: true });
  const { code, stderr } = await edit(cwd, join(old, 'rollouts.yml'), `t-.*: ${shares}\n`);
  assert.deepEqual([code, stderr.includes('needless-moves')], [1, false], stderr);
});

for (const [what, ends, added = '', edited] of [
  ['two changed patterns have', ['.*']],
  ['changed patterns and a new first cluster have', ['.*'], 'ap: {}, '],
  ['patterns that are split off others have', ['-.*', '-1.*']],
  ['patterns that are split off with other shares have', ['-.*', '-1.*'], '', '1-24-0: 10, 1-25-0: 50, 1-26-0: 40'],
] as const)
  test(`${what} needless moves, which a new lock avoids`, async () => {
    const [old, cwd] = [mkdtempSync(join(top, 'old-')), mkdtempSync(join(top, 'new-'))];
    const write = (folder: string, shares: string, all: readonly string[] = ['-.*']) =>
      writeFileSync(
        join(folder, 'rollouts.yml'),
        rollouts + all.map((end) => `pay${end}: {${shares}}\nweb${end}: {${shares}}\n`).join(''),
      );
    const plan = (folder: string, from: string, ...flags: readonly string[]) =>
      capture(['plan', '--from', from, '--namespaces', join(old, 'ns.txt'), ...flags], { cwd: folder });
    writeFileSync(join(old, 'ns.txt'), Array.from({ length: 30 }, (_, i) => `pay-${i}\nweb-${i}\n`).join(''));
    write(old, '1-24-0: 50, 1-25-0: 50');
    writeFileSync(join(old, 'fairway.yml'), 'clusters: {eu: {exclude: [a]}, us: {}}');
    await plan(old, 'none', '--write-lock');
    cpSync(old, cwd, { recursive: true });
    const shares = '1-24-0: 20, 1-25-0: 50, 1-26-0: 30';
    write(cwd, shares);
    await plan(cwd, join(old, 'rollouts.yml'), '--write-lock');
    cpSync(cwd, old, { recursive: true });
    write(cwd, edited ?? shares, ends);
    writeFileSync(join(cwd, 'fairway.yml'), `clusters: {${added}eu: {exclude: [a]}, us: {}}`);
    assert.match((await plan(cwd, join(old, 'rollouts.yml'))).stderr, /\[needless-moves\]/);
    const { stdout, stderr } = await plan(cwd, join(old, 'rollouts.yml'), '--write-lock', '-o', 'json');
    assert.doesNotMatch(stdout + stderr, /needless-moves|"direction": "backward"/);
  });
