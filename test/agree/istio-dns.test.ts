// Compares Istio's DNS proxy with ours: both get the same name table and the same messages. Every difference is a bug,
// except those listed here.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { before, test } from 'node:test';
import type { MessageText } from '../../src/core/sidecar/dns/testing/message-text.ts';
import { bunBinary } from '../envoy/parts.ts';
import { namespace } from '../netns/namespace.ts';
import { goProgram } from '../rig/build.ts';

let program = '';
before(() => {
  program = goProgram('agree/istio-inject/dns');
});

interface Line {
  readonly what: string;
  readonly theirs: MessageText | null;
  readonly ours: MessageText | null;
}

/** Intended differences, by message. */
const intended: Readonly<Record<string, string>> = {
  'udp db-2.headless.shop.svc.cluster.local. A':
    'a host has this name, so ours returns its address; Istio returns that of the short name db-2.headless with the search domain appended',
  'udp Mixed.shop.svc.cluster.local. A': 'the same, because Istio finds hosts only if they are written in lower case',
  'udp mixed.shop.svc.cluster.local. A': 'the same',
};

for (const [runtime, address, parallel] of [
  ['node', '127.0.0.8:15053', false],
  ['bun', '127.0.0.8:15053', true],
  ['node', '127.0.0.8:53', false],
] as const) {
  test(`${runtime} at ${address}${parallel ? ', servers in parallel' : ''}: answers as Istio's`, (t) => {
    const ns = namespace(t, {
      'resolv.conf': 'nameserver 127.0.0.1\nnameserver 127.0.0.2\nsearch shop.svc.cluster.local svc.cluster.local\n',
    });
    const driver = join(import.meta.dirname, 'dns-side-by-side.ts');
    const binary = runtime === 'node' ? process.execPath : bunBinary();
    const { status, output } = ns.run(binary, driver, program, ...address.split(':'), String(parallel));
    assert.equal(status, 0, output);
    const lines = output
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Line);
    assert.ok(lines.length > 200);
    const different = lines.filter(
      ({ theirs, ours }) => JSON.stringify(comparable(theirs)) !== JSON.stringify(comparable(ours)),
    );
    const unintended = different.filter(({ what }) => intended[what] === undefined);
    assert.deepEqual(unintended, [], `${unintended.length} of ${lines.length} differ`);
    assert.deepEqual(
      Object.keys(intended).filter((what) => !different.some((line) => line.what === what)),
      [],
    );
  });
}

/** Ignores the random order of addresses. Of a truncated answer only their number is compared. */
function comparable(message: MessageText | null): unknown {
  if (message === null) return message;
  const { flags, answers } = message;
  return { ...message, answers: flags.includes('TC') ? answers.length : answers.toSorted() };
}
