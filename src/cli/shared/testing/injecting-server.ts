// An API server with the namespace shop, and with an injector for every revision.
import { asObject, type JsonObject, objectAt, objectsAt, textAt, textsAt } from '../../../core/std/json.ts';
import type { ApiServer } from '../../../ports/cluster.ts';
import { listServer } from './list-server.ts';

/** The name of the revision chooses the sidecar: it can contain `native`, `cni` and `long` (a drain of a minute). */
export function inject(pod: object, revision: string): JsonObject {
  const [metadata, spec] = [objectAt(asObject(pod), 'metadata'), objectAt(asObject(pod), 'spec')];
  const own = textsAt(metadata, 'annotations');
  const isNative = (own['sidecar.istio.io/nativeSidecar'] ?? String(/native|1-27/.test(revision))) === 'true';
  const value = own['proxy.istio.io/config'] ?? (revision.includes('long') ? longDrain : '{}');
  const proxy = { name: 'istio-proxy', env: [{ name: 'PROXY_CONFIG', value }] };
  const rules = { name: revision.includes('cni') ? 'istio-validation' : 'istio-init' };
  const [first, second] = isNative ? [[rules, { ...proxy, restartPolicy: 'Always' }], []] : [[rules], [proxy]];
  const status = {
    revision,
    initContainers: first.map(({ name }) => name),
    containers: second.map(({ name }) => name),
  };
  const annotations = { ...own, 'sidecar.istio.io/status': JSON.stringify(status) };
  const initContainers = [...first, ...objectsAt(spec, 'initContainers')];
  return {
    metadata: { name: 'web', namespace: 'shop', ...metadata, annotations },
    spec: { ...spec, initContainers, containers: [...objectsAt(spec, 'containers'), ...second] },
  };
}

export const longDrain = '{"terminationDrainDuration":"60s"}';

/** @param label the revision label of shop */
export function injectingServer(objects: Parameters<typeof listServer>[0], label?: string): ApiServer {
  const shop = { metadata: { name: 'shop', labels: label === undefined ? {} : { 'istio.io/rev': label } } };
  const all: typeof objects = { namespaces: [{ metadata: { name: 'default' } }, shop], ...objects };
  const send: ApiServer['send'] = async (request) => {
    const { method, path, body } = request;
    const labels = textsAt(objectAt(asObject(body), 'metadata'), 'labels');
    const revision = (path.includes('/shop/') ? label : undefined) ?? labels['istio.io/rev'];
    if (method === 'POST')
      return { status: 201, body: revision === undefined ? body : inject(asObject(body), revision) };
    const [plural = '', name] = path.split('/').slice(-2);
    const one = all[plural]?.find((each) => textAt(objectAt(asObject(each), 'metadata'), 'name') === name);
    return one === undefined ? await listServer(all).send(request) : { status: 200, body: one };
  };
  return { send };
}
