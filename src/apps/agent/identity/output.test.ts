// OUTPUT_CERTS when a file cannot be written at first.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { logTo } from '../log.ts';
import { fakeHost } from '../testing/fake-host.ts';
import { outputCertificates } from './output.ts';

test('a file that cannot be written is written later; unchanged files are not written again', async () => {
  const host = fakeHost();
  const writes: string[] = [];
  let isFull = true;
  const full = {
    ...host,
    files: {
      ...host.files,
      write: (path: string, content: string | Uint8Array) => {
        writes.push(path);
        return isFull && path.endsWith('chain.pem') ? `${path}: no space left` : host.files.write(path, content);
      },
    },
  };
  const secret = { kind: 'pair', chain: 'C', key: 'K' } as const;
  const secrets = { get: (name: string) => (name === 'default' ? { name, version: '1', secret } : undefined) };
  const log = logTo(host, { json: false, level: 'info' });
  const output = outputCertificates({ folder: '/out', mode: 0o600 }, secrets, { host: full, log });
  output.write();
  assert.deepEqual(writes, ['/out/key.pem', '/out/cert-chain.pem']);
  await host.advance(60_000);
  assert.equal(writes.length, 3, 'only the missing file is written again');
  isFull = false;
  await host.advance(60_000);
  assert.deepEqual([host.written.get('/out/key.pem'), host.written.get('/out/cert-chain.pem')], ['K', 'C']);
  await host.advance(600_000);
  assert.equal(writes.length, 4);
  assert.equal(host.lines.filter((line) => line.includes('no space left')).length, 2);
  isFull = true;
  host.written.delete('/out/cert-chain.pem');
  output.write();
  output.stop();
  await host.advance(600_000);
  assert.equal(writes.length, 5, 'no writes after the stop');
});

for (const failing of ['key.pem', 'cert-chain.pem'])
  test(`the old key and the old chain stay together if ${failing} cannot be written`, () => {
    const files = { '/out/key.pem': 'old key', '/out/cert-chain.pem': 'old chain' };
    const host = fakeHost({ files });
    const write: typeof host.files.write = (path, content) =>
      path.endsWith(failing) ? `${path}: no space left` : host.files.write(path, content);
    const secret = { kind: 'pair', chain: 'C', key: 'K' } as const;
    const secrets = { get: (name: string) => (name === 'default' ? { name, version: '1', secret } : undefined) };
    const log = logTo(host, { json: false, level: 'info' });
    const context = { host: { ...host, files: { ...host.files, write } }, log };
    outputCertificates({ folder: '/out', mode: 0o600 }, secrets, context).write();
    assert.partialDeepStrictEqual(Object.fromEntries(host.written), files);
  });
