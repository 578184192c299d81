// One machine has one fault after the other, while it receives and sends requests.
import assert from 'node:assert/strict';
import { type ChildProcess, execFileSync, spawnSync } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { until } from '../envoy/scene.ts';
import type { Machine } from './machine.ts';
import { ports } from './ports.ts';
import { assertNothingLost, startScript } from './scripts.ts';
import { failsAfterTrial, Site } from './site.ts';

interface Scene {
  readonly site: Site;
  readonly machine: Machine;
  /** The state folder. */
  readonly disk: string;
  /** None of them may lose a request. */
  readonly clients: ChildProcess[];
}

/** Each step continues where the one before has ended. */
const steps: Readonly<Record<string, (scene: Scene) => Promise<void> | void>> = {
  'a second daemon ends with exit code 3': ({ machine }) => {
    assert.equal(machine.inside.run(...machine.mxagent, 'run').status, 3);
  },
  'a daemon that was killed while idle finds the proxy, and replaces a killed agent': async ({ machine }) => {
    await machine.killDaemon();
    await machine.logs(/connecting to the control plane/);
    await machine.killAgent();
  },
  'from here on, the status port and DNS always answer': async ({ machine, clients }) => {
    await until(
      'the status port',
      () => machine.inside.run('curl', '-sf', '--noproxy', '*', `127.0.0.1:${ports.status}/healthz/ready`).status === 0,
    );
    clients.push(await startScript(machine.inside, 'agent-client.ts', ports.status, 'cart.test'));
  },
  'a full disk changes nothing': async ({ machine, disk }) => {
    assert.throws(() => writeFileSync(join(disk, 'full'), Buffer.alloc(diskBytes)), /ENOSPC/);
    machine.setTag('1-26-0');
    await machine.logs(/cannot write the state/);
    const { downloadError = '', ...rest } = machine.report();
    assert.deepEqual(rest, { requested: '1-25-2', serving: '1-25-2', isIdle: true, crashes: 1 });
    assert.match(downloadError, /ENOSPC/);
  },
  'metadata with a wrong signature is not used': async ({ site, machine, disk }) => {
    const file = join(site.folder, 'store/metadata/timestamp.json');
    const signed = readFileSync(file, 'utf8');
    writeFileSync(file, signed.replace(/"expires": ?"2/, '"expires":"3'));
    site.setStoreFault('short');
    rmSync(join(disk, 'full'));
    await machine.logs(/cannot download 1-26-0: .*signed/);
    writeFileSync(file, signed);
  },
  'a server that lies about the length gets nothing installed': async ({ site, machine, disk }) => {
    await machine.killDaemon(); // the next one does not wait
    await machine.logs(/cannot download 1-26-0: .*sent only/);
    site.setStoreFault('endless');
    await machine.killDaemon();
    await machine.logs(/now verifying[^]*cannot download 1-26-0: .*sent a wrong/);
    site.setStoreFault('hang');
    assert.deepEqual(globSync(['versions/*', 'cache/*.part'], { cwd: disk }), ['versions/1-25-2']);
  },
  'a daemon that was killed while the server hangs continues the download': async ({ site, machine, disk }) => {
    site.storeLog = '';
    await machine.killDaemon();
    await until('a download', () => site.storeLog !== '');
    await until('half a download', () => globSync(`${disk}/cache/*.part`).some((file) => statSync(file).size > 0));
    site.setStoreFault('');
    site.storeLog = '';
    await machine.killDaemon();
    await until('the second half', () => /from byte [1-9]/.test(site.storeLog));
  },
  'a daemon that is killed in each further state finishes the change': async ({ machine }) => {
    for (const state of ['verifying', 'staged', 'testing', 'joining', 'draining']) {
      await machine.logs(new RegExp(`now ${state}`));
      await machine.killDaemon();
    }
    await machine.serves('1-26-0');
  },
  'a tag that flaps in each state leaves one proxy, of its last revision': async ({ machine }) => {
    for (const state of ['testing', 'joining', 'draining']) {
      machine.setTag('1-25-2');
      await machine.logs(new RegExp(`now ${state}.*1-25-2`));
      machine.setTag('1-26-0');
      await machine.logs(/now idle/);
      await machine.reports('1-26-0');
    }
    await until('one proxy', () => machine.status().proxies.length === 1);
    assert.equal(machine.status().proxies[0]?.revision, '1-26-0');
  },
  'a revision that fails after its trial leaves the old proxy running': async ({ machine }) => {
    const { proxies } = machine.status();
    machine.setTag('1-27-0');
    // It may have registered the machine at its control plane, so the old proxy registers it again.
    await machine.logs(/1-27-0 failed[^]*connecting to the control plane/);
    assert.deepEqual([machine.report().failed?.revision, machine.status().proxies], ['1-27-0', proxies]);
  },
  'the trial had the highest OOM score, and the proxy after it had the usual one': ({ site }) => {
    const usual = readFileSync('/proc/self/oom_score_adj', 'utf8');
    assert.equal(readFileSync(join(site.folder, 'scores'), 'utf8'), `1000\n${usual}`);
  },
  'a tag that changes while intercept.sh fails leaves the old proxy running': async ({ machine }) => {
    const { proxies } = machine.status();
    machine.setTag('1-28-0');
    await machine.logs(/these rules are wrong/);
    machine.setTag('1-26-0');
    await machine.logs(/1-28-0 failed: .*intercept.sh/);
    await until('one proxy', () => machine.status().proxies.length === 1);
    assert.deepEqual([machine.report().serving, machine.status().proxies], ['1-26-0', proxies]);
  },
};

const diskBytes = 2 ** 20;

test('a single machine loses no request during faults', async (t) => {
  const site = new Site(t);
  await site.start();
  await site.publish('1-25-2', '1.39.3');
  await site.publish('1-26-0', '1.40.0');
  await site.publish('1-27-0', '1.40.0', failsAfterTrial(join(site.folder, 'scores')));
  await site.publish('1-28-0', '1.40.0', { 'intercept.sh': '#!/bin/sh\necho these rules are wrong\nexit 1\n' });
  const disk = mountDisk(t);
  const machine = await site.addMachine({
    env: { MXAGENT_STATE_FOLDER: disk, ISTIO_META_DNS_CAPTURE: 'true', CAPTURE_ALL_DNS: 'true' },
    wrapper: ['sh', '-c', 'umask 077 && exec "$@"', 'sh'], // as on a hardened machine
  });
  machine.setTag('1-25-2');
  await machine.serves('1-25-2');
  const clients = await Promise.all([site.startClient(100), machine.startClient(100)]);
  for (const [title, step] of Object.entries(steps)) {
    t.diagnostic(`${Math.round(process.uptime())} s: ${title}`);
    await step({ site, machine, disk, clients });
  }
  await Promise.all(clients.map((client) => assertNothingLost(t, client)));
});

function mountDisk(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'fairway-vm-disk-'));
  t.after(() => {
    spawnSync('umount', ['--lazy', folder]);
    rmSync(folder, { recursive: true });
  });
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${diskBytes}`, 'tmpfs', folder]);
  return folder;
}
