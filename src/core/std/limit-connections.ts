// Limits the number of a server's connections. Beyond the limit, the address with the most connections loses the one that has not sent a
// request for longest. A server that rejected new connections instead could be blocked by idle ones.

/** The parts of Node's sockets and servers that this needs. */
interface Connection {
  readonly remoteAddress?: string | undefined;
  readonly remotePort?: number | undefined;
  readonly destroy: () => unknown;
  readonly on: (event: 'close', listener: () => void) => unknown;
}

interface Server {
  on(event: 'connection', listener: (connection: Connection) => void): unknown;
  on(event: 'request', listener: (request: { readonly socket: Connection }) => void): unknown;
}

/** The connections of each address, by their port. The one that was used last is the last. */
type Open = Map<string | undefined, Map<number | undefined, Connection>>;

export function limitConnections(server: Server, limit: number, onCut: () => void = () => {}): void {
  const open: Open = new Map();
  server.on('connection', (connection) => {
    const { remoteAddress, remotePort } = connection;
    const own = open.get(remoteAddress) ?? new Map();
    open.set(remoteAddress, own.set(remotePort, connection));
    connection.on('close', () => {
      if (own.get(remotePort) === connection) own.delete(remotePort);
      if (open.get(remoteAddress)?.size === 0) open.delete(remoteAddress);
    });
    if (closeExcess(open, limit)) onCut();
  });
  // A TLS socket is another object than the socket below it, but has the same address and port.
  server.on('request', ({ socket: { remoteAddress, remotePort } }) => {
    const own = open.get(remoteAddress);
    const used = own?.get(remotePort);
    if (used !== undefined && own?.delete(remotePort)) own.set(remotePort, used);
  });
}

/** Returns whether it has closed a connection. */
function closeExcess(open: Open, limit: number): boolean {
  const all = [...open.values()];
  if (all.reduce((count, { size }) => count + size, 0) <= limit) return false;
  const largest = all.reduce((most, each) => (each.size > most.size ? each : most));
  const [[port, oldest] = []] = largest;
  largest.delete(port);
  oldest?.destroy();
  return true;
}
