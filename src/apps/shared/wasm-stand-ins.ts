// Finds out whether a new Envoy lacks a Wasm module that the old one runs. An agent that cannot download a module gives Envoy a filter that
// rejects or allows all requests, and the proxy gets ready with it. Istio's agent and Fairway's name that filter in the same way.

/** Returns the body of a path on Envoy's admin port; empty if there is none. */
export type ReadAdmin = (path: string) => Promise<string>;

const runningQuery = `/stats?usedonly&filter=${encodeURIComponent(String.raw`^wasm\..*\.v8\.active$`)}`;
/** Envoy builds its whole configuration for this answer, so only proxies with modules are asked. */
const extensionsQuery = '/config_dump?resource=ecds_filters';

export const lostModule = 'the new proxy cannot download a Wasm module that the old one runs; its log says why';

export async function lacksModule(proxies: { readonly old: ReadAdmin; readonly fresh: ReadAdmin }): Promise<boolean> {
  if (!/: [1-9]/.test(await proxies.old(runningQuery))) return false;
  const count = await countStandIns(proxies.fresh);
  return count > 0 && count > (await countStandIns(proxies.old));
}

async function countStandIns(read: ReadAdmin): Promise<number> {
  return (await read(extensionsQuery)).match(/"wasm-default-(?:allow|deny)"/g)?.length ?? 0;
}
