// Settings of the proxies' lifecycle: `lifecycle` in fairway.yml, and the annotation that overrides it for one pod.

import { isObject, type JsonObject } from '../../std/json.ts';
import { InjectError } from './error.ts';

/** Hooks as in a container's `lifecycle`, and how the proxy drains. */
export interface ProxyLifecycle {
  /** Start the application's containers after the proxy is ready. */
  readonly hold?: boolean;
  readonly postStart?: JsonObject;
  readonly preStop?: JsonObject;
  /** `merge` (default) overrides only the given hooks; `replace` also removes the others. */
  readonly lifecycleMode?: 'merge' | 'replace';
  readonly terminationDrainDurationMs?: number;
  /** How long a draining Envoy accepts new connections. */
  readonly drainDurationMs?: number;
  /** Stop a draining proxy after its last connection or request. Istio's agent supports connections only. */
  readonly exitOnZero?: 'off' | 'connections' | 'requests';
  readonly minimumDrainDurationMs?: number;
  /** Kubernetes' minor version: below 1.30 there is no sleep action. */
  readonly kubernetesMinor?: number;
}

export const lifecycleKey = 'fairway.dev/proxy-lifecycle';

export type Hooks = Pick<ProxyLifecycle, 'postStart' | 'preStop' | 'lifecycleMode'>;

/** Parses the annotation. @throws InjectError if it is not valid */
export function annotatedHooks(text: string): Hooks {
  let data: unknown;
  try {
    data = JSON.parse(text);
  } catch {
    data = undefined;
  }
  if (!isObject(data)) throw new InjectError(`the annotation ${lifecycleKey} is not a JSON map`);
  const unknownKey = Object.keys(data).find((key) => !['postStart', 'preStop', 'lifecycleMode'].includes(key));
  if (unknownKey !== undefined) throw new InjectError(`the annotation ${lifecycleKey}: unknown key ${unknownKey}`);
  for (const name of ['postStart', 'preStop']) checkHook(name, data[name]);
  return { ...hooksOf(data), ...modeOf(data['lifecycleMode']) };
}

/** The API server also accepts `tcpSocket`, but the kubelet cannot run it. */
const handlers: ReadonlySet<string> = new Set(['exec', 'httpGet', 'sleep']);

/** A hook must have exactly one handler, as the API server requires. */
function checkHook(name: string, hook: unknown): void {
  if (hook === undefined) return;
  const keys = isObject(hook) ? Object.keys(hook) : [];
  if (keys.length !== 1 || !handlers.has(keys[0] ?? ''))
    throw new InjectError(
      `the annotation ${lifecycleKey}: ${name} must have exactly one of ${[...handlers].join(', ')}`,
    );
}

function modeOf(mode: unknown): Pick<Hooks, 'lifecycleMode'> {
  if (mode === undefined) return {};
  if (mode === 'merge' || mode === 'replace') return { lifecycleMode: mode };
  throw new InjectError(`the annotation ${lifecycleKey}: lifecycleMode must be merge or replace`);
}

/** The hooks of a container's `lifecycle`. */
export function hooksOf(lifecycle: JsonObject): Hooks {
  const { postStart, preStop } = lifecycle;
  return { ...(isObject(postStart) ? { postStart } : {}), ...(isObject(preStop) ? { preStop } : {}) };
}
