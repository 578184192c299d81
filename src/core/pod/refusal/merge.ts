// Why the API server rejects a container in which the injector has merged its template with settings of the pod.

import { asList, isObject, type JsonObject, nameOf, objectAt, objectsAt, textAt } from '../../std/json.ts';
import { parseQuantity } from '../../std/quantity.ts';

export function mergeRefusals(container: JsonObject): readonly string[] {
  return [requestRefusals, envRefusals, envNameRefusals, portRefusals, privilegeRefusals].flatMap((check) =>
    check(container),
  );
}

function envRefusals(container: JsonObject): readonly string[] {
  return objectsAt(container, 'env')
    .filter((variable) => (textAt(variable, 'value') ?? '') !== '' && isObject(variable['valueFrom']))
    .map(
      (variable) =>
        `the API server rejects ${nameOf(container)}: its variable ${nameOf(variable)} has both value and valueFrom, because the template sets it too; remove it from the manifest`,
    );
}

/** The keys of `proxyMetadata` become variables. */
function envNameRefusals(container: JsonObject): readonly string[] {
  return objectsAt(container, 'env')
    .map(nameOf)
    .filter((name) => !/^[ -<>-~]+$/.test(name))
    .map(
      (name) =>
        `the API server rejects ${nameOf(container)}: the name of its variable ${JSON.stringify(name)} must be printable ASCII without =`,
    );
}

/** The injector adds its default limits also to a proxy whose pod has set only requests. */
function requestRefusals(container: JsonObject): readonly string[] {
  const resources = objectAt(container, 'resources');
  return Object.keys(objectAt(resources, 'requests')).flatMap((name) => {
    const [request = '', limit = ''] = ['requests', 'limits'].map((kind) => textAt(objectAt(resources, kind), name));
    if ([request, limit].some((amount) => (parseQuantity(amount) ?? 0n) < 0n))
      return `the API server rejects ${nameOf(container)}: its request or limit of ${name} is negative`;
    const most = parseQuantity(limit);
    if (most === undefined || (parseQuantity(request) ?? 0n) <= most) return [];
    return `the API server rejects the injected pod: ${nameOf(container)} requests ${request} of ${name}, but its limit is ${limit}; raise the limit`;
  });
}

function portRefusals(container: JsonObject): readonly string[] {
  const byName = Map.groupBy(objectsAt(container, 'ports'), nameOf);
  return [...byName]
    .filter(([name, ports]) => name !== '' && ports.length > 1)
    .map(([name]) => `the API server rejects ${nameOf(container)}: two of its ports are called ${name}; rename yours`);
}

function privilegeRefusals(container: JsonObject): readonly string[] {
  const context = objectAt(container, 'securityContext');
  const isPrivileged =
    context['privileged'] === true || asList(objectAt(context, 'capabilities')['add']).includes('CAP_SYS_ADMIN');
  if (!isPrivileged || context['allowPrivilegeEscalation'] !== false) return [];
  return [
    `the API server rejects ${nameOf(container)}: a container that is privileged or has CAP_SYS_ADMIN needs allowPrivilegeEscalation: true`,
  ];
}
