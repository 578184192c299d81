// istiod chooses the address family of a proxy's configuration by the addresses that its agent finds.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { addIpv6Interface, asMachine } from '../../src/apps/agent/vm/trial.ts';

const source = new URL('../../src/adapters/node/addresses.ts', import.meta.url);
const print = `import('${source}').then(({ addresses }) => console.log(addresses().join()))`;

for (const [ofMachine, expected] of [
  [['2001:db8::7'], '2001:db8::7'],
  [['2001:db8::7', '203.0.113.7'], ''],
] as const)
  test(`the trial of a machine with ${ofMachine.join(' and ')} finds ${expected || 'no address'}`, () => {
    const trial = ['unshare', '--net', 'sh', '-ec', `${addIpv6Interface}; exec "$0" -e "$1"`, process.execPath, print];
    const [shell = '', ...args] = asMachine(ofMachine);
    assert.equal(execFileSync(shell, [...args, ...trial], { encoding: 'utf8' }).trim(), expected);
  });
