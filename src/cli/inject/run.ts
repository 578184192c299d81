// Runs `fairway inject`: reads and injects everything, and writes the output only if there is no problem.

import { listItems, readValue, transformStream } from '../../core/formats/manifest/index.ts';
import { ruleKinds } from '../../core/pod/refusal/index.ts';
import { type Fleet, unnamedCluster } from '../../core/rollout/fleet/index.ts';
import { revisionTrouble } from '../../core/rollout/spec/index.ts';
import {
  indexProxyConfigs,
  type JsonObject,
  type ProxyConfigResource,
  proxyConfigResource,
} from '../../core/sidecar/inject/index.ts';
import { ManifestError, SpecError, UsageError } from '../../core/std/errors.ts';
import { isObject, textAt } from '../../core/std/json.ts';
import { kindTable } from '../../core/workload/index.ts';
import { joinOutputs } from '../mutate/join-outputs.ts';
import { findFiles, readSource, type Source } from '../mutate/sources.ts';
import { print } from '../mutate/write.ts';
import type { Io } from '../shared/io.ts';
import { writeLine, writeProblems } from '../shared/print.ts';
import { loadLocalFleet } from '../shared/rollout-files.ts';
import { injectors } from './config.ts';
import type { InjectFlags } from './flags.ts';
import { type InjectState, injectSource } from './inject-source.ts';
import { reinjectionWarning } from './proxy-settings.ts';

/** @throws UsageError, SpecError, ManifestError, before any output */
export async function run(paths: readonly string[], flags: InjectFlags, io: Io): Promise<void> {
  if (paths.length === 0 && io.stdin.isTTY === true)
    throw new UsageError('nothing to read', { hint: 'name files or folders, or pipe manifests in' });
  const fleet = await loadLocalFleet(flags, io);
  checkRevision(flags, fleet);
  const sources: Source[] = [];
  for (const file of await findFiles(paths.length === 0 ? ['-'] : paths, io))
    sources.push(await readSource(file, io, flags.maxBytes));
  const state: InjectState = {
    flags,
    fleet,
    // Istio's injector does not support the kinds of fairway.yml.
    kinds: kindTable(flags.compat === 'istio' ? [] : fleet.kinds),
    ...readContext(sources, flags.namespace),
    configOf: injectors(flags, fleet, io),
    problems: [],
    messages: [],
    counts: { injected: 0, workloads: 0 },
  };
  const outputs = sources.map((source) => injectSource(source, state)).filter((text) => text !== '');
  if (state.problems.some(({ severity }) => severity === 'error')) throw new ManifestError(state.problems);
  report(state, io);
  await print(flags.output === 'json' ? outputs : joinOutputs(outputs.map((text) => [text])), io.stdout);
}

function report({ messages, counts, fleet, flags }: InjectState, io: Io): void {
  const hasOwnExclusions = [...(fleet?.clusters?.values() ?? [])].some(({ exclude }) => exclude.length > 0);
  if (hasOwnExclusions && flags.compat !== 'istio') writeProblems(unnamedCluster(flags.cluster, fleet), io);
  for (const line of messages) writeLine(io.stderr, line);
  const warning = counts.injected > 0 ? reinjectionWarning(fleet, flags) : undefined;
  if (warning !== undefined) writeLine(io.stderr, `warning: ${warning}`);
  writeLine(io.stderr, `fairway inject: ${counts.injected} of ${counts.workloads} workloads injected`);
}

function checkRevision({ revision = '' }: InjectFlags, fleet: Fleet): void {
  // '' is the control plane without a revision name, as in Istio.
  const trouble = revision === '' ? undefined : revisionTrouble(revision, fleet);
  if (trouble !== undefined) throw new SpecError([{ severity: 'error', ...trouble }]);
}

/** What the objects of all sources say about their workloads. */
function readContext(
  sources: readonly Source[],
  namespace: string | undefined,
): Pick<InjectState, 'proxyConfigs' | 'rules'> {
  const objects = sources.flatMap(contextIn);
  return {
    proxyConfigs: indexProxyConfigs(proxyConfigsIn(objects, namespace)),
    rules: objects.filter((object) => ruleKinds.has(textAt(object, 'kind') ?? '')),
  };
}

const contextKinds: readonly string[] = ['ProxyConfig', ...ruleKinds];

/** The objects of a source that affect the workloads of all sources. */
function contextIn(source: Source): readonly JsonObject[] {
  if (contextKinds.every((kind) => source.indexOf(kind, 0) === -1)) return [];
  const found: JsonObject[] = [];
  // The injection reports the problems of the text.
  transformStream(source, ({ tape }) => {
    const value = readValue(tape, 0) as JsonObject | null | undefined;
    for (const item of value ? (listItems(value) ?? [value]).filter(isObject) : [])
      if (contextKinds.includes(textAt(item, 'kind') ?? '')) found.push(item);
    return [];
  });
  return found;
}

function proxyConfigsIn(objects: readonly JsonObject[], namespace = ''): readonly ProxyConfigResource[] {
  return objects.filter(isProxyConfig).flatMap((object) => {
    const read = proxyConfigResource(object);
    return read === undefined ? [] : [{ ...read, namespace: read.namespace || namespace }];
  });
}

function isProxyConfig({ kind, apiVersion }: JsonObject): boolean {
  return kind === 'ProxyConfig' && typeof apiVersion === 'string' && apiVersion.startsWith('networking.istio.io/');
}
