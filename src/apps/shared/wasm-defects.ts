// Finds Wasm modules that a new proxy lacks. Envoy gets ready without them, and then rejects or allows all requests.
import { counted, dumped, has, namesOf, others, type Proxies, type ReadAdmin, scan } from './read-admin.ts';

/** A module that only the new revision has counts too. An old proxy that does not answer may lack the same one, so then none counts. */
export async function findLostModule({ old, fresh }: Proxies): Promise<string | undefined> {
  if (!(await hasLostExtension({ old, fresh })) && !(await hasLostListenerModule({ old, fresh }))) return undefined;
  const hasAnswered = (await runsWasm(old)) || (await has(old, ['/listeners', /^(.)/gm]));
  return hasAnswered ? 'the new proxy cannot download or load a Wasm module; its log says why' : undefined;
}

/** Modules with the same name share their statistics, so one of them looks lost even in a healthy proxy. That must not hide a replaced module. */
async function hasLostExtension({ old, fresh }: Proxies): Promise<boolean> {
  const after = await countLostModules(fresh);
  if (after.all === 0) return false;
  const before = await countLostModules(old);
  return after.all > before.all || after.replaced > before.replaced || after.denying > before.denying;
}

/** Envoy itself downloads the modules of filters in listeners. The old proxy's failure may be long ago. */
async function hasLostListenerModule({ old, fresh }: Proxies): Promise<boolean> {
  if ((await hasFailedToLoad(fresh)) && !(await hasFailedToLoad(old))) return true;
  const failures = counted('wasm.remote_load_fetch_failures');
  if (!(await has(fresh, failures))) return false;
  return !(await has(old, failures)) || (await countWasmMachines(fresh)) < (await countWasmMachines(old));
}

/** Envoy does not count modules that fail to load. The only sign is a download without a running module. */
async function hasFailedToLoad(read: ReadAdmin): Promise<boolean> {
  return (await has(read, counted('wasm.remote_load_fetch_successes'))) && !(await runsWasm(read));
}

async function countWasmMachines(read: ReadAdmin): Promise<number> {
  const [count = 0] = await namesOf(read, [counted(wasmGauge)[0], new RegExp(`^${wasmGauge}: (\\d{1,9})$`, 'gm')]);
  return Number(count);
}

const wasmGauge = 'wasm\\..{0,99}\\.v8\\.active';

export function runsWasm(read: ReadAdmin): Promise<boolean> {
  return has(read, counted(wasmGauge));
}

/**
 * An agent that cannot download a module gives Envoy an RBAC filter that rejects or allows all requests. Envoy also lists a module that it
 * cannot load, but has no statistics for it. Old versions have them only for all modules together.
 */
async function countLostModules(read: ReadAdmin): Promise<Readonly<Record<'denying' | 'replaced' | 'all', number>>> {
  // `resource` lists either the HTTP filters or the network filters. `mask` lists both, but is an error if there are none.
  if (!(await has(read, [dumped('ecds_filters', 'ecds_filter.name')[0], /^(\{)/gm])))
    return { denying: 0, replaced: 0, all: 0 };
  const counts = { RBAC: 0, Wasm: 0, deny: 0 };
  const signs = /(?:\.(?:rbac|(?:http|network)\.wasm)\.v3\.|"wasm-default-)(RBAC|Wasm|deny)"/g;
  await scan(read, [`/config_dump?mask=ecds_filters${others}`, signs], (sign) => counts[sign as keyof typeof counts]++);
  const prefixes = await namesOf(read, ['/stats?filter=vm_reload$', /^(wasm\.(?:.{1,256}\.)?)vm_reload: /gm]);
  // A module without a name has the prefix `wasm.`.
  const hasNames = prefixes.size > Number(prefixes.has('wasm.'));
  const loaded = !hasNames && (await runsWasm(read)) ? counts.Wasm : prefixes.size;
  return { denying: counts.deny, replaced: counts.RBAC, all: counts.RBAC + Math.max(0, counts.Wasm - loaded) };
}
