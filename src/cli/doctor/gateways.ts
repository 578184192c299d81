// Finds the Gateways whose Deployment loses its routes with the revision of rollouts.yml.
import { type Injector, injectorsOf, revisionBehind, type Snapshot } from '../../core/admission/injectors/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import type { JsonObject } from '../../core/std/json.ts';
import {
  gatewaysWithoutRoutes,
  type ManualGateway,
  manualGatewayOf,
  manualGatewayText,
} from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { gatewaysPath } from '../shared/label-users.ts';
import { listIfServed } from '../shared/list-objects.ts';

type Facts = Pick<Snapshot, 'configurations' | 'namespaces' | 'rules'>;

export async function readGatewayProblems(cluster: ApiServer, facts: Facts): Promise<readonly Problem[]> {
  if (facts.rules === undefined) return [];
  const found = await listIfServed(
    cluster,
    gatewaysPath,
    undefined,
    (each) => manualGatewayOf(each as JsonObject) ?? [],
  );
  const byNamespace = Map.groupBy(found?.flat() ?? [], ({ namespace }) => namespace);
  const injectors = injectorsOf(facts.configurations);
  return [...byNamespace].flatMap(([namespace, gateways]) => problemsIn(namespace, gateways, facts, injectors));
}

function problemsIn(
  namespace: string,
  gateways: readonly ManualGateway[],
  { namespaces, rules }: Facts,
  injectors: readonly Injector[],
) {
  const desired = rules?.revisionOf(namespace);
  if (rules === undefined || desired === undefined) return [];
  const { labels } = namespaces.find(({ name }) => name === namespace) ?? {};
  const behind = (label: string): string => revisionBehind(injectors, label);
  return gatewaysWithoutRoutes(gateways, desired, { labels, revisionBehind: behind, versionOf: rules.versionOf }).map(
    ({ name }): Problem => ({
      code: 'gateway-revision',
      severity: 'warning',
      path: `${namespace}/Gateway/${name}`,
      ...manualGatewayText(behind(desired)),
    }),
  );
}
