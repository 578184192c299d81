import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { capture } from '../../testing/capture.ts';

async function run(mover: string, flags: string, more = '') {
  const cwd = mkdtempSync(join(tmpdir(), 'fairway-mover-manifests-'));
  writeFileSync(join(cwd, 'rollouts.yml'), 'production: {1-26-0: 100}\n');
  writeFileSync(join(cwd, 'fairway.yml'), `mover: {${mover}}\n${more}`);
  const args = `mover manifests --image a ${flags}`.trim().split(' ');
  return await capture(args, { cwd }).finally(() => rmSync(cwd, { recursive: true }));
}

for (const [mover, flags, ways] of [
  ['pace: off', '', []],
  ['pace: off', '--proxy-image b', ['in-place']],
  ['pace: now, ways: [replace]', '', ['replace']],
  ['pace: now, ways: [in-place, replace]', '--proxy-image b', ['in-place', 'replace']],
] as const)
  test(`mover manifests ${flags} with ${mover} gives rights for [${ways.join()}], after their policy`, async () => {
    const { code, stdout } = await run(mover, flags);
    assert.equal(code, 0);
    assert.deepEqual([...new Set(stdout.match(/(?<=fairway-mover-)(?:in-place|replace)/g))], ways);
    assert.equal(/kind: ValidatingAdmissionPolicyBinding.*kind: ServiceAccount/s.test(stdout), ways.length > 0);
  });

test('mover manifests warns if clusters have their own rules and none is named', async () => {
  const clusters = 'clusters: {eu: {exclude: [shop]}}\n';
  assert.match((await run('', '', clusters)).stderr, /cluster-unknown/);
  assert.equal((await run('', '--cluster eu', clusters)).stderr, '');
  assert.match(
    (await run('', '', 'clusters: {eu: {proxiesPerMinute: 10}}\n')).stderr,
    /proxiesPerMinute.*cluster-unknown/,
  );
});

test('the way replace may list what a new pod could lose', async () => {
  const { stdout } = await run('pace: now, ways: [replace]', '');
  for (const type of ['envoyfilters', 'virtualservices', 'httproutes', 'statefulsets'])
    assert.ok(stdout.includes(type), type);
});

test('mover manifests passes its flags on to the mover and its account', async () => {
  const { stdout } = await run(
    '',
    '-n mesh --proxy-image b --cluster eu --machines ec2:a gce:b --dry-run --account-annotation a=b=c d=e',
  );
  assert.match(stdout, /--machines=ec2:a\s+- --machines=gce:b\s+- --dry-run\s+- --watch/);
  assert.match(stdout, /annotations:\s+a: b=c\s+d: e/);
  assert.doesNotMatch(stdout, /fairway-system/);
});

for (const [flags, message] of [
  ['', /no image is allowed\n.*--proxy-image/],
  ['--image=', /Give an image/],
  ['--machines folder:a', /Give ec2:REGION or gce:PROJECT/],
  ['--proxy-image b --machines ec2:a', /--machines needs --cluster/],
  ['--account-annotation a', /Give KEY=VALUE/],
] as const)
  test(`mover manifests ${flags} with a pace is an error`, async () => {
    const { code, stdout, stderr } = await run('pace: 7d', flags);
    assert.deepEqual({ code, stdout }, { code: 2, stdout: '' });
    assert.match(stderr, message);
  });

test('a dry run of the mover needs images even if the pace is off, because it checks each move', async () => {
  assert.match((await run('pace: off', '--dry-run')).stderr, /--proxy-image/);
});

for (const way of ['in-place', 'replace'])
  test(`the way ${way} may get a namespace`, async () => {
    const { stdout } = await run(`pace: now, ways: [${way}]`, '--proxy-image b');
    assert.match(stdout, /- namespaces\s+verbs:\s+- get/);
  });
