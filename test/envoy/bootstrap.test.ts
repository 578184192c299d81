// Every version of Envoy accepts the bootstraps that the agent generates for random environments, and starts with one
// of them, with the node metadata that istiod expects.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, type TestContext, test } from 'node:test';
import * as fc from 'fast-check';
import { runProxy } from '../../src/apps/agent/agent.ts';
import { fakeHost } from '../../src/apps/agent/testing/fake-host.ts';
import { type Environment, environment, filesOf } from '../agree/environments.ts';
import { listener } from '../xds/resources.ts';
import { getOnce } from './load.ts';
import { envoyBinary, envoyVersions } from './parts.ts';
import { runConcurrently } from './run-concurrently.ts';
import { timeLimit, until, waitUntilReady } from './scene.ts';
import { startApp } from './servers.ts';
import { inbound, newMesh, startPlane, startXdsScene } from './xds-scene.ts';

const starts = runConcurrently("starts with the agent's bootstrap");
const folder = mkdtempSync(join(tmpdir(), 'envoy-bootstrap-'));
after(() => rmSync(folder, { recursive: true }));

/** Envoy without Istio's extensions has no peer discovery, and no lightstep tracer. */
function isUpstreams({ env, role, mesh, proxyConfig }: Environment): boolean {
  const discovers =
    role === 'waypoint' ||
    env['PEER_METADATA_DISCOVERY'] === 'true' ||
    /^[1t]/.test(env['ISTIO_META_ENABLE_HBONE'] ?? '');
  return !discovers && !/lightstep|"subjectAltNames":\["/.test(JSON.stringify([mesh, proxyConfig]));
}

async function bootstrapAt(sample: Environment): Promise<string | undefined> {
  const host = fakeHost({ files: filesOf(sample), addresses: sample.addresses });
  const code = runProxy([sample.role], sample.env, host);
  await host.advance(0);
  const text = host.written.get('./etc/istio/proxy/envoy-rev.json');
  host.endEnvoy({ kind: 'code', code: 0 });
  await host.advance(0);
  await code;
  return text;
}

for (const version of envoyVersions) {
  test(`Envoy ${version} accepts the agent's bootstraps for random environments`, { timeout: 120_000 }, async () => {
    const samples = await fc.sample(environment.filter(isUpstreams), {
      seed: envoyVersions.indexOf(version),
      numRuns: 12,
    });
    let accepted = 0;
    for (const sample of samples) {
      const text = await bootstrapAt(sample);
      if (text === undefined) continue; // an environment in which the agent does not start
      const file = join(folder, 'envoy.json');
      writeFileSync(file, text);
      const args = ['--mode', 'validate', '-c', file, '--allow-unknown-static-fields', '-l', 'critical'];
      const { status, stderr } = spawnSync(envoyBinary(version), args, { encoding: 'utf8', timeout: 60_000 });
      assert.equal(status, 0, `${stderr}\n${JSON.stringify(sample)}`);
      accepted++;
    }
    assert.ok(accepted > 6, `${accepted} samples`);
  });

  starts(
    `Envoy ${version} starts with Fairway's bootstrap, gets its configuration, and has the right node`,
    timeLimit,
    async (t) => {
      const mesh = await newMesh();
      const plane = await startPlane(t, mesh);
      const env = {
        POD_NAME: 'web-1',
        POD_NAMESPACE: 'shop',
        INSTANCE_IP: '10.0.0.7',
        ISTIO_META_WORKLOAD_NAME: 'web',
      };
      const config = { customConfigFile: '', terminationDrainDuration: '0.1s' };
      const scene = await startXdsScene(t, { mesh, port: plane.port, version, env, config });
      const { ports } = scene;
      await startApp(t, ports.app);
      plane.set(...inbound(ports));
      await waitUntilReady(scene);
      await getOnce(ports.inbound, '/');
      await getOnce(ports.envoyStatus, '/healthz/ready');
      assert.match(await textAt(ports.prometheus, '/stats/prometheus'), /envoy_cluster_manager_cds_update_success/);
      for (const up of ['..', '%2e%2e'])
        await assert.rejects(getOnce(ports.prometheus, `/stats/prometheus/${up}/${up}/server_info`), /status 404/);
      await getOnce(ports.prometheus, '/stats/prometheus?usedonly');
      const shown = await textAt(ports.admin, '/config_dump');
      assert.match(shown, /"id": "sidecar~10\.0\.0\.7~web-1\.shop~shop\.svc\.cluster\.local"/);
      assert.match(shown, /"cluster": "web\.shop"/);
      const bootstrapFile = join(scene.folder, 'config', 'envoy-rev.json');
      assert.ok(existsSync(bootstrapFile));
      scene.agent.process.kill('SIGTERM');
      assert.equal((await scene.agent.ended).code, 0);
      assert.equal(existsSync(bootstrapFile), false, 'the agent removes its bootstrap');
    },
  );
}

for (const version of envoyVersions)
  starts(
    `Envoy ${version} answers a flood of its health port itself, but only while the proxy is ready`,
    timeLimit,
    async (t) => {
      const mesh = await newMesh();
      const plane = await startPlane(t, mesh);
      const config = { customConfigFile: '', terminationDrainDuration: '60s' };
      const scene = await startXdsScene(t, { mesh, version, port: plane.port, config });
      const { ports, agent } = scene;
      const floodGets = (expected: string) => async () => (await answersTo(ports.envoyStatus)) === expected;
      // Envoy opens its health port also if it has rejected its listeners.
      plane.set(
        ...inbound(ports).slice(0, 2),
        listener('in', { port: ports.inbound, host: 'no-address', routes: 'in', direction: 'inbound' }),
      );
      await until('all requests reach the agent', floodGets('503'));
      plane.set(...inbound(ports));
      await until('Envoy answers some', floodGets('200, 200 local_rate_limited'));
      agent.process.kill('SIGTERM');
      await until('all requests reach the draining agent', floodGets('503'));
    },
  );

starts('an idle connection does not delay the exit after the application has ended', timeLimit, async (t) => {
  assert.equal(await endOfDrain(t, 'GET / HTTP/1.1\r\nHost: a\r\n\r\n', '60s'), 'nothing-active');
});

starts('an HTTP/2 connection delays that exit, because its client may still read a stream', timeLimit, async (t) => {
  const settings = '\0\0\0\x04\0\0\0\0\0';
  // The flags end the headers and the stream. HPACK: GET, http, / and the authority `a`.
  const headers = '\0\0\x06\x01\x05\0\0\0\x01\x82\x86\x84\x01\x01a';
  assert.equal(await endOfDrain(t, `PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n${settings}${headers}`, '3s'), 'deadline');
});

/** Why the agent stops Envoy after /drain and SIGTERM, while a client keeps the connection of this request. */
async function endOfDrain(t: TestContext, request: string, deadline: string): Promise<unknown> {
  const mesh = await newMesh();
  const plane = await startPlane(t, mesh);
  // The agent shares the machine's network here, and would wait for the send queues of other programs.
  const env = { EXIT_ON_ZERO_ACTIVE_CONNECTIONS: 'true', MINIMUM_DRAIN_DURATION: '0s', FAIRWAY_WITHOUT: 'send-queues' };
  const options = { mesh, port: plane.port, config: { customConfigFile: '' } };
  const scene = await startXdsScene(t, { ...options, env: { ...env, FAIRWAY_DRAIN_DEADLINE: deadline } });
  const { ports, agent } = scene;
  await startApp(t, ports.app);
  plane.set(...inbound(ports));
  await waitUntilReady(scene);
  const idle = connect(ports.inbound, '127.0.0.1').on('error', () => undefined);
  t.after(() => idle.destroy());
  idle.write(request, 'latin1');
  await once(idle, 'data');
  // Without this counter, active requests would be cut too.
  assert.match(await textAt(ports.admin, '/stats?usedonly'), /^http\.in.*\.downstream_rq_active: /m);
  await fetch(`http://127.0.0.1:${ports.status}/drain`, { method: 'POST' });
  agent.process.kill('SIGTERM');
  await agent.ended;
  return agent.log().findLast((line) => 'because' in line)?.['because'];
}

/** The different answers to 50 requests at once. */
async function answersTo(port: number): Promise<string> {
  const ask = async (): Promise<string> => {
    const answer = await fetch(`http://127.0.0.1:${port}/healthz/ready`);
    const text = await answer.text();
    return text === 'local_rate_limited' ? `${answer.status} ${text}` : String(answer.status);
  };
  const answers = await Promise.all(Array.from({ length: 50 }, () => ask().catch(String)));
  return [...new Set(answers)].sort().join(', ');
}

async function textAt(port: number, path: string): Promise<string> {
  return (await fetch(`http://127.0.0.1:${port}${path}`)).text();
}
