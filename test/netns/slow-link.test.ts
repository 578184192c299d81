// Each connection loses its first SYN, and so takes a second. The second address of the server has no route.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { bunBinary } from '../envoy/parts.ts';

const client = join(import.meta.dirname, 'slow-link-client.ts');
const steps = [
  'ip link set lo up',
  // Names resolve only in the families that the machine has.
  'ip address add 192.0.2.1/32 dev lo',
  'mount --bind "$0" /etc/hosts',
  'iptables -A INPUT -p tcp --syn -m statistic --mode nth --every 2 --packet 0 -j DROP',
  'exec "$1" "$2"',
];

for (const [name, runtime] of [
  ['Node', () => process.execPath],
  ['Bun', () => bunBinary()],
] as const)
  test(`on ${name}, clients wait for a slow address although the name has another one`, (t) => {
    const folder = mkdtempSync(join(tmpdir(), 'fairway-slow-'));
    t.after(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, 'hosts'), '127.0.0.1 far.test\n198.51.100.1 far.test\n');
    const args = ['-nm', 'sh', '-c', steps.join(' && '), join(folder, 'hosts'), runtime(), client];
    assert.equal(execFileSync('unshare', args, { encoding: 'utf8', timeout: 60_000 }), 'UNIMPLEMENTED answer 200');
  });
