// Delays the requests of an address that sends very many. Each turn of the event loop serves all connections, so the kubelet's probes
// would time out. Closing these connections instead would make the client connect again, which costs more.
import type { RequestListener } from 'node:http';

/** An address gets 200 answers per second, and may save up those of one second. */
const spacingMs = 5;
const savedMs = 1000;
/** Envoy forwards the kubelet's health checks from here. */
const loopback = /^(?:::ffff:)?127\.0\.0\.1$|^::1$/;

export function delayFloods(answer: RequestListener, nowMs = () => performance.now()): RequestListener {
  /** The turn of the last request, by address. */
  const turns = new Map<string, number>();
  return (request, response) => {
    const [{ remoteAddress = '' }, earliestMs] = [request.socket, nowMs() - savedMs];
    const turnMs = Math.max(turns.get(remoteAddress) ?? earliestMs, earliestMs) + spacingMs;
    for (const [address, lastMs] of turns) if (lastMs < earliestMs) turns.delete(address);
    if (!loopback.test(remoteAddress)) turns.set(remoteAddress, turnMs);
    if (turnMs <= nowMs()) return answer(request, response);
    const timer = setTimeout(answer, turnMs - nowMs(), request, response).unref();
    // Otherwise the delay would outlast a flood whose client does not wait for its answers.
    response.once('close', () => {
      clearTimeout(timer);
      if (turnMs > nowMs()) turns.set(remoteAddress, (turns.get(remoteAddress) ?? 0) - spacingMs);
    });
  };
}
