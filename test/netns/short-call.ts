// Runs in a network namespace with interception. `ADDRESS PORT client|server` makes one connection, which that side closes first,
// and prints the kernel's tables.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { connectionTables } from '../../src/core/sidecar/proxy/index.ts';

const [, , host = '', port = '', closer] = process.argv;
const server = createServer().listen(port === '80' ? 15_001 : Number(port), '0.0.0.0');
await once(server, 'listening');
const client = connect({ host, port: Number(port) }).resume();
const [accepted] = (await once(server, 'connection')) as [Socket];
(closer === 'client' ? client : accepted).end();
await Promise.all([once(client, 'close'), once(accepted.resume(), 'close')]);
process.stdout.write(connectionTables.map((file) => readFileSync(file, 'utf8')).join(''));
server.close();
