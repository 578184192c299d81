// Resolves port names: probes and hooks may refer to a container's port by name.
import { asObject, objectsAt } from '../../std/json.ts';
import type { Container } from '../lifecycle/index.ts';

/** The number of a port that is given as a number, as digits or by name; undefined: the container has no port of this name. */
export function portNumber(container: Container, port: number | string): number | undefined {
  if (typeof port === 'number') return port;
  if (/^\d+$/.test(port)) return Number(port);
  // The simulator does not check the other fields of a container, so they may be invalid.
  const named = objectsAt(asObject(container), 'ports').find(({ name }) => name === port);
  return named && Number(named['containerPort']);
}
