import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type SecretSources, secretsFrom } from './secrets.ts';

for (const [path, isNamed] of [
  ['/etc/ssl/certs/ca-certificates.crt', false],
  ['/etc/ssl/certs//ca-certificates.crt', true],
] as const)
  test(`${path} ${isNamed ? 'counts' : 'does not count'} as a file of a tenant`, () => {
    const names: (string | undefined)[] = [];
    const files = { roots: (_path: string, name?: string) => void names.push(name) };
    secretsFrom({ files } as SecretSources).get(`file-root:${path}`);
    assert.deepEqual(names, [isNamed ? `file-root:${path}` : undefined]);
  });
