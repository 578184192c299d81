// Tries by dry run whether the next proxy of a pod outlasts its preStop sleep, which may be the shutdown guard.
import { proxyOrderRisks } from '../../../core/sidecar/classic/index.ts';
import { graceSeconds } from '../../../core/sidecar/proxy/index.ts';
import type { Problem } from '../../../core/std/errors.ts';
import { type JsonObject, nameOf, objectAt, objectsAt, textsAt } from '../../../core/std/json.ts';
import { listNames } from '../../../core/std/list-names.ts';
import {
  injectedRevision,
  type Labels,
  type NextSidecar,
  nativeSidecarKey,
  overridesKey,
  preStopSeconds,
  proxyName,
  revisionName,
  successorIsNative,
  templatesKey,
} from '../../../core/workload/index.ts';
import type { ApiServer } from '../../../ports/cluster.ts';
import { dryRunGuarded, type Guard } from '../dry-run-pod.ts';
import { mapConcurrently } from '../map-concurrently.ts';
import { isUnlabelled, type Trials } from './trials.ts';

/** The parts of a pod that decide when its proxy ends. */
interface Probe extends Guard {
  readonly revision: string;
  readonly annotations: Labels;
}

export interface Sleeper {
  readonly namespace: string;
  readonly probe: Probe;
  /** The message of the risk that the pod already has. */
  readonly known: string | undefined;
}

type NamedSleeper = Sleeper & { readonly workload: string };

/** The annotations of a probe, with their longest values. Otherwise a tenant could make the injector slow. */
const maxLengths = new Map(
  Object.entries({ 'proxy.istio.io/config': 4096, 'sidecar.istio.io/proxyImage': 512, [templatesKey]: 64 }),
);

/** Empty if the pod does not sleep, has the revision already, or sets the drain in its own container istio-proxy. */
export function sleeperOf(pod: JsonObject, next: NextSidecar & { readonly namespace: string }): readonly Sleeper[] {
  const { namespace, revision } = next;
  const [own, spec] = [textsAt(objectAt(pod, 'metadata'), 'annotations'), objectAt(pod, 'spec')];
  const apps = objectsAt(spec, 'containers').filter((each) => nameOf(each) !== proxyName);
  const seconds = Math.min(graceSeconds(spec), Math.ceil(Math.max(0, ...apps.map(preStopSeconds))));
  if (seconds === 0 || revisionName(injectedRevision({ annotations: own }) ?? revision) === revision) return [];
  const copied = Object.entries(own).filter(([key]) => maxLengths.has(key));
  const hasOwnDrain = /preStop|DRAIN/.test(own[overridesKey] ?? '');
  if (hasOwnDrain || copied.some(([key, value]) => value.length > (maxLengths.get(key) ?? 0))) return [];
  const annotations = { ...Object.fromEntries(copied), [nativeSidecarKey]: String(successorIsNative(pod, next)) };
  const probe = { revision, seconds, graceSeconds: graceSeconds(spec), annotations };
  return [{ namespace, probe, known: earlyEndOf(spec)?.message }];
}

/** One warning for all workloads with the same risk. */
export async function readShortDrains(
  cluster: ApiServer,
  sleepers: readonly NamedSleeper[],
  trials: Trials,
): Promise<readonly Problem[]> {
  const groups = Map.groupBy(sleepers, ({ probe }) => JSON.stringify(probe));
  const found = (await mapConcurrently([...groups.values()], (group) => tryGroup(cluster, group, trials))).flat();
  return Array.from(Map.groupBy(found, ({ probe, risk }) => `${probe.revision} ${risk.message}`).values(), (some) => {
    const { probe, risk } = some[0] as (typeof some)[number];
    const names = listNames([...new Set(some.map(({ workload }) => workload))], 20);
    const message = `in new pods of ${names} with ${probe.revision}, ${risk.message}`;
    return { code: risk.code, severity: 'warning', message, hint: risk.hint ?? '' };
  });
}

/** A risk is confirmed in the pod's own namespace if possible, because a ProxyConfig there can lengthen the drain. */
async function tryGroup(cluster: ApiServer, group: readonly NamedSleeper[], trials: Trials) {
  const { probe } = group[0] as Sleeper;
  const usual = await inject(cluster, probe, trials.namespacesFor(probe.revision));
  const message = earlyEndOf(usual ?? {})?.message;
  const affected = group.filter(({ known }) => message !== undefined && known !== message);
  const found = await mapConcurrently(
    [...Map.groupBy(affected, ({ namespace }) => namespace)],
    async ([namespace, some]) => {
      const own = await inject(cluster, probe, isUnlabelled(trials, namespace) ? [namespace] : []);
      const risk = earlyEndOf(own ?? usual ?? {});
      return some.flatMap((each) => (risk === undefined || risk.message === each.known ? [] : { ...each, risk }));
    },
  );
  return found.flat();
}

/** A pod without a risk is tried in a second namespace, because the first may have such a ProxyConfig. */
async function inject(cluster: ApiServer, probe: Probe, namespaces: readonly string[]) {
  let safe: JsonObject | undefined;
  for (const namespace of namespaces) {
    const spec = await dryRunGuarded(cluster, { ...probe, namespace }, probe);
    if (typeof spec !== 'object') continue;
    if (safe !== undefined || earlyEndOf(spec) !== undefined) return spec;
    safe = spec;
  }
  return safe;
}

function earlyEndOf(spec: JsonObject) {
  return proxyOrderRisks(spec).find(({ code }) => code === 'proxy-stops-first');
}
