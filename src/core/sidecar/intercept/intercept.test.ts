import assert from 'node:assert/strict';
import { test } from 'node:test';
import { canonicalRule } from './canonical.ts';
import { addMissingRules, type Change, reconcileRules, removeRules } from './change.ts';
import { type InterceptConfig, type InterceptFlags, interceptConfig } from './config.ts';
import { interceptRules, type Ruleset } from './rules.ts';
import { parseSavedRules, type SavedRules } from './saved-rules.ts';
import { defaultFlags } from './testing/default-flags.ts';

const network = { addresses: ['10.0.0.1'], nameservers: ['10.0.0.53', 'fd00::53'] };

function configOf(flags: Partial<InterceptFlags>, addresses: readonly string[] = network.addresses): InterceptConfig {
  const { config, problems } = interceptConfig({ ...defaultFlags, ...flags }, { ...network, addresses });
  assert.deepEqual(problems, []);
  return config;
}

const settled: readonly (readonly [flags: Partial<InterceptFlags>, expected: Partial<InterceptConfig>])[] = [
  [{}, { uids: ['1337'], gids: ['1337'], dns: 'off', families: ['v4'], mode: 'REDIRECT' }],
  [
    { gid: '', uid: '1,2' },
    { uids: ['1', '2'], gids: ['1', '2'] },
  ],
  [
    { inboundPorts: '*', inboundPortsExcluded: '1,2,' },
    { inboundPorts: 'all', inboundPortsExcluded: ['1', '2'] },
  ],
  [
    { outboundPortsExcluded: '0,30000:30100,80-90,22:22,:100,60000:' },
    { outboundPortsExcluded: ['0', '30000:30100', '80:90', '22', '0:100', '60000:65535'] },
  ],
  [{ outboundRanges: '*' }, { outboundRanges: { v4: 'all', v6: 'all' } }],
  [{ outboundRanges: '10.0.0.0/8, fd00::/8' }, { outboundRanges: { v4: ['10.0.0.0/8'], v6: ['fd00::/8'] } }],
  [{ redirectDns: true }, { dns: { v4: ['10.0.0.53'], v6: ['fd00::53'] } }],
  [{ redirectDns: true, captureAllDns: true }, { dns: 'all' }],
  [{ mode: 'TPROXY' }, { mode: 'TPROXY' }],
];
for (const [flags, expected] of settled) {
  test(`interception configured by ${JSON.stringify(flags)}`, () => {
    const config = configOf(flags);
    assert.deepEqual({ ...config, ...expected }, config);
  });
}

test('rules for IPv6 are needed if the first address is IPv6, or with dual stack any', () => {
  assert.deepEqual(configOf({}, ['fd00::1', '10.0.0.1']).families, ['v4', 'v6']);
  assert.deepEqual(configOf({}, ['10.0.0.1', 'fd00::1']).families, ['v4']);
  assert.deepEqual(configOf({ dualStack: true }, ['10.0.0.1', 'fd00::1']).families, ['v4', 'v6']);
  assert.deepEqual(configOf({}, []).families, ['v4']);
});

test('all invalid flags are reported at once', () => {
  const { problems } = interceptConfig(
    {
      ...defaultFlags,
      uid: 'a b',
      inboundPorts: '1:2:3,1:70000,70000,9:8,x',
      outboundRanges: '10.0.0/8,10.0.0.300/8,10.0.0.0/33,fd00::/129',
      outboundRangesExcluded: '*',
      interfacesExcluded: 'a/b',
      mode: 'MAGIC',
      loopback: 'lo',
    },
    network,
  );
  assert.deepEqual(problems.map(({ message }) => message).sort(), [
    'ISTIO_OUTBOUND_IPV4_LOOPBACK_CIDR: invalid value "lo"',
    'istio-exclude-interfaces: invalid value "a/b"',
    'istio-inbound-interception-mode: invalid value "MAGIC"',
    ...['1:2:3', '1:70000', '70000', '9:8', 'x'].map((port) => `istio-inbound-ports: invalid value "${port}"`),
    ...['10.0.0.0/33', '10.0.0.300/8', '10.0.0/8', 'fd00::/129'].map(
      (range) => `istio-service-cidr: invalid value "${range}"`,
    ),
    'istio-service-exclude-cidr: invalid value "*"',
    'proxy-uid: invalid value "a b"',
  ]);
});

const equal: readonly (readonly [one: string, other: string, same: boolean])[] = [
  ['-p tcp --dport 15008 -j RETURN', '-p tcp -m tcp --dport 15008 -j RETURN', true],
  ['-j MARK --set-mark 1337', '-j MARK --set-xmark 0x539/0xffffffff', true],
  ['-j CONNMARK --save-mark', '-j CONNMARK --save-mark --nfmask 0xffffffff --ctmask 0xffffffff', true],
  ['-p udp -j REDIRECT --to-port 15053', '-p udp -j REDIRECT --to-ports 15053', true],
  [
    '-p tcp -j TPROXY --on-port 15006 --tproxy-mark 1337/0xffffffff',
    '-p tcp -j TPROXY --on-port 15006 --on-ip 0.0.0.0 --tproxy-mark 0x539/0xffffffff',
    true,
  ],
  ['-d 127.0.0.1/8 -j RETURN', '-d 127.0.0.0/8 -j RETURN', true],
  ['-d 10.0.0.1 -j RETURN', '-d 10.0.0.1/32 -j RETURN', true],
  ['-d ::127.0.0.53/128 -j RETURN', '-d ::7f00:35/128 -j RETURN', true],
  ['-d fd00:0::1/64 -j RETURN', '-d fd00::/64 -j RETURN', true],
  ['-m conntrack --ctstate ESTABLISHED,RELATED -j X', '-m conntrack --ctstate RELATED,ESTABLISHED -j X', true],
  ['-o lo ! -d 127.0.0.1/32 -j X', '! -d 127.0.0.1/32 -o lo -j X', true],
  ['-d 127.0.0.1/32 -j X', '! -d 127.0.0.1/32 -j X', false],
  ['-p tcp -j REDIRECT --to-ports 15001', '-p tcp -j REDIRECT --to-ports 15006', false],
  ['-d 10.0.0.0/8 -j X', '-d 10.0.0.0/9 -j X', false],
  ['-j CONNMARK --save-mark --nfmask 0xff', '-j CONNMARK --save-mark', false],
];
for (const [one, other, same] of equal) {
  test(`rules ${same ? 'equal' : 'differ'}: ${one} | ${other}`, () => {
    assert.equal(canonicalRule(one) === canonicalRule(other), same);
  });
}

const desired = interceptRules(
  configOf({ inboundPorts: '*', inboundPortsExcluded: '15020,15021,15090', outboundRanges: '*' }),
  'v4',
);

/** Executes the input of iptables-restore. */
class FakeKernel {
  readonly tables = new Map<string, Map<string, string[]>>();

  constructor(saved = '') {
    for (const [table, chains] of parseSavedRules(saved))
      this.tables.set(table, new Map([...chains].map(([name, rules]) => [name, [...rules]])));
  }

  get saved(): SavedRules {
    return this.tables;
  }

  restore(text: string): void {
    let chains = new Map<string, string[]>();
    for (const line of text.split('\n').filter(Boolean)) {
      const [word = '', name = '', ...rest] = line.split(' ');
      const rules = chains.get(name) ?? [];
      if (word.startsWith('*')) {
        chains =
          this.tables.get(word.slice(1)) ??
          new Map([
            ['PREROUTING', []],
            ['OUTPUT', []],
          ]);
        this.tables.set(word.slice(1), chains);
      } else if (word.startsWith(':')) chains.set(word.slice(1), []);
      else if (word === '-A') rules.push(rest.join(' '));
      else if (word === '-I') rules.splice(Number(rest[0]) - 1, 0, rest.slice(1).join(' '));
      else if (word === '-D') rules.splice(found(rules.indexOf(rest.join(' '))), 1);
      else if (word === '-X')
        assert.ok(
          chains.get(name)?.length === 0 && chains.delete(name) && !this.leadsTo(chains, name),
          `${name} is in use`,
        );
      if (['-A', '-I'].includes(word)) assert.ok(chains.has(name), `there is no chain ${name}`);
    }
  }

  private leadsTo(chains: ReadonlyMap<string, readonly string[]>, name: string): boolean {
    return [...chains.values()].flat().some((rule) => rule.endsWith(`-j ${name}`));
  }
}

function found(index: number): number {
  assert.notEqual(index, -1, 'the rule to delete does not exist');
  return index;
}

function canonical(
  tables: ReadonlyMap<string, ReadonlyMap<string, readonly (string | { text: string })[]>>,
): Record<string, string[]> {
  return Object.fromEntries(
    [...tables]
      .flatMap(([table, chains]) =>
        [...chains].map(
          ([name, rules]) =>
            [
              `${table} ${name}`,
              rules.map((rule) => canonicalRule(typeof rule === 'string' ? rule : rule.text)),
            ] as const,
        ),
      )
      .filter(([, rules]) => rules.length > 0)
      .sort(([a], [b]) => (a < b ? -1 : 1)),
  );
}

function restoreOf(change: Change): string {
  assert.ok(change.kind === 'restore', JSON.stringify(change));
  return change.text;
}

function full(rules: Ruleset = desired): FakeKernel {
  const machine = new FakeKernel();
  machine.restore(restoreOf(addMissingRules(rules, machine.saved)));
  return machine;
}

test('all rules are added to an empty machine, and a second run changes nothing', () => {
  const machine = full();
  assert.deepEqual(canonical(machine.tables), canonical(desired));
  assert.deepEqual(addMissingRules(desired, machine.saved), { kind: 'none' });
  assert.deepEqual(reconcileRules(desired, machine.saved), { kind: 'none' });
});

test('any missing rule is added at its position', () => {
  const complete = full();
  for (const [table, chains] of complete.tables)
    for (const [name, rules] of chains)
      for (const index of rules.keys()) {
        const machine = full();
        machine.tables.get(table)?.get(name)?.splice(index, 1);
        machine.restore(restoreOf(addMissingRules(desired, machine.saved)));
        assert.deepEqual(canonical(machine.tables), canonical(desired), `${table} ${name} ${index}`);
      }
});

test('rules of other programs in built-in chains stay, and Istio’s rules are in order around them', () => {
  const machine = new FakeKernel(
    '*nat\n:PREROUTING - [0:0]\n:OUTPUT - [0:0]\n-A PREROUTING -i cni0 -j ACCEPT\n-A OUTPUT -j KUBE\nCOMMIT\n',
  );
  const rules = interceptRules(
    configOf({ inboundPorts: '*', virtualInterfaces: 'eth1', outboundRanges: '*', interfacesExcluded: 'nic' }),
    'v4',
  );
  machine.restore(restoreOf(addMissingRules(rules, machine.saved)));
  assert.deepEqual(machine.tables.get('nat')?.get('PREROUTING'), [
    '-i eth1 -j ISTIO_REDIRECT',
    '-i eth1 -j RETURN',
    '-i cni0 -j ACCEPT',
    '-i nic -j RETURN',
    '-p tcp -j ISTIO_INBOUND',
  ]);
  machine.restore(restoreOf(removeRules(rules, machine.saved)));
  assert.deepEqual(canonical(machine.tables), {
    'nat OUTPUT': ['-j KUBE'],
    'nat PREROUTING': ['-i cni0 -j ACCEPT'].map(canonicalRule),
  });
});

const contradictions: readonly (readonly [what: string, change: (machine: FakeKernel) => void, message: RegExp])[] = [
  [
    'another redirect port',
    ({ tables }) => tables.get('nat')?.set('ISTIO_REDIRECT', ['-p tcp -j REDIRECT --to-ports 9']),
    /nat ISTIO_REDIRECT: -p tcp -j REDIRECT --to-ports 9/,
  ],
  [
    'a duplicate rule',
    ({ tables }) => tables.get('nat')?.get('ISTIO_REDIRECT')?.push('-p tcp -j REDIRECT --to-ports 15001'),
    /nat ISTIO_REDIRECT: order/,
  ],
  [
    'another order',
    ({ tables }) =>
      tables.get('nat')?.set('ISTIO_INBOUND', tables.get('nat')?.get('ISTIO_INBOUND')?.toReversed() ?? []),
    /nat ISTIO_INBOUND: order/,
  ],
  [
    'a chain of another configuration',
    ({ tables }) => tables.get('nat')?.set('ISTIO_OUTPUT_DNS', []),
    /nat ISTIO_OUTPUT_DNS/,
  ],
  [
    'a table of another configuration',
    ({ tables }) => tables.set('mangle', new Map([['ISTIO_DIVERT', ['-j ACCEPT']]])),
    /mangle ISTIO_DIVERT/,
  ],
  [
    'a jump of another configuration',
    ({ tables }) => tables.get('nat')?.get('PREROUTING')?.push('-p udp -j ISTIO_INBOUND'),
    /nat PREROUTING: -p udp/,
  ],
  ['a duplicate jump', ({ tables }) => tables.get('nat')?.get('OUTPUT')?.push('-j ISTIO_OUTPUT'), /nat OUTPUT: order/],
];
for (const [what, change, message] of contradictions) {
  test(`${what} is a conflict, which reconcile replaces and clean-up removes`, () => {
    const machine = full();
    change(machine);
    const conflict = addMissingRules(desired, machine.saved);
    assert.ok(conflict.kind === 'conflict');
    assert.match(conflict.conflicts.join('\n'), message);
    machine.restore(restoreOf(reconcileRules(desired, machine.saved)));
    assert.deepEqual(canonical(machine.tables), canonical(desired));
    change(machine);
    machine.restore(restoreOf(removeRules(desired, machine.saved)));
    assert.deepEqual(canonical(machine.tables), {});
    assert.deepEqual(removeRules(desired, machine.saved), { kind: 'none' });
  });
}

test("reconcile keeps Istio's jumps between the rules of other programs", () => {
  const machine = full(interceptRules(configOf({ inboundPorts: '80' }), 'v4'));
  const chains = ['PREROUTING', 'OUTPUT'];
  for (const name of chains) {
    machine.tables.get('nat')?.get(name)?.unshift('-j EARLY');
    machine.tables.get('nat')?.get(name)?.push('-j DOCKER');
  }
  machine.restore(restoreOf(reconcileRules(desired, machine.saved)));
  for (const name of chains) {
    const own = (desired.get('nat')?.get(name) ?? []).map(({ text }) => text);
    assert.deepEqual(machine.tables.get('nat')?.get(name), ['-j EARLY', ...own, '-j DOCKER']);
  }
});

test('clean-up removes the rules of TPROXY too, even if the configuration has changed', () => {
  const machine = full(interceptRules(configOf({ inboundPorts: '*', mode: 'TPROXY', redirectDns: true }), 'v4'));
  const printed = [...machine.tables].map(
    ([table, chains]) => [table, new Map([...chains].map(([name, rules]) => [name, rules.map(asPrinted)]))] as const,
  );
  const saved = new Map(printed);
  const again = new FakeKernel();
  for (const [table, chains] of saved)
    again.tables.set(table, new Map([...chains].map(([name, rules]) => [name, [...rules]])));
  again.restore(restoreOf(removeRules(desired, again.saved)));
  assert.deepEqual(canonical(again.tables), {});
});

function asPrinted(rule: string): string {
  return rule
    .replace(/--mark (\d+)/, (_, mark: string) => `--mark 0x${Number(mark).toString(16)}`)
    .replace('--set-mark 1338', '--set-xmark 0x53a/0xffffffff');
}
