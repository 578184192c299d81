// The ports of a pod's own proxy, and whether a probe's command asks them, as far as its text shows.

/** The ports of Envoy and Istio's agent that a move uses. */
export const usualPorts = { proxyAdminPort: 15000, statusPort: 15020 } as const;

/** Recognizes `:PORT`, and `pilot-agent request`, which asks the admin port unless it has `--debug-port`. */
export function asksPort(command: readonly string[] | undefined, port: number): boolean {
  const text = command?.join(' ') ?? '';
  if (new RegExp(`:${port}\\b`).test(text)) return true;
  const isAgentRequest = /\srequest\s/.test(text) && /\bpilot-agent\b|\bGET\b/.test(text);
  return isAgentRequest && Number(/--debug-port[ =](\d+)/.exec(text)?.[1] ?? usualPorts.proxyAdminPort) === port;
}
