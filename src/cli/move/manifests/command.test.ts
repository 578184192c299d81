import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { capture } from '../../testing/capture.ts';

const run = (...args: readonly string[]) => capture(['move', ...args]);

test('move manifests prints the policy before the rights that it limits', async () => {
  const { code, stdout, stderr } = await run('manifests', '--image', 'example.test/proxyv2');
  assert.deepEqual({ code, stderr }, { code: 0, stderr: '' });
  assert.deepEqual(
    parseAllDocuments(stdout).map((document) => document.get('kind')),
    [
      'ValidatingAdmissionPolicy',
      'ValidatingAdmissionPolicyBinding',
      'ServiceAccount',
      'ClusterRole',
      'ClusterRoleBinding',
      'Role',
      'RoleBinding',
      'ValidatingAdmissionPolicy',
      'ValidatingAdmissionPolicyBinding',
    ],
  );
  assert.match(stdout, /request\.userInfo\.username == "system:serviceaccount:fairway-system:fairway-move"/);
});

for (const args of [
  ['manifests', '--image', 'a/b', '--namespace', 'platform'],
  ['-n', 'platform', 'manifests', '--image', 'a/b'],
])
  test(`move ${args.join(' ')} uses the namespace for the account and the policy`, async () => {
    const { stdout } = await run(...args);
    assert.match(stdout, /system:serviceaccount:platform:fairway-move/);
    assert.doesNotMatch(stdout, /fairway-system/);
    assert.equal(stdout.match(/namespace: platform$/gm)?.length, 3);
  });

const images: readonly (readonly [allowed: string, image: string, isAllowed: boolean])[] = [
  ['example.test/proxyv2', 'example.test/proxyv2:1', true],
  ['example.test/proxyv2', 'example.test/proxyv2@sha256:1', true],
  ['example.test/proxyv2', 'example.test/proxyv2-other:1', false],
  ['example.test/proxyv2', 'example-test/proxyv2:1', false],
  ['example.test/proxyv2', 'evil.test/example.test/proxyv2:1', false],
  ['example.test/mesh/', 'example.test/mesh/proxyv2:1', true],
  ['example.test/proxyv2:1.25', 'example.test/proxyv2:1.25', true],
  ['example.test/proxyv2:1.25', 'example.test/proxyv2:1.255', false],
  ['[::1]:5000/proxyv2', '[::1]:5000/proxyv2:1', true],
];
for (const [allowed, image, isAllowed] of images)
  test(`--image ${allowed} ${isAllowed ? 'allows' : 'does not allow'} ${image}`, async () => {
    const { stdout } = await run('manifests', '--image', 'other.test/a', allowed);
    const patterns = [...stdout.matchAll(/image\.matches\((".*?")\)/g)].map(
      ([, text = '']) => JSON.parse(text) as string,
    );
    assert.equal(patterns.length, 2);
    for (const pattern of patterns) assert.equal(new RegExp(pattern).test(image), isAllowed);
  });

for (const [args, message] of [
  [[], /--image <prefix\.\.\.>' not specified/],
  [['--image', ''], /Give an image or its beginning/],
  [['--image', 'example.test/*'], /Give an image or its beginning/],
  [['--image', 'a/b', '--to', '1-26-0'], /does not have the flag --to\n.*--help/],
  [['--image', 'a/b', '--dry-run'], /does not have the flag --dry-run/],
] as const)
  test(`move manifests ${args.join(' ')} is an error`, async () => {
    const { code, stdout, stderr } = await run('manifests', ...args);
    assert.deepEqual({ code, stdout }, { code: 2, stdout: '' });
    assert.match(stderr, message);
  });
