// `fairway pod explain`: predicts start and termination of one pod and prints them as sentences or as data.

import {
  type Budget,
  budgetFindings,
  budgetOf,
  describeBudget,
  describeExits,
  describeStart,
  startSteps,
} from '../../../core/pod/forecast/index.ts';
import type { Pod, PodSpec } from '../../../core/pod/lifecycle/index.ts';
import { proxyOrderRisks } from '../../../core/sidecar/classic/index.ts';
import { bridgeRisks } from '../../../core/sidecar/handover/index.ts';
import { type Finding, formatProblem } from '../../../core/std/errors.ts';
import { asObject } from '../../../core/std/json.ts';
import { injectKey, proxyName, revisionKey } from '../../../core/workload/index.ts';
import {
  assumptionsOf,
  dashFindings,
  describeTermination,
  hookDurationOf,
  policyFor,
  readOnlyFindings,
  simulateTermination,
  terminationFindings,
  unknownFileFindings,
} from '../../../sim/pod/index.ts';
import type { Io } from '../../shared/io.ts';
import { printData, section, writeLine } from '../../shared/print.ts';
import { type KubeletFlags, policyOptions } from '../shared/kubelet-flags.ts';
import { loadPods, onePod } from '../shared/pod-files.ts';
import { loadScenario } from '../shared/scenario-file.ts';

export interface ExplainFlags extends KubeletFlags {
  readonly scenario?: string;
  readonly output: 'text' | 'json' | 'yaml';
  readonly name?: string;
}

export async function explainPod(file: string, flags: ExplainFlags, io: Io): Promise<void> {
  const scenario = await loadScenario(flags.scenario, io);
  const policy = policyFor(scenario, policyOptions(flags));
  const { manifest } = onePod(await loadPods([file], io, policy), flags.name);
  const hookTime = hookDurationOf(scenario, manifest.spec);
  const start = startSteps(manifest.spec, hookTime);
  const termination = budgetOf(manifest.spec, hookTime);
  const simulated = simulateTermination({ manifest, scenario, policy });
  const risks = [...risksOf(manifest.spec, termination, simulated), ...unknownFileFindings(manifest, scenario)];
  const findings = [...risks, ...readOnlyFindings(manifest, scenario), ...terminationFindings(simulated, termination)];
  const assumptions = [...missingProxy(manifest), ...assumptionsOf(manifest, scenario)];
  if (findings.some(({ severity }) => severity === 'error')) io.exitCode = 1;
  if (flags.output !== 'text')
    return printData(io, flags.output, { start, termination, drill: simulated, findings, assumptions });
  const { namespace = 'default', name } = manifest.metadata;
  writeLine(io.stdout, `Pod ${namespace}/${name}`);
  printSections(io, {
    Start: describeStart(start),
    Exits: describeExits(manifest.spec),
    'Termination (limits from the spec)': describeBudget(termination),
    'Termination (simulated)': describeTermination(simulated),
    Assumptions: assumptions,
    Findings: describeFindings(findings),
  });
}

function risksOf(
  spec: PodSpec,
  termination: Budget,
  simulated: ReturnType<typeof simulateTermination>,
): readonly Finding[] {
  // A container that is killed has its own finding.
  const ends = simulated.kind === 'drilled' ? simulated.ends.filter(({ killMs }) => killMs === undefined) : [];
  const endsMs = new Map(ends.map(({ container, exit }) => [container, exit?.atMs ?? 0]));
  const unknownHooks = termination.steps
    .filter(({ preStop }) => preStop.kind === 'unknown')
    .map((step) => step.container);
  return [
    ...proxyOrderRisks(asObject(spec), { endsMs, unknownHooks }),
    ...bridgeRisks(spec),
    ...dashFindings(spec),
    ...budgetFindings(spec, termination),
  ];
}

function missingProxy({ metadata, spec }: Pick<Pod, 'metadata' | 'spec'>): readonly string[] {
  const proxy = [...spec.containers, ...(spec.initContainers ?? [])].find(({ name }) => name === proxyName);
  const isLabelled = metadata.labels?.[revisionKey] !== undefined && metadata.labels[injectKey] !== 'false';
  if (proxy === undefined ? !isLabelled : proxy.image !== 'auto') return [];
  return ['the pod has no proxy yet; to include it, explain the output of `fairway inject`'];
}

function describeFindings(findings: readonly Finding[]): readonly string[] {
  return findings.length === 0 ? ['none'] : findings.flatMap((finding) => formatProblem(finding).split('\n'));
}

function printSections(io: Io, sections: Readonly<Record<string, readonly string[]>>): void {
  for (const [title, lines] of Object.entries(sections))
    if (lines.length > 0) io.stdout.write(`\n${section(title, lines, io.columns)}`);
}
