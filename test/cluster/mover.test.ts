// `fairway mover serve` with moto as EC2, and a real API server with Istio's types. The replicas use the installed account.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, type TestContext, test } from 'node:test';
import { EC2, type RunInstancesRequest } from '@aws-sdk/client-ec2';
import { ec2Cloud } from '../../src/adapters/cloud/ec2.ts';
import type { Connection } from '../../src/adapters/kube/connect.ts';
import { type HostReport, reportPort } from '../../src/core/vm/host/index.ts';
import { isUpdating, type Tags, tagKeys } from '../../src/core/vm/updates/index.ts';
import { cloudContract } from '../contract/cloud.ts';
import { startComputeEngine } from '../contract/compute-engine.ts';
import { apply, clusterDown, clusterUp, fairway, kubectl, runRig, until } from './kube.ts';
import { startMoto } from './moto.ts';
import { startMover } from './mover-process.ts';

const folder = mkdtempSync(join(tmpdir(), 'fairway-mover-'));
const region = 'eu-west-1';
const flags = ['--machines', `ec2:${region}`, '--cluster', 'eu', '--config', folder];
const machineTags = { [tagKeys.group]: 'default/web', [tagKeys.cluster]: 'eu', [tagKeys.revision]: '1-25-2' };
const serve = ['mover', 'serve', ...flags];
let connection: Connection;
let stopMoto = (): void => {};

before(async () => {
  stopMoto = await startMoto();
  connection = await clusterUp();
  runRig('istio', '1-25-2');
  kubectl(['create', 'namespace', 'fairway-system']);
  setTarget('1-25-2');
  const { stdout } = await fairway('mover', 'manifests', '--image', 'example.test/fairway', '--config', folder);
  kubectl(['apply', '--validate=strict', '-f', '-'], stdout);
});
after(() => {
  stopMoto();
  clusterDown(connection);
  rmSync(folder, { recursive: true });
});

async function runInstance(ec2: EC2, tags: Tags, more: Partial<RunInstancesRequest> = {}): Promise<string> {
  const list = Object.entries(tags).map(([key, value]) => ({ Key: key, Value: value }));
  const started = await ec2.runInstances({
    ImageId: 'ami-1',
    MinCount: 1,
    MaxCount: 1,
    MetadataOptions: { InstanceMetadataTags: 'enabled' },
    TagSpecifications: [{ ResourceType: 'instance', Tags: list }],
    ...more,
  });
  return started.Instances?.[0]?.InstanceId ?? '';
}

cloudContract('EC2', async () => {
  const ec2 = new EC2({ region: 'us-east-1' });
  await ec2.stopInstances({ InstanceIds: [await runInstance(ec2, { [tagKeys.group]: 'shop/web' })] });
  return {
    cloud: ec2Cloud('us-east-1', { pageSize: 5 }),
    create: (tags) => runInstance(ec2, tags),
    tagsOf: async (id) => {
      const instance = (await ec2.describeInstances({ InstanceIds: [id] })).Reservations?.[0]?.Instances?.[0];
      assert.equal(instance?.MetadataOptions?.InstanceMetadataTags, 'enabled');
      return Object.fromEntries((instance.Tags ?? []).map((tag) => [tag.Key ?? '', tag.Value ?? '']));
    },
  };
});

test('an instance that cannot read its tags has no revision until its first update', async () => {
  const [ec2, cloud] = [new EC2({ region: 'us-west-2' }), ec2Cloud('us-west-2')];
  const id = await runInstance(ec2, machineTags, { MetadataOptions: { InstanceMetadataTags: 'disabled' } });
  const revisions = async () => (await cloud.list()).map(({ tags }) => tags[tagKeys.revision]);
  await cloud.setTags(id, { [tagKeys.rollout]: '1-26-0@2026-01-01T00:00:00Z' }, new AbortController().signal);
  assert.deepEqual(await revisions(), [undefined]);
  await cloud.setTags(id, { [tagKeys.revision]: '1-25-2' }, new AbortController().signal);
  assert.deepEqual(await revisions(), ['1-25-2']);
});

/** What the mxagent of each address reports. */
const reports = new Map<string, HostReport>();
const addresses = ['127.77.0.11', '127.77.0.12', '127.77.0.13'] as const;

async function startMachines(t: TestContext): Promise<void> {
  const ec2 = new EC2({ region });
  const network = { CidrBlock: '127.77.0.0/24' };
  const subnet = await ec2.createSubnet({ ...network, VpcId: (await ec2.createVpc(network)).Vpc?.VpcId });
  for (const address of addresses) {
    await runInstance(ec2, machineTags, { SubnetId: subnet.Subnet?.SubnetId, PrivateIpAddress: address });
    registerMachine(t, address);
  }
}

const annotations = {
  'istio.io/autoRegistrationGroup': 'web',
  'istio.io/workloadController': 'istiod-1-25-2-5d8f7c9b6-x2k4p',
};

function registerMachine(t: TestContext, address: string): void {
  apply({
    apiVersion: 'networking.istio.io/v1',
    kind: 'WorkloadEntry',
    metadata: { name: address, annotations },
    spec: { address },
  });
  const server = createServer((_, response) => response.end(JSON.stringify(reports.get(address))));
  server.listen(reportPort, address);
  t.after(() => server.close());
}

/** Waits until one machine is being updated to the revision, and lets it report the result. */
async function finishUpdate(revision: string, report: HostReport = { isIdle: true, serving: revision }): Promise<void> {
  const cloud = ec2Cloud(region);
  await until(
    `an update to ${revision}`,
    async () => {
      const [machine, other] = (await cloud.list()).filter(
        (each) =>
          isUpdating(each) &&
          each.tags[tagKeys.revision] === revision &&
          reports.get(each.address)?.requested !== revision,
      );
      assert.equal(other, undefined);
      if (machine !== undefined) reports.set(machine.address, { ...report, requested: revision });
      return machine !== undefined;
    },
    500,
  );
}

const setTarget = (revision: string): void =>
  writeFileSync(join(folder, 'rollouts.yml'), `production: {${revision}: 100}\n`);

test('machines are updated one at a time, also if the leader is killed; a failure stops them, and one edit takes them back', async (t) => {
  await startMachines(t);
  setTarget('1-26-0');
  writeFileSync(join(folder, 'fairway.yml'), 'mover: {machines: {spread: 0, stopAfterFailures: 1}}\n');
  assert.match((await fairway(...serve, '--dry-run')).stderr, /no injector of the cluster serves 1-26-0/);
  runRig('istio', '1-26-0');
  const { stdout, stderr } = await fairway(...serve, '--dry-run');
  assert.match(stdout, /\n3 machines: 3 waiting[^]*default\/web +1-25-2 → 1-26-0/, stderr);
  const first = startMover(t.signal, ...flags, '--interval', '200ms');
  await first.logs('update begins');
  const second = startMover(t.signal, ...flags, '--interval', '200ms');
  await second.logs('waiting for the Lease');
  first.child.kill('SIGKILL');
  await finishUpdate('1-26-0');
  await finishUpdate('1-26-0', { isIdle: true, failed: { revision: '1-26-0', because: 'no roots' } });
  await second.logs('no further update begins');
  await second.logs('has failed: no roots');
  const stuck = /default\/WorkloadGroup\/web .*machine-stuck +no further update begins/;
  await until('the group in the status', async () => stuck.test((await fairway('status', '--config', folder)).stdout));
  setTarget('1-25-2');
  await finishUpdate('1-25-2');
  await finishUpdate('1-25-2');
  await until('all machines are back', async () => (await fairway(...serve, '--dry-run')).status === 0);
  await runInstance(new EC2({ region }), { ...machineTags, [tagKeys.group]: 'default/client' });
  await until('a machine without an entry among the uses', async () =>
    /default\/WorkloadGroup\/client +1 VM/.test(
      (await fairway('revision', 'check', '1-25-2', '--config', folder)).stdout,
    ),
  );
  second.child.kill('SIGTERM');
  assert.deepEqual(await once(second.child, 'exit'), [0, null]);
});

test('a machine of Compute Engine is updated, and keeps its SSH keys', async (t) => {
  const { env, create, tagsOf } = await startComputeEngine(t);
  Object.assign(process.env, env);
  const id = await create({ ...machineTags, 'ssh-keys': 'key' });
  registerMachine(t, '127.0.0.1');
  setTarget('1-26-0');
  writeFileSync(join(folder, 'fairway.yml'), 'mover: {machines: {spread: 0}}\n');
  const ownFlags = ['--machines', 'gce:p', '--cluster', 'eu', '--config', folder];
  startMover(t.signal, ...ownFlags, '--interval', '200ms');
  await until('the new tag', async () => (await tagsOf(id))[tagKeys.revision] === '1-26-0');
  reports.set('127.0.0.1', { isIdle: true, requested: '1-26-0', serving: '1-26-0' });
  const dryRun = () => fairway('mover', 'serve', ...ownFlags, '--dry-run');
  await until('the old istiod', async () => /but connected last to the istiod of 1-25-2/.test((await dryRun()).stderr));
  const istiod = 'istio.io/workloadController=istiod-1-26-0-5d8f7c9b6-x2k4p';
  kubectl(['annotate', '--overwrite', 'workloadentry', '127.0.0.1', istiod]);
  await until('the end', async () => (await dryRun()).status === 0);
  assert.equal((await tagsOf(id))['ssh-keys'], 'key');
});
