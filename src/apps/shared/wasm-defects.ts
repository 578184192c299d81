// Finds Wasm modules that a new proxy lacks. Envoy gets ready without them, and then rejects or allows all requests.
import { counted, dumped, has, namesOf, others, type Proxies, type ReadAdmin, scan } from './read-admin.ts';

export async function findLostModule({ old, fresh }: Proxies): Promise<string | undefined> {
  if (!(await runsWasm(old))) return undefined;
  if (!(await hasLostExtension({ old, fresh })) && !(await hasLostListenerModule({ old, fresh }))) return undefined;
  return 'the new proxy cannot download or load a Wasm module that the old one runs; its log says why';
}

/**
 * Also for a module that the old proxy does not run, such as one that only the new revision has. Such a module counts only if it certainly
 * rejects requests, and if the old proxy answers. Otherwise it could stop a rollback that would work.
 */
export async function findRejectingModule({ old, fresh }: Proxies): Promise<string | undefined> {
  const { rejecting } = await countLostModules(fresh);
  if (rejecting === 0) return undefined;
  // mxagent returns empty answers after the first one that it has missed.
  const isNew = async () =>
    rejecting > (await countLostModules(old)).rejecting && (await has(old, ['/listeners', /^(.)/gm]));
  if (!(await isNew().catch(() => false))) return undefined;
  return 'the new proxy rejects requests, because it cannot download or load a Wasm module; its log says why';
}

/** Modules with the same name share their statistics, so one of them looks lost even in a healthy proxy. That must not hide a replaced module. */
async function hasLostExtension({ old, fresh }: Proxies): Promise<boolean> {
  const after = await countLostModules(fresh);
  if (after.all === 0) return false;
  const before = await countLostModules(old);
  return after.all > before.all || after.replaced > before.replaced;
}

/** Envoy itself downloads the modules of filters in listeners. The old proxy's failure may be long ago. */
async function hasLostListenerModule({ old, fresh }: Proxies): Promise<boolean> {
  // Envoy does not count modules that fail to load. The only sign is a download without a running module.
  if ((await has(fresh, counted('wasm.remote_load_fetch_successes'))) && !(await runsWasm(fresh))) return true;
  const failures = counted('wasm.remote_load_fetch_failures');
  if (!(await has(fresh, failures))) return false;
  return !(await has(old, failures)) || (await countWasmMachines(fresh)) < (await countWasmMachines(old));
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
async function countLostModules(read: ReadAdmin): Promise<Readonly<Record<'rejecting' | 'replaced' | 'all', number>>> {
  // `resource` lists either the HTTP filters or the network filters. `mask` lists both, but is an error if there are none.
  if (!(await has(read, [dumped('ecds_filters', 'ecds_filter.name')[0], /^(\{)/gm])))
    return { rejecting: 0, replaced: 0, all: 0 };
  const counts = { RBAC: 0, Wasm: 0, deny: 0, fail_open: 0 };
  await scan(read, [`/config_dump?mask=ecds_filters${others}`, signs], (sign) => counts[sign as keyof typeof counts]++);
  const prefixes = await namesOf(read, ['/stats?filter=vm_reload$', /^(wasm\.(?:.{1,256}\.)?)vm_reload: /gm]);
  // A module without a name has the prefix `wasm.`.
  const hasNames = prefixes.size > Number(prefixes.has('wasm.'));
  const loaded = !hasNames && (await runsWasm(read)) ? counts.Wasm : prefixes.size;
  const failClosed = loaded > 0 ? 0 : Math.max(0, counts.Wasm - counts.fail_open);
  return {
    rejecting: counts.deny + failClosed,
    replaced: counts.RBAC,
    all: counts.RBAC + Math.max(0, counts.Wasm - loaded),
  };
}

/**
 * The type of a filter, the prefix of an RBAC filter that rejects requests, and the field that makes a module optional.
 * With `failure_policy: FAIL_OPEN` instead, Envoy 1.39 answers with 500 if it cannot load the module.
 */
const signs = /(?:\.(?:rbac|(?:http|network)\.wasm)\.v3\.|"wasm-default-|"(?=fail_open))(RBAC|Wasm|deny|fail_open)"/g;
