import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { startKey } from '../../core/sidecar/handover/index.ts';
import { gatewayNameKey, injectionStatusKey, movedProxyKey, moverKey, replacedKey } from '../../core/workload/index.ts';
import { capture } from '../testing/capture.ts';
import { injectors, listText, namespace, pod } from '../testing/mesh-objects.ts';

const cwd = mkdtempSync(join(tmpdir(), 'fairway-metadata-'));
after(() => rmSync(cwd, { recursive: true }));
writeFileSync(join(cwd, 'rollouts.yml'), 'production: {1-26-0: 100}\n');
writeFileSync(join(cwd, 'fairway.yml'), 'ownerLabel: team\nexclude: [tools]\n');

const run = (command: string, ...objects: readonly object[]) =>
  capture([...command.split(' '), '--manifests', '-'], {
    cwd,
    stdin: listText(...injectors.slice(0, 1), namespace('shop', { team: '' }), ...objects),
  });

function barePod(revision: string, more: object = {}, labels: object = {}): object {
  const annotations = { [injectionStatusKey]: JSON.stringify({ revision }), ...more };
  return { ...pod('shop/a', '', revision), metadata: { namespace: 'shop', name: 'a', annotations, labels } };
}

const long = 'x'.repeat(250_000);
const validate = new Ajv2020().compile(JSON.parse(readFileSync('schemas/progress.json', 'utf8')));
for (const [title, object] of Object.entries({
  'the revision constructor': barePod('constructor'),
  'the revision __proto__': barePod('__proto__'),
  'a long revision': barePod(long),
  'an owner without a name': pod('shop/a', 'Job/', '1-25-2'),
  'a long owner': pod('shop/a', `${long}/${long}`, '1-25-2'),
  'a former Deployment without a name': barePod('1-25-2', { [replacedKey]: '{"deployment":""}' }),
  'a long former Deployment': barePod('1-25-2', { [replacedKey]: `{"deployment":"${long}"}` }),
  'a Gateway without a name': barePod('1-25-2', {}, { [gatewayNameKey]: '' }),
  'a move that has begun': barePod('1-25-2', { [moverKey]: 'moving', [movedProxyKey]: '{"revision":"1-26-0"}' }),
  'a bridge that has not started': barePod('1-25-2', { [startKey]: '}', [movedProxyKey]: '{"revision":"1-26-0"}' }),
}))
  test(`a pod with ${title} has not moved, and the progress is valid and small`, async () => {
    const { stdout } = await run('status -o json', object);
    assert.ok(validate(JSON.parse(stdout)), JSON.stringify(validate.errors));
    assert.ok(stdout.length < 3000);
    assert.notEqual(JSON.parse(stdout).state, 'finished');
  });

const proxy = { revision: '1-26-0', image: 'proxy' };
for (const [title, annotations, code] of [
  ['is moving', { [moverKey]: 'moving' }, 1],
  ['is bridged', { [moverKey]: 'bridged' }, 1],
  ['is going back', { [movedProxyKey]: JSON.stringify({ ...proxy, from: proxy }) }, 1],
  ['has moved to another image', { [movedProxyKey]: JSON.stringify({ ...proxy, image: 'new', from: proxy }) }, 0],
] as const)
  test(`revision check exits with ${code} if a pod of another revision ${title}`, async () => {
    assert.equal((await run('revision check 1-25-2', barePod('1-26-0', annotations))).code, code);
  });

for (const [title, call, annotations, expected] of [
  ['has not finished', 'id', {}, [1, ['move-unfinished']]],
  ['has finished', undefined, {}, [0, []]],
  ['has left to the mover', 'id', { [moverKey]: 'bridged' }, [1, ['move-unfinished']]],
] as const)
  test(`status exits with ${expected[0]} for a pod that \`fairway move\` ${title}`, async () => {
    const record = JSON.stringify({ ...proxy, from: { revision: '1-25-2', image: 'old' }, drained: 'c1', call });
    const { code, stdout } = await run(
      'status -o json',
      barePod('1-25-2', { ...annotations, [movedProxyKey]: record }),
    );
    const progress: { readonly stragglers: readonly { readonly because: string }[] } = JSON.parse(stdout);
    assert.ok(validate(progress), JSON.stringify(validate.errors));
    assert.deepEqual([code, progress.stragglers.map(({ because }) => because)], expected);
  });

test('a hold in an excluded namespace does not use its revision', async () => {
  const data = { revision: '1-25-2', until: '2999-01-01T00:00:00Z' };
  const hold = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace: 'tools', name: 'fairway-hold' }, data };
  assert.equal((await run('revision check 1-25-2', barePod('1-26-0'), hold)).code, 0);
});

test('the next sidecar matters also in a namespace that has only the pods of an operator', async () => {
  const labels = { 'istio.io/rev': '1-25-2', 'pod-security.kubernetes.io/enforce': 'baseline' };
  const newer = JSON.parse(JSON.stringify(injectors[0]).replaceAll('1-25-2', '1-26-0'));
  const old = JSON.parse(JSON.stringify(injectors[0]).replaceAll('1-26-0', '1-25-2'));
  const stdin = listText(newer, old, namespace('kafka', labels), pod('kafka/k-0', 'StrimziPodSet/k', '1-25-2'));
  const { stderr } = await capture(['status', '--label-commands', '--manifests', '-'], { cwd, stdin });
  assert.match(stderr, /whether Pod Security in kafka accepts the next sidecar/);
});

test('status works with an ownerLabel that objects inherit', async () => {
  writeFileSync(join(cwd, 'fairway.yml'), 'ownerLabel: constructor\n');
  const { code, stderr } = await run('status -o wide', pod('shop/a', 'Job/a', '1-25-2'));
  assert.notEqual(code, 70, stderr);
});
