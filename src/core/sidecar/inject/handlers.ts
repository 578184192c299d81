// The probes and hooks of a container, and their paths at the agent.
import { isObject, type JsonObject, nameOf, objectAt } from '../../std/json.ts';

/** A probe or hook of a container: its parent and key, its path at the agent, and whether it has a timeout. */
export interface Handler {
  readonly parent: JsonObject;
  readonly key: string;
  readonly path: string;
  readonly hasTimeout: boolean;
}

export function handlersOf(container: JsonObject): readonly Handler[] {
  const name = nameOf(container);
  const probes = [
    ['readinessProbe', 'readyz'],
    ['livenessProbe', 'livez'],
    ['startupProbe', 'startupz'],
  ].map(([key = '', path]) => ({ parent: container, key, path: `/app-health/${name}/${path}`, hasTimeout: true }));
  const lifecycle = objectAt(container, 'lifecycle');
  const hooks = [
    ['preStop', 'prestopz'],
    ['postStart', 'poststartz'],
  ].map(([key = '', path]) => ({ parent: lifecycle, key, path: `/app-lifecycle/${name}/${path}`, hasTimeout: false }));
  return [...probes, ...hooks].filter(({ parent, key }) => isObject(parent[key]));
}

/** The handler's type, if the agent can forward it. Hooks do not support gRPC. */
export function kindIn(handler: JsonObject, hasTimeout: boolean): keyof typeof actionTypes | undefined {
  if (isObject(handler['httpGet'])) return 'httpGet';
  if (isObject(handler['tcpSocket'])) return 'tcpSocket';
  return hasTimeout && isObject(handler['grpc']) ? 'grpc' : undefined;
}

export const actionTypes = { httpGet: 'HTTPGetAction', tcpSocket: 'TCPSocketAction', grpc: 'GRPCAction' } as const;
