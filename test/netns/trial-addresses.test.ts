// istiod chooses the address family of a proxy's configuration by the addresses that its agent finds.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { addIpv6Interface, asMachine } from '../../src/apps/agent/vm/trial.ts';

const source = new URL('../../src/adapters/node/addresses.ts', import.meta.url);
const print = `
  const { addresses } = await import('${source}');
  await dns.promises.lookup('istiod.test', { hints: dns.ADDRCONFIG });
  console.log(addresses().join());`;

const hosts = 'mount -t tmpfs tmpfs /mnt; echo 127.0.0.2 istiod.test > /mnt/hosts; mount --bind /mnt/hosts /etc/hosts';

for (const [ofMachine, expected] of [
  [['2001:db8::7'], '2001:db8::7'],
  [['2001:db8::7', '203.0.113.7'], ''],
] as const)
  test(`the trial of a machine with ${ofMachine.join(' and ')} has ${expected || 'no address'} and resolves istiod`, () => {
    const trial = [
      'unshare',
      '--net',
      '--mount',
      'sh',
      '-ec',
      `ip link set lo up; ${hosts}; ${addIpv6Interface}; exec "$0" -e "$1"`,
      process.execPath,
      print,
    ];
    const [shell = '', ...args] = asMachine(ofMachine);
    assert.equal(execFileSync(shell, [...args, ...trial], { encoding: 'utf8' }).trim(), expected);
  });
