// Delays the requests of an address that has very many connections. Each turn of the event loop serves all of them, so the kubelet's probes
// would time out. Closing them instead would make the client connect again, which costs more.
import type { RequestListener, Server } from 'node:http';

const mostConnections = 128;
const delayMs = 5000;
/** Envoy forwards the kubelet's health checks from here. */
const loopback = /^(?:::ffff:)?127\.0\.0\.1$|^::1$/;

/** Returns the handler for the server. */
export function delayFloods(server: Pick<Server, 'on'>, answer: RequestListener): RequestListener {
  const counts = new Map<string, number>();
  const add = (address: string, change: number): void => {
    const count = (counts.get(address) ?? 0) + change;
    if (count > 0) counts.set(address, count);
    else counts.delete(address);
  };
  server.on('connection', (socket) => {
    const { remoteAddress = '' } = socket;
    if (loopback.test(remoteAddress)) return;
    add(remoteAddress, 1);
    socket.once('close', () => add(remoteAddress, -1));
  });
  return (request, response) => {
    if ((counts.get(request.socket.remoteAddress ?? '') ?? 0) <= mostConnections) return answer(request, response);
    const timer = setTimeout(answer, delayMs, request, response).unref();
    response.once('close', () => clearTimeout(timer));
  };
}
