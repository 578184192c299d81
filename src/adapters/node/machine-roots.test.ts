import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { rootCertificates } from 'node:tls';

/** Runs in its own process, because the roots belong to a whole process. */
const script = `
  import tls from 'node:tls';
  import { trustMachineRoots } from '${new URL('machine-roots.ts', import.meta.url).href}';
  tls.setDefaultCACertificates([tls.rootCertificates[0]]);
  trustMachineRoots();
  process.stdout.write(String(tls.getCACertificates().length));`;

test("the machine's roots are added to those of the runtime", (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'fairway-roots-'));
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'roots.pem'), rootCertificates[1] ?? '');
  const env = { SSL_CERT_FILE: join(folder, 'roots.pem'), SSL_CERT_DIR: join(folder, 'none') };
  assert.equal(execFileSync(process.execPath, ['--input-type=module', '-e', script], { env, encoding: 'utf8' }), '2');
});
