// Wrong arguments of all commands: the error names the file and the reason, and nothing is overwritten.
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { capture } from './testing/capture.ts';

const folder = mkdtempSync(join(tmpdir(), 'fairway-wrong-files-'));
before(() => {
  cpSync('examples/fleet', folder, { recursive: true });
  cpSync('examples/pods/drain.yaml', join(folder, 'pod.yaml'));
  mkdirSync(join(folder, 'folder'));
  writeFileSync(join(folder, 'empty'), '');
  writeFileSync(join(folder, 'notes'), 'keep me\n');
});
after(() => rmSync(folder, { recursive: true }));

const serve = 'admission serve --no-cluster --config . --listen 127.0.0.1:0 --metrics 127.0.0.1:0';
const rows: readonly (readonly [line: string, message: RegExp])[] = [
  ['validate --namespaces empty', /--namespaces empty lists no namespace/],
  ['plan --from rollouts.before.yml --namespaces empty', /--namespaces empty lists no namespace/],
  ['mutate --revision 1-25-2 --mutator folder pod.yaml', /cannot read folder: /],
  ['inject --revision 1-25-2 --template empty pod.yaml', /empty is empty/],
  ['admission manifests --image a --tls-secret a --ca-file folder', /cannot read \S+folder: /],
  [`${serve} --tls-cert folder --tls-key notes`, /cannot read folder: /],
  [`${serve} --tls-cert missing --tls-key notes`, /cannot read missing: /],
  ['validate --rollouts /dev/zero', /\/dev\/zero has more than 268435456 bytes/],
  ['doctor --config notes', /there is no folder notes/],
  ['pod run pod.yaml --image unused=missing', /--image unused=missing: there is no folder \S+missing\n {2}hint: /],
  ['pod run pod.yaml --logs notes --socket socket', /cannot create the folder \S+notes for logs: /],
  ['pod run pod.yaml --logs logs --socket notes', /notes exists and is not a socket/],
  ['pod run pod.yaml --logs logs --socket folder', /folder exists and is not a socket/],
];
for (const [line, message] of rows)
  test(`fairway ${line}: ${message.source}`, async () => {
    const { code, stderr } = await capture(line.split(' '), { cwd: folder, env: { XDG_STATE_HOME: folder } });
    assert.match(stderr, message);
    assert.equal(code, 2);
    assert.equal(readFileSync(join(folder, 'notes'), 'utf8'), 'keep me\n');
  });

test('plan warns of names that no namespace can have', async () => {
  const { stderr } = await capture(['plan', '--from', 'none', '--namespaces', '-'], { cwd: folder, stdin: 'Error!\n' });
  assert.match(stderr, /no namespace can be called "Error!"/);
});
