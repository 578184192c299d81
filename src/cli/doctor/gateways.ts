// Finds the Gateways whose Deployment has no routes with the revision of its pods, of its template, or of rollouts.yml.
import { type Injector, injectorsOf, revisionBehind, type Snapshot } from '../../core/admission/injectors/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { gatewaysWithoutRoutes, type ManualGateway, manualGatewayText } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { readManualGateways } from '../shared/label-users.ts';

type Facts = Pick<Snapshot, 'configurations' | 'namespaces' | 'rules' | 'workloads' | 'proxies'>;

export async function readGatewayProblems(cluster: ApiServer, facts: Facts): Promise<readonly Problem[]> {
  if (facts.rules === undefined) return [];
  const byNamespace = Map.groupBy(await readManualGateways(cluster), ({ namespace }) => namespace);
  const injectors = injectorsOf(facts.configurations);
  return [...byNamespace].flatMap(([namespace, gateways]) => problemsIn(namespace, gateways, facts, injectors));
}

function problemsIn(
  namespace: string,
  gateways: readonly ManualGateway[],
  facts: Facts,
  injectors: readonly Injector[],
) {
  const desired = facts.rules?.revisionOf(namespace);
  if (facts.rules === undefined || desired === undefined) return [];
  const { labels } = facts.namespaces.find(({ name }) => name === namespace) ?? {};
  const mesh = {
    labels,
    revisionBehind: (label: string) => revisionBehind(injectors, label),
    versionOf: facts.rules.versionOf,
  };
  return [...new Set([desired, ...revisionsIn(namespace, facts)].map(mesh.revisionBehind))].flatMap((revision) =>
    gatewaysWithoutRoutes(gateways, revision, mesh).map(
      ({ name }): Problem => ({
        code: 'gateway-revision',
        severity: 'warning',
        path: `${namespace}/Gateway/${name}`,
        ...manualGatewayText(revision),
      }),
    ),
  );
}

/** The revisions of the namespace's gateways: those of their running pods, and of their templates. */
function revisionsIn(namespace: string, { workloads, proxies }: Facts): readonly string[] {
  const gateways = workloads.filter((each) => each.isGateway && each.namespace === namespace);
  const keys = new Set(gateways.map(({ key }) => key));
  const running = proxies.filter(({ workload }) => keys.has(workload));
  return [...running, ...gateways].flatMap(({ revision }) => revision ?? []);
}
