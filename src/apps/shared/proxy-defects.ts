// Finds defects with which a new Envoy still gets ready, so that it does not replace a proxy that works.
import { parseStats } from '../../core/sidecar/proxy/index.ts';

/** Returns the body of a path on Envoy's admin port; empty for 404. Rejects if Envoy does not answer. */
export type ReadAdmin = (path: string) => Promise<string>;

interface Proxies {
  readonly old: ReadAdmin;
  readonly fresh: ReadAdmin;
}

/** A defect that the old proxy has too does not count, because it would stop every rollback. Rejects if the new proxy does not answer. */
export async function findDefect({ old: read, fresh }: Proxies): Promise<string | undefined> {
  const old: ReadAdmin = (path) => read(path).catch(() => '');
  const rejection = await findRejection(fresh);
  if (rejection !== undefined && (await findRejection(old)) === undefined) return rejection;
  return await findLostModule({ old, fresh });
}

/** istiod does not send a rejected cluster again, so the next change of any Service makes the proxy ready without it. */
export async function findRejection(read: ReadAdmin): Promise<string | undefined> {
  if (!(await isCounted(read, /^(cluster_manager\.cds|listener_manager\.lds)\.update_rejected$/))) return undefined;
  return 'the new Envoy rejected its configuration; its log says why';
}

/** An agent that cannot download a module gives Envoy a filter that rejects or allows all requests. */
async function findLostModule({ old, fresh }: Proxies): Promise<string | undefined> {
  if (!(await isCounted(old, /^wasm\..*\.v8\.active$/))) return undefined;
  const count = await countStandIns(fresh);
  if (count === 0 || count <= (await countStandIns(old))) return undefined;
  return 'the new proxy cannot download a Wasm module that the old one runs; its log says why';
}

async function isCounted(read: ReadAdmin, names: RegExp): Promise<boolean> {
  const { values } = parseStats(await read(`/stats?usedonly&filter=${encodeURIComponent(names.source)}`));
  return values.entries().some(([name, value]) => names.test(name) && value > 0);
}

/** Such a filter is an RBAC extension. Envoy builds its whole configuration for the answer, so only proxies with modules are asked. */
async function countStandIns(read: ReadAdmin): Promise<number> {
  return (await read('/config_dump?resource=ecds_filters')).match(/\.rbac\.v3\.RBAC"/g)?.length ?? 0;
}
