// During a drain, Envoy closes a connection after its response, and drops the rest if it cannot write for `delayed_close_timeout`.
// Only an EnvoyFilter can change that time.
import { parseDurationMs } from '../../std/duration.ts';
import { type JsonObject, objectAt, objectsAt, textAt } from '../../std/json.ts';
import { revisionKey } from '../../workload/index.ts';

/** A proxy that drains in a move. */
export interface DrainingProxy {
  readonly revision: string;
  readonly isGateway: boolean;
}

/** The proxies for which an EnvoyFilter extends the time. */
export interface DelayedClose {
  /** Undefined: all revisions. */
  readonly revision: string | undefined;
  readonly forGateways: boolean;
  readonly forSidecars: boolean;
  readonly selectsPods: boolean;
}

const defaultMs = 1000;

/** Patches with `match.proxy` do not count, because they are usually for one version. */
export function delayedCloseOf(filter: JsonObject): DelayedClose {
  const spec = objectAt(filter, 'spec');
  const contexts = objectsAt(spec, 'configPatches')
    .filter((patch) => extendsTime(patch) && !('proxy' in objectAt(patch, 'match')))
    .map((patch) => textAt(objectAt(patch, 'match'), 'context') ?? 'ANY');
  return {
    revision: textAt(objectAt(objectAt(filter, 'metadata'), 'labels'), revisionKey),
    forGateways: contexts.some((each) => !each.startsWith('SIDECAR')),
    forSidecars: contexts.some((each) => each !== 'GATEWAY'),
    selectsPods: 'workloadSelector' in spec || 'targetRefs' in spec,
  };
}

export function delaysClose(filter: DelayedClose, { revision, isGateway }: DrainingProxy): boolean {
  return (filter.revision ?? revision) === revision && (isGateway ? filter.forGateways : filter.forSidecars);
}

/** With 0, Envoy writes without a time limit. */
function extendsTime(patch: JsonObject): boolean {
  const [, time = ''] = /"delayed_?close_?timeout":"([^"]*)"/i.exec(JSON.stringify(patch)) ?? [];
  const ms = parseDurationMs(time) ?? defaultMs;
  return ms === 0 || ms > defaultMs;
}
