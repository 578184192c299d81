import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ruleFlags, withAccess } from './with-access.ts';

const flags = "--kubeconfig k --context 'eu $&'";
for (const [hint, expected] of [
  ['run: kubectl label namespace a b=c # unless', `run: kubectl ${flags} label namespace a b=c # unless`],
  ['istioctl tag set a --revision b', `istioctl ${flags} tag set a --revision b`],
  ['`fairway doctor`, or fairway move -n a', `\`fairway doctor ${flags}\`, or fairway move ${flags} -n a`],
  ["fairway hold release -n a --context 'eu $&'", "fairway hold release --kubeconfig k -n a --context 'eu $&'"],
  ['`fairway mutate`, `fairway mover serve`', '`fairway mutate`, `fairway mover serve`'],
  ['fairway move manifests --help', 'fairway move manifests --help'],
  ['kubectl kustomize FOLDER', 'kubectl kustomize FOLDER'],
] as const)
  test(`only commands that reach a cluster get its flags: ${hint}`, () => {
    assert.equal(withAccess(hint, { kubeconfig: 'k', context: 'eu $&' }), expected);
    assert.equal(withAccess(hint, {}), hint);
  });

for (const [config, isHidden] of [
  ['git::https://token@example.com/mesh.git', true],
  ['ssh://ci:password@example.com/mesh.git', true],
  ['https://example.com/rules.json?sig=secret', true],
  ['ssh://git@example.com/mesh.git?ref=main', false],
] as const)
  test(`a hint ${isHidden ? 'hides' : 'repeats'} the address ${config}`, () => {
    assert.equal(ruleFlags({ config }) === ' --config YOUR_CONFIG_ADDRESS', isHidden);
  });
