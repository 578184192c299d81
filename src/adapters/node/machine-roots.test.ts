import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { getCACertificates, rootCertificates, setDefaultCACertificates } from 'node:tls';
import { trustMachineRoots } from './machine-roots.ts';

test("the machine's roots are added to those of the runtime", (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'fairway-roots-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const [ofRuntime = '', ofMachine = ''] = rootCertificates;
  writeFileSync(join(folder, 'roots.pem'), ofMachine);
  Object.assign(process.env, { SSL_CERT_FILE: join(folder, 'roots.pem'), SSL_CERT_DIR: join(folder, 'none') });
  setDefaultCACertificates([ofRuntime]);
  trustMachineRoots();
  assert.equal(getCACertificates().length, 2);
});
