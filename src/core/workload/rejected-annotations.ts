// Values of pod annotations that older injectors accept, and newer ones reject.
import type { Problem } from '../std/errors.ts';
import { parseGoBool } from '../std/go-bool.ts';
import { isAtLeast } from './istio-version.ts';
import { type Labels, labelText } from './labels.ts';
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

/** Istio's first minor version (1.N) that checks them: istio/istio#59924 and #58781. */
export const firstChecking = { metricsPort: 31, interfaces: 30 } as const;

export const interfaceKeys: readonly string[] = [
  'traffic.sidecar.istio.io/excludeInterfaces',
  'traffic.sidecar.istio.io/kubevirtInterfaces',
  'istio.io/reroute-virtual-interfaces',
];
/** The names that those versions accept. iptables also has a wildcard: `cali+`. */
export const interfaceName = /^[a-zA-Z][\w.-]{0,14}$/;

const portKey = 'prometheus.io/port';
export const mergeMetricsKey = 'prometheus.istio.io/merge-metrics';
const agentPort = 15020;

export interface Rejection {
  readonly key: string;
  /** The first minor version that rejects its value. */
  readonly minor: number;
}

/** Whether the version `to` rejects an annotation that `from` accepts. */
export function startsRejecting(
  rejections: readonly Pick<Rejection, 'minor'>[] | undefined,
  { from, to }: Readonly<Record<'from' | 'to', string | undefined>>,
): boolean {
  return rejections?.some(({ minor }) => isAtLeast(to, minor) && !isAtLeast(from, minor)) === true;
}

/** Undefined if the text is not a number from 1 to 65535. */
export function metricsPortOf(text: string): number | undefined {
  const number = /^[+-]?\d+$/.test(text) ? Number(text) : 0;
  return number >= 1 && number <= 65535 ? number : undefined;
}

/** Whether the text cannot be the port of an application's metrics. */
export function isRejectedPort(text: string): boolean {
  const port = metricsPortOf(text);
  return text !== '' && (port === undefined || (port !== agentPort && port in reservedPorts));
}

/** Those of a pod template; undefined if there are none. */
export function rejectionsOf(at: Reader): readonly Rejection[] | undefined {
  const read = (key: string): string => labelText(at(['metadata', 'annotations', key]) ?? '');
  const hasBadName = (list: string) => list !== '' && list.split(',').some((name) => !interfaceName.test(name.trim()));
  const found = interfaceKeys
    .filter((key) => hasBadName(read(key)))
    .map((key) => ({ key, minor: firstChecking.interfaces }));
  const isMerged = () => ['prometheus.io/scrape', mergeMetricsKey].every((key) => parseGoBool(read(key)) !== false);
  if (isRejectedPort(read(portKey)) && isMerged())
    return [...found, { key: portKey, minor: firstChecking.metricsPort }];
  return found.length === 0 ? undefined : found;
}

/** Those that remain in a mesh that does not merge metrics, for a pod with these annotations. */
export function withoutMetricsPort(rejections: readonly Rejection[] | undefined, annotations: Labels = {}) {
  const isMerged = parseGoBool(annotations[mergeMetricsKey] ?? '') === true;
  const rest = rejections?.filter(({ key }) => key !== portKey || isMerged);
  return rest?.length === 0 ? undefined : rest;
}

/** A warning for each annotation that one of the versions rejects. */
export function rejectionProblems(
  rejections: readonly Rejection[] = [],
  versions: readonly (string | undefined)[] = [],
): readonly (Problem & { readonly severity: 'warning' })[] {
  return rejections
    .filter(({ minor }) => versions.some((version) => isAtLeast(version, minor)))
    .map(({ key, minor }) => ({
      code: 'annotation-rejected',
      severity: 'warning',
      message: `Istio 1.${minor} and later reject its pods because of the value of ${key}${key === portKey ? ', unless the mesh does not merge metrics' : ''}`,
      hint:
        key === portKey
          ? `write the number of one of the application's ports, or annotate the pods with ${mergeMetricsKey}: "false"`
          : 'list each interface by its whole name, without a wildcard',
    }));
}
