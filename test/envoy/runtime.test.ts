// Bun and Node must both have the features that the agent needs. The agent is built with Bun. If a new version of Bun
// fails these tests, the agent can be built with Node's single executable instead, without changes.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { bunBinary, envoyBinary } from './parts.ts';

const probe = fileURLToPath(new URL('runtime-probe.ts', import.meta.url));

for (const [name, runtime] of [
  ['Node', () => process.execPath],
  ['Bun', () => bunBinary()],
] as const) {
  test(`${name} has the features that the agent needs`, () => {
    const output = execFileSync(runtime(), [probe, envoyBinary()], { encoding: 'utf8' });
    const { rssMb, ...report } = JSON.parse(output) as { readonly rssMb: number } & Readonly<Record<string, string>>;
    assert.ok(Object.keys(report).length >= 9);
    assert.deepEqual(
      Object.entries(report).filter(([, result]) => result !== 'ok'),
      [],
    );
    assert.ok(rssMb < 150, `${rssMb} MB after a transfer of 50 MB: back-pressure does not work`);
  });
}

test("the tests of the host's gRPC pass on Bun", () => {
  const { status, stderr } = spawnSync(bunBinary(), ['test', './src/adapters/node/grpc/'], { encoding: 'utf8' });
  assert.equal(status, 0, stderr);
  assert.match(stderr, /\b2\d pass/);
});

test("the tests of the host's DNS sockets pass on Bun", () => {
  const { status, stderr } = spawnSync(bunBinary(), ['test', './src/adapters/node/messages.test.ts'], {
    encoding: 'utf8',
  });
  assert.equal(status, 0, stderr);
  assert.match(stderr, /\b1[2-9] pass/);
});
