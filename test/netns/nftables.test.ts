// Interception with nftables and without iptables in real network namespaces: where connections go, second runs,
// changes of the configuration, clean-up.
import assert from 'node:assert/strict';
import { before, test } from 'node:test';
import { debian } from '../rig/build.ts';
import { assertRedirects, intercepted, interceptFlags } from './intercepted.ts';
import { type Namespace, namespace } from './namespace.ts';

before(() => debian(['nftables']));

const native = '--native-nftables';

/** The rules without their counters. */
function ruleset(ns: Namespace): string {
  const { status, output } = ns.run('nft', '--stateless', 'list', 'ruleset');
  assert.equal(status, 0, output);
  return output;
}

test('connections are redirected as with iptables, without rules of iptables', async (t) => {
  const ns = await intercepted(t, native);
  assertRedirects(ns);
  const { output } = ns.run('iptables-nft-save');
  assert.doesNotMatch(output, /ISTIO_/);
});

const configurations: readonly (readonly [what: string, flags: readonly string[]])[] = [
  ['redirect', interceptFlags],
  ['tproxy, dual stack', ['-m', 'TPROXY', '-b', '*', '-i', '*', '--dual-stack']],
  [
    'ports and ranges',
    ['-b', '80,443', '-q', '5432', '-o', '22', '-i', '10.0.0.0/8', '-x', '10.1.0.0/16', '-c', 'pod1'],
  ],
  ['ranges of ports', ['-b', '*', '-d', '0,30000:30100', '-q', '80-90', '-o', '22:22,0:65535']],
  ['all DNS', ['-b', '*', '-i', '*', '--capture-all-dns', '--drop-invalid', '--dual-stack']],
  ['virtual machines', ['-b', '*', '-i', '*', '-k', 'eth1,eth2']],
];
for (const [what, flags] of configurations)
  test(`the kernel accepts the rules, and later runs leave no old rules: ${what}`, (t) => {
    const ns = namespace(t);
    assert.deepEqual(ns.iptables(...flags, native), { status: 0, output: '' });
    const first = ruleset(ns);
    assert.match(first, /table inet istio-proxy-nat/);
    assert.equal(ns.iptables(...flags, native).status, 0);
    assert.equal(ruleset(ns), first);
    assert.equal(ns.iptables('-b', '9', native).status, 0);
    assert.equal(ns.iptables(...flags, native).status, 0);
    assert.equal(ruleset(ns), first);
    assert.equal(ns.iptables(...flags, native, '--cleanup-only').status, 0);
    assert.equal(ruleset(ns), '');
  });

/** The kinds of interception rules in the namespace. */
function kindsOf(ns: Namespace): string {
  const saved = ['legacy', 'nft'].map((variant) => ns.run(`iptables-${variant}-save`).output).join('\n');
  return [/^:ISTIO_/m.test(saved) ? 'iptables' : '', ruleset(ns).includes('istio-proxy') ? 'nftables' : '']
    .join(' ')
    .trim();
}

for (const [first, second, flags, other] of [
  ['iptables', 'nftables', [], [native]],
  ['nftables', 'iptables', [native], []],
] as const)
  test(`rules of ${first} are an error for ${second} until --reconcile replaces them, and the clean-up removes both kinds`, async (t) => {
    const ns = await intercepted(t, ...flags);
    const rulesBefore = ruleset(ns);
    const refused = ns.iptables(...interceptFlags, ...other);
    assert.equal(refused.status, 1);
    assert.match(refused.output, /intercepted by the other kind of rules: nothing was changed/);
    assert.equal(ruleset(ns), rulesBefore);
    assert.equal(ns.iptables(...interceptFlags, ...flags).status, 0, 'a second run with the same kind works');
    assert.equal(ns.iptables(...interceptFlags, ...other, '--reconcile').status, 0);
    assert.equal(kindsOf(ns), second);
    assertRedirects(ns);
    assert.equal(ns.iptables(...flags, '--cleanup-only').status, 0);
    assert.equal(kindsOf(ns), '');
  });

test('the clean-up without --native-nftables also removes these rules', (t) => {
  const ns = namespace(t);
  assert.equal(ns.iptables(...interceptFlags, native).status, 0);
  assert.equal(ns.iptables('--cleanup-only').status, 0);
  assert.doesNotMatch(ruleset(ns), /istio-proxy/);
});
