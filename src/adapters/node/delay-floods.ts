// Delays the requests of an address that sends very many. Each turn of the event loop serves all connections, so the kubelet's probes
// would time out. Closing them instead would make the client connect again, which costs more.
import type { RequestListener } from 'node:http';

const mostPerSecond = 200;
const delayMs = 5000;
/** Envoy forwards the kubelet's health checks from here. */
const loopback = /^(?:::ffff:)?127\.0\.0\.1$|^::1$/;

export function delayFloods(answer: RequestListener, nowMs = () => performance.now()): RequestListener {
  const counts = new Map<string, number>();
  let beganMs = 0;
  return (request, response) => {
    if (nowMs() - beganMs >= 1000) counts.clear();
    if (counts.size === 0) beganMs = nowMs();
    const { remoteAddress = '' } = request.socket;
    const count = (counts.get(remoteAddress) ?? 0) + 1;
    counts.set(remoteAddress, count);
    if (count <= mostPerSecond || loopback.test(remoteAddress)) return answer(request, response);
    const timer = setTimeout(answer, delayMs, request, response).unref();
    response.once('close', () => clearTimeout(timer));
  };
}
