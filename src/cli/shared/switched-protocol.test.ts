// No HTTP client hangs if its server answers "101 Switching Protocols".
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { transport } from '../../adapters/kube/transport.ts';
import { getForProbe } from '../../adapters/probe/http.ts';
import { reportPort } from '../../core/vm/host/index.ts';
import type { Cloud } from '../../ports/cloud.ts';
import { type Inputs, machineSources } from '../mover/sources.ts';
import { download } from './download.ts';

const host = '127.0.0.101';
const url = new URL(`http://${host}:${reportPort}/`);
const switched = /switched to another protocol/;

const clients: Readonly<Record<string, readonly [() => Promise<unknown>, RegExp]>> = {
  "a machine's report": [() => machineSources({} as Inputs, {} as Cloud).readReport(host), /^undefined$/],
  'a probe': [() => getForProbe({}, { host, port: reportPort }, 60_000).then(JSON.stringify), switched],
  'a download of the rules': [() => download(url, { env: {} }), switched],
  'a request to the API server': [
    () => transport({ url, options: async () => ({}) }).send({ method: 'GET', path: '/api' }),
    switched,
  ],
};

for (const [name, [ask, expected]] of Object.entries(clients))
  test(`${name} fails`, { timeout: 20_000 }, async (t) => {
    const server = createServer((_, response) =>
      response.writeHead(101, { connection: 'upgrade', upgrade: 'x' }).end(),
    );
    t.after(() => once(server.close(), 'close'));
    await once(server.listen(reportPort, host), 'listening');
    assert.match(String(await ask().catch(String)), expected);
  });
