// Values of `prometheus.io/port` that injectors reject since Istio 1.31 (istio/istio#59924). Older ones accept all.
import type { Problem } from '../std/errors.ts';
import { parseGoBool } from '../std/go-bool.ts';
import { minorOf } from './istio-version.ts';
import { labelText } from './labels.ts';
import type { Reader } from './own-proxy.ts';

/** The ports of the proxy, with their use. */
export const reservedPorts: Readonly<Record<string, string>> = {
  '15000': 'Envoy admin',
  '15001': 'outbound traffic capture',
  '15004': 'pilot debug',
  '15006': 'inbound traffic capture',
  '15008': 'HBONE tunnel',
  '15020': 'pilot-agent status / merged Prometheus',
  '15021': 'Envoy health',
  '15053': 'DNS proxy',
  '15090': 'Envoy Prometheus (already merged)',
};

const firstCheckingMinor = 31;
const agentPort = 15020;

/** The annotations that `rejectedMetricsPort` reads. */
const metricsKeys = ['prometheus.io/port', 'prometheus.io/scrape', 'prometheus.istio.io/merge-metrics'] as const;

/** False for an unknown version. */
export function checksMetricsPort(istioVersion: string | undefined): boolean {
  return istioVersion !== undefined && minorOf(istioVersion) >= firstCheckingMinor;
}

/** Whether only the version `to` checks the port. Pods that already run with such a version are in a mesh that does not merge metrics. */
export function startsCheckingMetricsPort({ from, to }: Readonly<Record<'from' | 'to', string | undefined>>): boolean {
  return checksMetricsPort(to) && !checksMetricsPort(from);
}

/** Undefined if the text is not a number from 1 to 65535. */
export function metricsPortOf(text: string): number | undefined {
  const number = /^[+-]?\d+$/.test(text) ? Number(text) : 0;
  return number >= 1 && number <= 65535 ? number : undefined;
}

/** The value in a pod template, if such an injector rejects its pods. */
export function rejectedMetricsPort(at: Reader): string | undefined {
  const read = (key: string): string => labelText(at(['metadata', 'annotations', key]) ?? '');
  const [portKey, ...switches] = metricsKeys;
  const text = read(portKey);
  if (text === '' || switches.some((key) => parseGoBool(read(key)) === false)) return undefined;
  const port = metricsPortOf(text);
  return port === undefined || (port !== agentPort && port in reservedPorts) ? text.slice(0, 63) : undefined;
}

export function metricsPortProblem(value: string): Problem & { readonly severity: 'warning' } {
  return {
    code: 'metrics-port',
    severity: 'warning',
    message: `${metricsKeys[0]} is ${JSON.stringify(value)}; Istio 1.${firstCheckingMinor} and later reject such pods, unless the mesh does not merge metrics`,
    hint: `write the number of one of the application's ports, or annotate the pods with ${metricsKeys[2]}: "false"`,
  };
}
