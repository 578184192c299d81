// The application's TCP ports: ISTIO_META_POD_PORTS, which the injector writes as a JSON list of container ports.
import { asObject } from '../../std/json.ts';
import { reservedPorts } from '../../workload/index.ts';

type PodPorts =
  { readonly kind: 'ports'; readonly tcp: readonly number[] } | { readonly kind: 'invalid'; readonly problem: string };

export const podPortsVariable = 'ISTIO_META_POD_PORTS';

/**
 * Without `reservedPorts`, which pods declare for monitors. Sorted and without duplicates.
 * A port without a protocol is a TCP port, as in Kubernetes; empty text means no ports.
 */
export function parsePodPorts(text: string): PodPorts {
  if (text.trim() === '') return { kind: 'ports', tcp: [] };
  const list = parseJson(text);
  if (!Array.isArray(list)) return { kind: 'invalid', problem: `${podPortsVariable} is not a JSON list` };
  const tcp = new Set<number>();
  for (const entry of list as readonly unknown[]) {
    const { containerPort: port, protocol = 'TCP' } = asObject(entry);
    if (typeof port !== 'number' || !Number.isInteger(port) || port < 1 || port > 65_535)
      return { kind: 'invalid', problem: `${podPortsVariable} has an entry without a port: ${JSON.stringify(entry)}` };
    if (protocol === 'TCP' && !(port in reservedPorts)) tcp.add(port);
  }
  return { kind: 'ports', tcp: [...tcp].sort((a, b) => a - b) };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return undefined;
  }
}
