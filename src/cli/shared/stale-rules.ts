// Compares the rules in Krispr's ConfigMap with those of `--config`, for all namespaces of the cluster.
import { isDeepStrictEqual } from 'node:util';
import type { Snapshot } from '../../core/admission/injectors/index.ts';
import type { ReadRules, Rules } from '../../core/admission/review/index.ts';
import { type Fleet, ownRates } from '../../core/rollout/fleet/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { listNames } from '../../core/std/list-names.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { type DeployedRules, readDeployedRules } from './deployed-rules.ts';

/** Finds nothing if the rules of the cluster cannot be read. */
export async function readStaleRules(
  cluster: ApiServer,
  { configurations, namespaces }: Pick<Snapshot, 'configurations' | 'namespaces'>,
  wanted: ReadRules | undefined,
): Promise<readonly Problem[]> {
  const deployed = await readDeployedRules(cluster, configurations);
  const names = namespaces.map(({ name }) => name);
  return deployed === undefined ? [] : staleRules(deployed, wanted, names);
}

/** @param wanted the rules of `--config`; undefined without rollouts.yml */
export function staleRules(
  { path, readings }: DeployedRules,
  wanted: ReadRules | undefined,
  namespaces: readonly string[],
): readonly Problem[] {
  const valid = readings.flatMap((each) => (each.kind === 'valid' ? each.value : []));
  if (valid.length === 0) return [invalid(path, readings)];
  if (wanted === undefined) return [];
  const [messages = []] = valid
    .map((each) => differences(each, wanted, namespaces))
    .toSorted((a, b) => sizeOf(a) - sizeOf(b));
  const hint = 'if the edit is merged, it has not arrived in this cluster: deploy it';
  return messages
    .filter(({ names }) => names.length > 0)
    .map(({ text, names }) => ({
      code: 'krispr-stale',
      severity: 'warning',
      path,
      message: `${text} ${listNames(names)}`,
      hint,
    }));
}

type Differences = readonly { readonly text: string; readonly names: readonly string[] }[];
const sizeOf = (all: Differences): number => all.reduce((sum, { names }) => sum + names.length, 0);

function differences(deployed: ReadRules, wanted: ReadRules, namespaces: readonly string[]): Differences {
  const [here, there] = [settingsOf(deployed.fleet), settingsOf(wanted.fleet)];
  return [
    {
      text: 'its rules and those of --config give different revisions to',
      names: namespaces.filter((name) => revisionOf(deployed.rules, name) !== revisionOf(wanted.rules, name)),
    },
    {
      text: 'its fairway.yml and that of --config differ in',
      names: Object.keys(here).filter((key) => !isDeepStrictEqual(here[key], there[key])),
    },
  ];
}

/** What Krispr, the injector and the mover read besides the revisions of namespaces, by the keys of fairway.yml. */
function settingsOf(fleet: Fleet): Readonly<Record<string, unknown>> {
  const { revisions, buckets, kinds, mover, lifecycle } = fleet;
  const rates = ownRates(fleet);
  return {
    'admission.unlabelled': new Map(fleet.unlabelled.map(({ pattern, action }) => [pattern.text, action])),
    remutateAfter: fleet.remutateAfterMs,
    mutators: fleet.shutdownGuard,
    kubernetes: fleet.kubernetesMinor,
    revisions,
    buckets,
    kinds,
    // Krispr needs no name of its cluster for these rates.
    mover: rates.size === 0 ? mover : { ...mover, proxiesPerMinute: rates },
    lifecycle,
  };
}

function revisionOf(rules: Rules, namespace: string): string | undefined {
  const assignment = rules.assignmentOf(namespace);
  return assignment.kind === 'assigned' ? assignment.revision : undefined;
}

function invalid(path: string, readings: DeployedRules['readings']): Problem {
  const errors = readings.flatMap(({ problems }) => problems).filter(({ severity }) => severity === 'error');
  // The readings for other clusters miss their files, which is normal.
  const cause = errors.find(({ code }) => code !== 'rollouts-missing') ?? errors[0];
  return {
    code: 'krispr-stale',
    severity: 'error',
    path,
    message:
      cause === undefined
        ? 'it does not exist'
        : `its rules are invalid: ${[cause.file, cause.message].filter(Boolean).join(': ')}`,
    hint: 'deploy valid files; running servers keep their last valid rules, but new ones do not get them',
  };
}
