// The proxy of a trial reads the machine's certificate, and gets a new one.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

for (const [isTrial, expected] of [
  [true, 'old\n'],
  [false, 'new\n'],
] as const)
  test(`after a proxy with PROXY_TRIAL=${isTrial}, the machine has the ${expected.trim()} key`, (t) => {
    const folder = mkdtempSync(join(tmpdir(), 'trial-certificates-'));
    t.after(() => rmSync(folder, { recursive: true }));
    const [cwd, certs, start] = [join(folder, 'slot'), join(folder, 'certs'), join(folder, 'start.sh')];
    const key = join(certs, 'key.pem');
    for (const each of [cwd, certs]) mkdirSync(each);
    cpSync('deploy/vm/start.sh', start);
    writeFileSync(key, 'old\n');
    writeFileSync(join(folder, 'discovery-address'), 'mesh.test:15012');
    writeFileSync(join(folder, 'agent'), `#!/bin/sh\ncat ${key}; echo new > ${key}`, { mode: 0o755 });
    const ports = { PROXY_STATUS_PORT: '1', PROXY_ADMIN_PORT: '2' };
    const env = { ...process.env, ...ports, ENVOY_USER: 'root', OUTPUT_CERTS: certs, PROXY_TRIAL: String(isTrial) };
    const { stdout, stderr } = spawnSync('unshare', ['--mount', 'sh', start], { cwd, env, encoding: 'utf8' });
    assert.deepEqual([stdout, stderr, readFileSync(key, 'utf8')], ['old\n', '', expected]);
  });
