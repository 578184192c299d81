import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crlFile } from '../../../core/sidecar/identity/index.ts';
import { fakeHost } from '../testing/fake-host.ts';
import { type SecretSources, secretsFrom } from './secrets.ts';

for (const [path, isNamed] of [
  ['/etc/ssl/certs/ca-certificates.crt', false],
  ['/etc/ssl/certs//ca-certificates.crt', true],
] as const)
  test(`${path} ${isNamed ? 'counts' : 'does not count'} as a file of a tenant`, () => {
    const names: (string | undefined)[] = [];
    const files = { roots: (_path: string, name?: string) => void names.push(name) };
    secretsFrom({ host: fakeHost({}), files } as unknown as SecretSources).get(`file-root:${path}`);
    assert.deepEqual(names, [isNamed ? `file-root:${path}` : undefined]);
  });

test('roots with many names are hashed once', (t) => {
  const host = fakeHost({ files: { [crlFile]: '' } });
  const fingerprint = t.mock.method(host.keys, 'fingerprint');
  const [long, short] = ['long', 'a'].map((pem) => ({ kind: 'roots', pem }));
  const files = { roots: (path: string) => (path === '/long' ? long : short) };
  const secrets = secretsFrom({ host, files, usesCrl: true } as unknown as SecretSources);
  const versions = ['/long', '/a', '//a', '/./a'].map((path) => secrets.get(`file-root:${path}`)?.version);
  assert.deepEqual([new Set(versions).size, fingerprint.mock.callCount()], [2, 2]);
});
