// Settings of the connection to the control plane.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readConfig } from '../config.ts';
import { proxyTable } from '../settings/proxy.ts';
import { readTable } from '../settings/table.ts';
import { fakeHost } from '../testing/fake-host.ts';

for (const [interval, timeout, everyMs, timeoutMs] of [
  [undefined, undefined, 30_000, 10_000],
  ['5m', '1m', 300_000, 60_000],
  ['0s', '0s', 10_000, 20_000],
  ['9999h', '9999h', 86_400_000, 86_400_000],
] as const)
  test(`pings with the interval ${interval} and the time-out ${timeout}`, async () => {
    const given = { GRPC_KEEPALIVE_INTERVAL: interval, GRPC_KEEPALIVE_TIMEOUT: timeout };
    const env = { PROXY_CONFIG: '{"customConfigFile":"/b.json"}', ...given };
    const { values: settings } = readTable(proxyTable, [], env);
    const { config } = await readConfig({ settings, role: 'sidecar', env }, fakeHost());
    assert.deepEqual(config?.xds.keepalive, { everyMs, timeoutMs });
  });
