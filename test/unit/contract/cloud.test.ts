// The contract of clouds for a folder, and for a server that follows the reference of Compute Engine. EC2 is in test/cluster/mover.test.ts.
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { folderCloud } from '../../../src/adapters/cloud/folder.ts';
import { cloudContract } from '../../contract/cloud.ts';
import { ComputeEngine, startComputeEngine } from '../../contract/compute-engine.ts';

cloudContract('a folder', async (t) => {
  const top = mkdtempSync(join(tmpdir(), 'fairway-cloud-'));
  t.after(() => rmSync(top, { recursive: true }));
  const facts = { zone: 'a', address: '127.0.0.1' };
  return {
    cloud: folderCloud(top),
    create: async (tags) => {
      const folder = mkdtempSync(join(top, 'vm-'));
      for (const [key, value] of Object.entries({ ...tags, ...facts })) writeFileSync(join(folder, key), value);
      return basename(folder);
    },
    tagsOf: async (id) => {
      const keys = readdirSync(join(top, id)).filter((key) => !(key in facts));
      return Object.fromEntries(keys.map((key) => [key, readFileSync(join(top, id, key), 'utf8').trim()]));
    },
  };
});

cloudContract('Compute Engine', startComputeEngine);

test('metadata that another client has changed meanwhile is not replaced', async (t) => {
  const engine = new ComputeEngine();
  engine.hasOtherWriter = true;
  const { cloud, create } = await startComputeEngine(t, engine);
  await assert.rejects(cloud.setTags(await create({}), { key: 'value' }, t.signal), /HTTP 412/);
});

test('an instance with IPv6 only has that address', async (t) => {
  const engine = new ComputeEngine();
  engine.network = { ipv6Address: 'fd20:0:0:0:0:0:0:1' };
  const { cloud, create } = await startComputeEngine(t, engine);
  await create({ 'mesh-group': 'shop/web' });
  assert.equal((await cloud.list())[0]?.address, 'fd20::1');
});
