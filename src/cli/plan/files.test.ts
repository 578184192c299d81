// Which files a command uses for a cluster, and findings that must not get lost.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { capture } from '../testing/capture.ts';
import { problemList } from './plan-markdown.ts';

const top = mkdtempSync(join(tmpdir(), 'fairway-files-'));
after(() => rmSync(top, { recursive: true }));

const all = (revision: string): string => `production: {${revision}: 100}\n`;
const fleet = { 'fairway.yml': 'clusters: {eu: {}, test: {rollouts: test.yml}}\n', 'test.yml': all('1-26-0') };

/** `committed` is at HEAD, and `edits` are in the working tree. */
function repository(committed: Readonly<Record<string, string>>, edits: typeof committed = {}): string {
  const cwd = mkdtempSync(join(top, 'repo-'));
  const git = (...args: readonly string[]) =>
    execFileSync('git', ['-c', 'user.name=x', '-c', 'user.email=x@example.com', ...args], { cwd, stdio: 'ignore' });
  for (const [name, text] of Object.entries(committed)) writeFileSync(join(cwd, name), text);
  git('init');
  git('add', '.');
  git('commit', '-m', 'x');
  for (const [name, text] of Object.entries(edits)) writeFileSync(join(cwd, name), text);
  return cwd;
}

for (const flags of [
  '--fleet ./fairway.yml',
  '--fleet CWD/fairway.yml',
  '--fleet fairway.yml --rollouts CWD/rollouts.yml',
  '--fleet CWD/link/fairway.yml --rollouts CWD/rollouts.yml',
  '--rollouts rollouts.yaml',
])
  test(`a cluster has its own file with ${flags}`, async () => {
    const cwd = repository({ ...fleet, 'rollouts.yml': all('1-25-2'), 'rollouts.yaml': all('1-25-2') });
    symlinkSync('.', join(cwd, 'link'));
    const args = ['resolve', 'shop', '--cluster', 'test', ...flags.replaceAll('CWD', cwd).split(' ')];
    assert.match((await capture(args, { cwd })).stdout, /1-26-0/);
  });

for (const flags of ['--fleet fairway.yml --from HEAD', '--fleet CWD/fairway.yml --to CWD/rollouts.yml --from HEAD'])
  test(`plan compares two versions of a cluster's own file with ${flags}`, async () => {
    const cwd = repository({ ...fleet, 'rollouts.yml': all('1-25-2') }, { 'test.yml': all('1-25-2'), names: 'shop\n' });
    const args = ['plan', '--cluster', 'test', '--namespaces', 'names', ...flags.replaceAll('CWD', cwd).split(' ')];
    assert.match((await capture(args, { cwd })).stdout, /shop +1-26-0 +1-25-2/);
  });

test('--lock does not replace the lock of a cluster with its own file', async () => {
  const [half, thirds] = ['production: {1-25-2: 50, 1-26-0: 50}', 'production: {1-24-5: 34, 1-25-2: 33, 1-26-0: 33}'];
  const cwd = repository({ ...fleet, 'rollouts.yml': all('1-25-2'), 'test.yml': half }, { 'test.yml': thirds });
  await capture(['plan', '--write-lock'], { cwd });
  const [usual, named] = [
    await capture(['plan'], { cwd }),
    await capture(['plan', '--lock', 'rollouts.lock'], { cwd }),
  ];
  assert.match(usual.stdout, /→ 1-24-5/);
  assert.equal(named.stdout, usual.stdout);
});

test('a move that new namespaces of an exact bucket require is not needless', async () => {
  const cwd = repository({
    'rollouts.yml': 'production: {1-25-2: 50, 1-26-0: 50}',
    'fairway.yml': 'buckets: {production: {mode: exact}}',
    names: 'shop\nads\ncart\nweb\n',
  });
  await capture(['plan', '--from', 'none', '--namespaces', 'names', '--write-lock'], { cwd });
  cpSync(cwd, `${cwd}-old`, { recursive: true });
  appendFileSync(join(cwd, 'names'), 'n4\nn6\n');
  const { stdout, stderr } = await capture(
    ['plan', '--from', `${cwd}-old/rollouts.yml`, '--namespaces', 'names', '--write-lock'],
    { cwd },
  );
  assert.match(stdout, /^[1-9] of 6 namespaces moves?; 0 needless/, stderr);
});

test('plan warns of a tie that the edit adds, but not of an older one', async () => {
  const old = `${all('1-26-0')}".*-staging": {1-26-0: 100}\n`;
  const tied = `${old}billing-.*: {1-25-2: 100}\n`;
  const stderrOf = async (before: string, now: string): Promise<string> =>
    (await capture(['plan'], { cwd: repository({ 'rollouts.yml': before }, { 'rollouts.yml': now }) })).stderr;
  assert.match(await stderrOf(old, tied), /warning: .*billing-staging.*pattern-tie/);
  assert.doesNotMatch(await stderrOf(tied, `shop: {1-25-2: 100}\n${tied}`), /pattern-tie/);
});

test('a list of findings that is cut begins with its errors, and has each code', () => {
  const chore = { code: 'proxy-pinned', severity: 'warning', message: 'chore' } as const;
  const list = problemList([
    ...Array.from({ length: 300 }, () => chore),
    { code: 'revision-unserved', severity: 'warning', message: 'outage' },
    { code: 'pattern-tie', severity: 'error', message: 'tie' },
  ]);
  assert.match(list, /\n\n- ❌ tie\n- ⚠️ chore\n- ⚠️ outage\n[^]*102 more/);
});

test('with a plain file as the old version, a second run keeps the lock, and warns', async () => {
  const cwd = repository({
    'before.yml': 'production: {1-25-2: 70, 1-26-0: 30}',
    'rollouts.yml': 'production: {1-25-2: 50, 1-26-0: 50}',
    'rollouts.lock': 'fairway-lock 1\n\nbucket "production"\n  slots 1-25-2*2000 1-26-0*3000 1-25-2*5000\n',
  });
  const write = async () => {
    const { stderr } = await capture(['plan', '--from', 'before.yml', '--write-lock'], { cwd });
    return [readFileSync(join(cwd, 'rollouts.lock'), 'utf8'), stderr.includes('old-version-unknown')];
  };
  const [lock, warns] = await write();
  assert.deepEqual([warns, await write()], [false, [lock, true]]);
});

test('a reverse edit needs its lock, and --write-lock keeps that', async () => {
  const lock = (slots: string): string => `fairway-lock 1\n\nbucket "production"\n  slots ${slots}\n`;
  const [earlier, later] = [lock('1-26-0*2000 1-25-2*8000'), lock('1-26-0*2000 1-25-2*6000 1-26-0*2000')];
  const cwd = repository(
    { 'rollouts.yml': 'production: {1-25-2: 60, 1-26-0: 40}', 'rollouts.lock': later },
    { 'rollouts.yml': 'production: {1-25-2: 80, 1-26-0: 20}' },
  );
  assert.match((await capture(['plan'], { cwd })).stderr, /go back to 1-25-2 are not those .*other-way-back/);
  writeFileSync(join(cwd, 'rollouts.lock'), earlier);
  const { code, stderr } = await capture(['plan', '--write-lock', '--strict'], { cwd });
  assert.deepEqual([code, readFileSync(join(cwd, 'rollouts.lock'), 'utf8')], [1, earlier], stderr);
});

test('the old version of several clusters can come from a pipe', async () => {
  const cwd = repository({ 'rollouts.yml': all('1-25-2'), 'fairway.yml': 'clusters: {eu: {exclude: [a]}, us: {}}' });
  execFileSync('mkfifo', ['old.yml'], { cwd });
  const writing = writeFile(join(cwd, 'old.yml'), all('1-25-2'));
  assert.match((await capture(['plan', '--from', 'old.yml'], { cwd })).stdout, /^Nothing moves in 2 clusters/);
  await writing;
});

test('in an exact bucket, a lock of an abandoned edit has needless moves, and is not kept', async () => {
  const names = Array.from({ length: 20 }, (_, index) => `n${index}\n`).join('');
  const cwd = repository({ 'fairway.yml': 'buckets: {production: {mode: exact}}', names });
  const edit = (old: number): void =>
    writeFileSync(join(cwd, 'rollouts.yml'), `production: {1-25-2: ${old}, 1-26-0: ${100 - old}}`);
  const plan = async (from: string, ...flags: readonly string[]): Promise<string> =>
    (await capture(['plan', '--from', from, '--namespaces', 'names', ...flags], { cwd })).stdout;
  edit(50);
  await plan('none', '--write-lock');
  const lock = readFileSync(join(cwd, 'rollouts.lock'), 'utf8');
  // The names are not in the order of their slots.
  const swapped = lock.replace(/^(?! +slots).*/gm, (line) =>
    line.replace(/1-2[56]-[20]/g, (each) => (each === '1-25-2' ? '1-26-0' : '1-25-2')),
  );
  writeFileSync(join(cwd, 'rollouts.lock'), swapped);
  cpSync(cwd, `${cwd}-old`, { recursive: true });
  edit(10);
  await plan(`${cwd}-old/rollouts.yml`, '--write-lock');
  edit(40);
  assert.match(await plan(`${cwd}-old/rollouts.yml`), /^14 of 20 namespaces move; 12 needless/);
  assert.match(await plan(`${cwd}-old/rollouts.yml`, '--write-lock'), /^2 of 20 namespaces move; 0 needless/);
});

for (const [history, restoresLock, warns] of [
  ['20,80 0,50,50 0,30,70 0,0,50,50 0,0,20,80', true, false],
  ['40,60 10,60,30 10,10,80', false, true],
  ['40,60 10,60,30 10,10,80', true, false],
  ['80,20 60,40', false, false],
] as const)
  test(`after ${history}, the reverse edit ${restoresLock ? 'with' : 'without'} its lock ${warns ? 'warns' : 'does not warn'}`, async () => {
    const [folders, edits]: [string[], string[]] = [[], history.split(' ')];
    for (const edit of edits) {
      const [cwd, last] = [mkdtempSync(join(top, 'edit-')), folders.at(-1)];
      const shares = edit.split(',').map((share, index) => `1-2${index}-0: ${share}`);
      writeFileSync(join(cwd, 'rollouts.yml'), `production: {${shares.join(', ')}}`);
      await capture(['plan', '--from', last === undefined ? 'none' : join(last, 'rollouts.yml'), '--write-lock'], {
        cwd,
      });
      folders.push(cwd);
    }
    const [cwd = '', last = ''] = folders.slice(-2);
    if (!restoresLock) cpSync(join(last, 'rollouts.lock'), join(cwd, 'rollouts.lock'));
    const { stderr } = await capture(['plan', '--from', join(last, 'rollouts.yml')], { cwd });
    assert.equal(stderr.includes('other-way-back'), warns, stderr);
  });

for (const flags of [[], ['--cluster', 'canary']])
  test(`a cluster that returns to the shared file does not change its lock: ${flags.join(' ')}`, async () => {
    const lock = (slots: string): string => `fairway-lock 1\n\nbucket "production"\n  slots ${slots}\n`;
    const [halves, shared] = ['production: {1-25-2: 50, 1-26-0: 50}', lock('1-26-0*5000 1-25-2*5000')];
    const own = { 'canary.yml': halves, 'canary.lock': lock('1-25-2*5000 1-26-0*5000') };
    const clusters = 'clusters: {canary: {rollouts: canary.yml}, eu: {}}';
    const cwd = repository({ ...own, 'fairway.yml': clusters, 'rollouts.yml': halves, 'rollouts.lock': shared });
    writeFileSync(join(cwd, 'fairway.yml'), 'clusters: {canary: {}, eu: {}}');
    assert.match(
      (await capture(['plan', '--write-lock', ...flags], { cwd })).stderr,
      /wrote rollouts.lock[^]*follows the lock of other/,
    );
    assert.equal(readFileSync(join(cwd, 'rollouts.lock'), 'utf8'), shared);
  });

test('new namespaces of an exact bucket cause no needless moves', async () => {
  const names = (length: number): string => Array.from({ length }, (_, i) => `team${i + 1}\n`).join('');
  const shares = (last: number): string => `production: {1-24-0: 20, 1-25-0: ${80 - last}, 1-26-0: ${last}}`;
  const exact = 'buckets: {production: {mode: exact}}';
  const first = repository({ 'fairway.yml': exact, 'rollouts.yml': shares(10), ns: names(12) });
  const write = ['plan', '--namespaces', 'ns', '--write-lock'];
  await capture([...write, '--from', 'none'], { cwd: first });
  const lock = readFileSync(join(first, 'rollouts.lock'), 'utf8');
  const cwd = repository({ 'fairway.yml': exact, 'rollouts.yml': shares(10), 'rollouts.lock': lock, ns: names(13) });
  writeFileSync(join(cwd, 'rollouts.yml'), shares(30));
  assert.match((await capture(write, { cwd })).stdout, /; 0 needless/);
});

for (const list of [['--namespaces', 'ns'], []])
  test(`a bucket keeps its slots when its pattern changes: ${list.join(' ')}`, async () => {
    const rollouts = (pattern: string): string => `${all('1-25-2')}"${pattern}": {1-25-2: 50, 1-26-0: 50}\n`;
    const slots = '  slots 1-26-0*2500 1-25-2*5000 1-26-0*2500\n';
    const ns = Array.from({ length: 20 }, (_, i) => `ns${i}\n`).join('');
    const lock = `fairway-lock 1\n\nbucket "ns.*"\n${slots}`;
    const cwd = repository(
      { 'rollouts.yml': rollouts('ns.*'), 'rollouts.lock': lock, ns },
      { 'rollouts.yml': rollouts('(ns|dev).*') },
    );
    const planned = () => capture(['plan', '--namespaces', 'ns'], { cwd });
    assert.match((await planned()).stderr, /needless-moves/);
    await capture(['plan', '--write-lock', ...list], { cwd });
    assert.ok(readFileSync(join(cwd, 'rollouts.lock'), 'utf8').includes(`"(ns|dev).*"\n${slots}`));
    assert.match((await planned()).stdout, /^Nothing moves/);
  });

test("validate checks a cluster's own file alone, if --rollouts names it", async () => {
  const settings = `${fleet['fairway.yml']}buckets: {"a.*": {mode: exact}}`;
  const cwd = repository({ ...fleet, 'fairway.yml': settings, 'rollouts.yml': `${all('1-25-2')}"a.*": {1-25-2: 100}` });
  const { code, stderr } = await capture(['validate', '--rollouts', 'test.yml', '--strict'], { cwd });
  assert.deepEqual([code, stderr], [0, 'test.yml: 1 bucket, no problems\n']);
});

test('no other pattern takes istio-system from its own line', async () => {
  for (const pattern of ['.*-(system|infra)', 'istio-syst.*']) {
    const cwd = repository({
      'rollouts.yml': `${all('1-25-2')}istio-system: {1-26-0: 100}\n"${pattern}": {1-25-2: 100}`,
    });
    assert.match((await capture(['resolve', 'istio-system'], { cwd })).stdout, /1-26-0/);
    assert.equal((await capture(['validate', '--strict'], { cwd })).code, 0);
  }
});

test('two buckets keep their slots when both patterns change, and their merger has no needless moves', async () => {
  const rollouts = (...patterns: string[]): string =>
    all('1-25-2') + patterns.map((each) => `"${each}": {1-25-2: 50, 1-26-0: 50}\n`).join('');
  const lock =
    'fairway-lock 1\n\nbucket "a.*"\n  slots 1-26-0*5000 1-25-2*5000\n\nbucket "b.*"\n  slots 1-25-2*5000 1-26-0*5000\n';
  const ns = Array.from({ length: 10 }, (_, i) => `a${i}\nb${i}\n`).join('');
  const cwd = repository(
    { 'rollouts.yml': rollouts('a.*', 'b.*'), 'rollouts.lock': lock, ns },
    { 'rollouts.yml': rollouts('a.+', 'b.+') },
  );
  const write = async () => (await capture(['plan', '--write-lock', '--namespaces', 'ns'], { cwd })).stdout;
  await capture(['plan', '--write-lock'], { cwd });
  assert.match(await write(), /^Nothing moves/);
  writeFileSync(join(cwd, 'rollouts.yml'), rollouts('[ab].*'));
  assert.match(await write(), /^10 of 20 namespaces move; 0 needless/);
});

test('an exact bucket with another pattern needs the moves that its counts require', async () => {
  const files = (pattern: string) => ({
    'fairway.yml': `buckets: {"${pattern}": {mode: exact}}`,
    'rollouts.yml': `${all('1-25-2')}"${pattern}": {1-25-2: 50, 1-26-0: 50}`,
  });
  const cwd = repository(
    { ...files('a.*'), ns: Array.from({ length: 40 }, (_, i) => `a${i}\n`).join('') },
    files('a.+'),
  );
  const { stdout } = await capture(['plan', '--write-lock', '--namespaces', 'ns'], { cwd });
  assert.match(stdout, /^\d+ of 40 namespaces move; 0 needless/);
});

for (const [what, clusters, flags, expected] of [
  ['starts', '{eu: {rollouts: test.yml}, test: {rollouts: test.yml}}', [], /\neu +1 of 1 .* 1-25-2 → 1-26-0/],
  [
    'starts',
    '{eu: {rollouts: test.yml}, test: {rollouts: test.yml}}',
    ['--cluster', 'eu', '--from', 'HEAD:test.yml'],
    /shop +1-25-2 +1-26-0/,
  ],
  ['stops', '{eu: {}, test: {}}', [], /shop +1-26-0 +1-25-2/],
] as const)
  test(`${['plan --to FILE', ...flags].join(' ')} shows the moves of a cluster that ${what} using the file`, async () => {
    const cwd = repository(
      { ...fleet, 'rollouts.yml': all('1-25-2'), names: 'shop\n' },
      { 'fairway.yml': `clusters: ${clusters}` },
    );
    assert.match(
      (await capture(['plan', '--to', 'test.yml', '--namespaces', 'names', ...flags], { cwd })).stdout,
      expected,
    );
  });

for (const us of ['{}', '{exclude: [legacy]}'])
  test(`with a second cluster ${us}, a snapshot without a name gets a warning, and --forget is an error`, async () => {
    const cwd = repository({
      'rollouts.yml': 'production: {1-25-2: 50, 1-26-0: 50}',
      'fairway.yml': `buckets: {production: {mode: exact}}\nclusters: {eu: {}, us: ${us}}`,
      'eu.json': JSON.stringify({ version: 1, namespaces: [{ name: 'shop' }], workloads: [] }),
      names: 'shop\nonly-in-us\n',
    });
    await capture(['plan', '--from', 'none', '--namespaces', 'names', '--write-lock'], { cwd });
    const args = ['plan', '--from', 'none', '--snapshot', 'eu.json', '--write-lock'];
    assert.match((await capture(args, { cwd })).stderr, /\[cluster-missing\]/);
    assert.match((await capture([...args, '--forget'], { cwd })).stderr, /--forget would drop namespaces/);
    assert.match(readFileSync(join(cwd, 'rollouts.lock'), 'utf8'), /only-in-us/);
  });

test('the table of several clusters counts the pods that are left from earlier edits', async () => {
  const workloads = [
    { namespace: 'shop', kind: 'Deployment', name: 'web', revision: '1-25-2', running: { '1-25-2': 2 } },
  ];
  const cluster = { namespaces: [{ name: 'shop' }], workloads };
  const cwd = repository({
    ...fleet,
    'rollouts.yml': all('1-25-2'),
    'all.json': JSON.stringify({ version: 1, clusters: { eu: cluster, test: cluster } }),
  });
  const { stdout } = await capture(['plan', '--snapshot', 'all.json'], { cwd });
  assert.match(stdout, /\neu .* nothing\ntest .* nothing; 2 pods left from earlier edits\n/);
});

for (const name of ['fairway.yml', 'fairway.yaml', 'rollouts.lock'])
  test(`${name} must not be a link to a device`, async () => {
    const cwd = repository({ 'rollouts.yml': all('1-25-2') });
    symlinkSync('/dev/null', join(cwd, name));
    const { code, stderr } = await capture(['plan'], { cwd });
    assert.match(stderr, /it is a link to a device or a pipe/);
    assert.equal(code, 2);
  });
