// During a drain, Envoy closes a connection after its response, and drops the rest if it cannot write for `delayed_close_timeout`.
// Only an EnvoyFilter can change that time.
import { parseDurationMs } from '../../std/duration.ts';
import { type JsonObject, objectAt, objectsAt, textAt } from '../../std/json.ts';
import { revisionKey } from '../../workload/index.ts';
import { isGateway, type Pod } from './pod.ts';

/** The listeners of a proxy that drains in a move. `context` is that of an EnvoyFilter, such as `SIDECAR_INBOUND`. */
export interface DrainingListeners {
  readonly revision: string;
  readonly context: string;
}

/** The listeners for which an EnvoyFilter extends the time. */
export interface DelayedClose {
  /** Undefined: all revisions. */
  readonly revision: string | undefined;
  /** `ANY` stands for all. */
  readonly contexts: ReadonlySet<string>;
  readonly selectsPods: boolean;
}

const defaultMs = 1000;

export function listenersOf(pod: Pod, revision: string): readonly DrainingListeners[] {
  const contexts = isGateway(pod) ? ['GATEWAY'] : ['SIDECAR_INBOUND', 'SIDECAR_OUTBOUND'];
  return contexts.map((context) => ({ revision, context }));
}

export function delayedCloseOf(filter: JsonObject): DelayedClose {
  const spec = objectAt(filter, 'spec');
  const contexts = objectsAt(spec, 'configPatches')
    .filter((patch) => extendsTime(patch) && isForAllListeners(objectAt(patch, 'match')))
    .map((patch) => textAt(objectAt(patch, 'match'), 'context') ?? 'ANY');
  return {
    revision: textAt(objectAt(objectAt(filter, 'metadata'), 'labels'), revisionKey),
    contexts: new Set(contexts),
    selectsPods: 'workloadSelector' in spec || 'targetRefs' in spec,
  };
}

export function delaysClose(filter: DelayedClose, { revision, context }: DrainingListeners): boolean {
  return (filter.revision ?? revision) === revision && (filter.contexts.has('ANY') || filter.contexts.has(context));
}

/** Other fields limit a patch, for example to a version or a port. */
function isForAllListeners(match: JsonObject): boolean {
  const listener = objectAt(match, 'listener');
  const keys = [match, listener, objectAt(listener, 'filterChain')].flatMap((each) => Object.keys(each));
  return keys.every((key) => ['context', 'listener', 'filterChain', 'filter'].includes(key));
}

/** A value of 0 does not count. Envoy then closes the socket after its last write, which has cut HTTP/2 downloads in tests. */
function extendsTime(patch: JsonObject): boolean {
  const value = objectAt(objectAt(patch, 'patch'), 'value');
  const config = { ...objectAt(value, 'typed_config'), ...objectAt(value, 'typedConfig') };
  const time = textAt(config, 'delayed_close_timeout') ?? textAt(config, 'delayedCloseTimeout') ?? '';
  return (parseDurationMs(time) ?? 0) > defaultMs;
}
