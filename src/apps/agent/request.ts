// `request METHOD PATH [BODY]`: sends one request to the agent or to Envoy's admin port, for hooks and for istioctl,
// which parses the printed body. Only ports of the proxy are allowed. Istio's list lacks a status port that an
// annotation sets, so the preStop hook of such a native sidecar never drains (istio/istio
// pilot/pkg/request/command.go).
import { requestPorts } from '../../core/sidecar/mesh/index.ts';
import { effectiveProxyConfig } from '../../core/sidecar/proxy/index.ts';
import type { Host } from '../../ports/host.ts';
import { readAnnotations } from './pod-info.ts';
import { readTable } from './settings/table.ts';
import { port } from './settings/values.ts';
import type { Env } from './sources.ts';

export const requestTable = {
  debugPort: port('15000', {
    flag: 'debug-port',
    doc: `port to send the request to: ${requestPorts.join(', ')} or the status port of this proxy`,
  }),
};

const timeoutMs = 60_000;
const maxBytes = 2 ** 30;

/**
 * Returns 0 with the body on stdout, 1 for an error status other than 404, 69 without a response, 2 for wrong
 * arguments.
 */
export async function runRequest(args: readonly string[], env: Env, host: Host): Promise<number> {
  const { values, words, errors } = readTable(requestTable, args, {});
  const { debugPort } = values;
  const [method, path, body] = words;
  const allowed = [...new Set([...requestPorts, statusPortOf(env, host)])];
  const problems = [...errors];
  if (method === undefined || path === undefined) problems.push('arguments are missing: request METHOD PATH [BODY]');
  if (!allowed.includes(debugPort))
    problems.push(`--debug-port ${debugPort}: not a port of the proxy (${allowed.join(', ')})`);
  for (const problem of problems) host.printError(`error: ${problem}`);
  if (method === undefined || path === undefined || problems.length > 0) return 2;
  const response = await host.net.fetch({
    method,
    host: 'localhost',
    port: debugPort,
    path: path.startsWith('/') ? path : `/${path}`,
    timeoutMs,
    maxBytes,
    ...(body === undefined ? {} : { body }),
  });
  if (response.kind === 'failed') {
    host.printError(`error: no response from port ${debugPort}: ${response.problem}; is the proxy running?`);
    return 69;
  }
  const text = new TextDecoder().decode(response.body);
  if (response.status > 399 && response.status !== 404) {
    host.printError(`error: status ${response.status}: ${text}`);
    return 1;
  }
  await host.printAll(text);
  return 0;
}

function statusPortOf(env: Env, host: Host): number {
  const annotations = readAnnotations(host) ?? {};
  return effectiveProxyConfig({ environmentYaml: env['PROXY_CONFIG'], annotations }).config.statusPort;
}
