import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseSecretName, type RequestedSecret } from './secret-name.ts';

const rows: readonly (readonly [name: string, resource: RequestedSecret | 'malformed'])[] = [
  ['default', { kind: 'workload' }],
  ['ROOTCA', { kind: 'roots' }],
  ['rootca', { kind: 'workload' }],
  ['', { kind: 'workload' }],
  ['file-cert:/etc/c.pem~/etc/k.pem', { kind: 'key-pair', certificate: '/etc/c.pem', key: '/etc/k.pem' }],
  ['file-cert:c~k~m', 'malformed'],
  ['file-cert:c', 'malformed'],
  ['file-cert:~k', 'malformed'],
  ['file-root:/etc/r.pem', { kind: 'root-file', path: '/etc/r.pem' }],
  ['file-root:system', { kind: 'system-roots' }],
  ['file-root:a~b', 'malformed'],
  ['file-root:', 'malformed'],
];
for (const [name, resource] of rows)
  test(`the secret ${JSON.stringify(name)}`, () => {
    const found = parseSecretName(name);
    if (resource === 'malformed') assert.equal(found.kind, 'malformed');
    else assert.deepEqual(found, resource);
  });

test('the name of a secret in files has at most 512 characters', () => {
  const kinds = ['file-root:', 'file-cert:c~', 'other'].flatMap((start) =>
    [512, 513].map((length) => parseSecretName(start.padEnd(length, '/')).kind),
  );
  assert.deepEqual(kinds, ['root-file', 'malformed', 'key-pair', 'malformed', 'workload', 'workload']);
});
