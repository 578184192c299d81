// Calls its own servers by a name with two addresses, with each client of the project, and prints the results.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createServer as createHttp2, type ServerHttp2Stream } from 'node:http2';
import { transport } from '../../src/adapters/kube/transport.ts';
import { connectGrpc } from '../../src/adapters/node/grpc/client.ts';
import { nodeNet } from '../../src/adapters/node/net.ts';

const host = 'far.test';
const grpc = createHttp2().on('stream', (stream: ServerHttp2Stream) =>
  stream.respond({ ':status': 200, 'content-type': 'application/grpc', 'grpc-status': '12' }, { endStream: true }),
);
await once(grpc.listen(8001, '127.0.0.1'), 'listening');
await once(createServer((_request, response) => response.end('{}')).listen(8002, '127.0.0.1'), 'listening');

const channel = connectGrpc({ at: { kind: 'tcp', host, port: 8001 }, tls: undefined, connectTimeoutMs: 20_000 });
const call = await channel.unary('/a/B', new Uint8Array(), { maxBytes: 1, timeoutMs: 20_000 });
const request = await nodeNet.fetch({ method: 'GET', host, port: 8002, path: '/', timeoutMs: 20_000 });
const server = { url: new URL(`http://${host}:8002`), options: () => Promise.resolve({}) };
const { status } = await transport(server).send({ method: 'GET', path: '/' });
process.stdout.write(`${call.kind === 'failed' && call.status.code} ${request.kind} ${status}`, () => process.exit());
