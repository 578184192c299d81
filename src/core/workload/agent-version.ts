// Which of the injector's settings an agent understands. An older agent does not start with some of them, and fails
// others. So the injector writes only what the agent in the pod's image supports. Environment variables and fields of
// ProxyConfig are not in this table, because every agent ignores those that it does not know.

import { asObject, type JsonObject, parseObject, textAt } from '../std/json.ts';
import { maxVariableBytes } from '../std/variable-limit.ts';
import { minorOf, versionOfImage } from './istio-version.ts';

/** Istio's first minor version (1.N) whose agent supports the setting, with the source. */
const firstMinor = {
  /** The command `pilot-agent wait` (istio/istio#24737). */
  waitCommand: 7,
  /** Entries in ISTIO_KUBE_APP_PROBERS. 1.7.0 exits because of the path `startupz` (istio/istio#26887). */
  startupProbe: 8,
  /** Upgrade notes of 1.12; agents before that exit because of `tcpSocket`. */
  tcpSocket: 12,
  /** Change notes of 1.13. */
  grpc: 13,
  /** The path /drain of the status port (istio/istio#47226). */
  drainRequest: 20,
  /** Paths below `/app-lifecycle/`; agents before that exit (istio/istio#53654). */
  lifecycleHook: 25,
} as const;

type AgentSetting = keyof typeof firstMinor;

const newestSetting = (Object.keys(firstMinor) as AgentSetting[]).reduce((a, b) =>
  firstMinor[b] > firstMinor[a] ? b : a,
);

/**
 * What an image without a version is treated as. Istio has no patches for older versions, and newer agents support
 * everything that this one does.
 */
const assumedMinor = 24;

/**
 * Whether the agent in a proxy container supports a setting. `compat: istio` assumes the newest agent if in doubt.
 * @param ofRevision the version of the revision, if the image is the revision's own. It counts if the image shows none
 */
export function supports(
  proxy: JsonObject,
  setting: AgentSetting,
  compat: 'fairway' | 'istio',
  ofRevision?: string,
): boolean {
  const version = versionOfImage(textAt(proxy, 'image') ?? '') ?? ofRevision;
  const assumed = compat === 'istio' ? Number.POSITIVE_INFINITY : assumedMinor;
  return (version === undefined ? assumed : minorOf(version)) >= firstMinor[setting];
}

/** Whether only the istiod of the version `to` sends hooks through the agent. An unknown `from` counts as old, an unknown `to` as new. */
export function startsForwardingHooks({ from, to }: Readonly<Record<'from' | 'to', string | undefined>>): boolean {
  const forwards = (version: string): boolean => minorOf(version) >= firstMinor.lifecycleHook;
  return (from === undefined || !forwards(from)) && (to === undefined || forwards(to));
}

/** The variable with the probes and hooks that the agent forwards, by their paths. */
export const probersVariable = 'ISTIO_KUBE_APP_PROBERS';

/** The settings that an entry of `probersVariable` needs. `kind` is the type of its handler. */
export function proberSettings(path: string, kind: string | undefined): readonly AgentSetting[] {
  return [
    ...(path.startsWith('/app-lifecycle/') ? (['lifecycleHook'] as const) : []),
    ...(path.endsWith('/startupz') ? (['startupProbe'] as const) : []),
    ...(kind === 'tcpSocket' || kind === 'grpc' ? ([kind] as const) : []),
  ];
}

/** The paths in a value of `probersVariable` that the agent does not start with. An image without a version supports all. */
export function unsupportedProbers(proxy: JsonObject, probers = ''): readonly string[] {
  if (probers.length > maxVariableBytes || supports(proxy, newestSetting, 'istio')) return [];
  return Object.entries(parseObject(probers) ?? {}).flatMap(([path, entry]) => {
    const needed = Object.keys(asObject(entry)).flatMap((kind) => proberSettings(path, kind));
    return needed.every((setting) => supports(proxy, setting, 'istio')) ? [] : [path];
  });
}

/** Only the name of an image shows that. */
export function hasFairwayAgent(image: string): boolean {
  return image.includes('fairway');
}

/** The agent's version for messages. */
export function agentName(proxy: JsonObject): string {
  const image = textAt(proxy, 'image') ?? '';
  const minor = minorIn(image);
  return minor === undefined
    ? `the proxy's agent, whose version the image ${image} does not show,`
    : `the agent of proxy 1.${minor}`;
}

function minorIn(image: string): number | undefined {
  const version = versionOfImage(image);
  return version === undefined ? undefined : minorOf(version);
}
