// Runs one pod in virtual time: passes the engine's effects to the simulated runtime, and the runtime's results and the
// scenario's events to the engine.
//
//   effects ──▶ runtime ──(later)──▶ inputs ──▶ transition ──▶ effects …        ticks run after everything else of the same time
//
// While the kubelet is unavailable (restart or lost node), its inputs and effects are kept until it is back. The API
// server continues.
import {
  createPod,
  type Effect,
  type Input,
  isForRuntime,
  isOver,
  type Manifest,
  type Pod,
  type PodState,
  type Policy,
  transition,
  wakeAtMs,
} from '../../core/pod/lifecycle/index.ts';
import { behaviourOf } from './behaviour.ts';
import type { Clock } from './clock.ts';
import { delaysOf } from './delays.ts';
import { type NodeEvent, resolveEvent } from './events.ts';
import { podFiles } from './process/files.ts';
import { createRuntime, type SimulatedRuntime } from './runtime.ts';
import { durationMs } from './scenario/duration.ts';
import type { Scenario, ScenarioEvent } from './scenario/format.ts';
import type { NodeTraceEntry, Observe } from './trace.ts';

export interface SimulatedPodOptions {
  readonly clock: Clock;
  readonly policy: Policy;
  readonly manifest: Manifest;
  readonly scenario: Scenario;
  readonly observe: Observe;
  /** The runtime does not answer probes from this time on; default: it answers all of them. */
  readonly probesUntilMs?: number;
}

export interface SimulatedPod {
  readonly state: PodState;
  readonly pod: Pod;
  readonly isOver: () => boolean;
  /** Passes an input to the engine that is not in the scenario. */
  readonly feed: (input: Input) => void;
}

/** Creates the pod now. It runs while the clock runs. */
export function startSimulatedPod(options: SimulatedPodOptions): SimulatedPod {
  const { clock, policy, manifest, scenario } = options;
  const createdAtMs = clock.nowMs;
  const runtime = createRuntime({
    clock,
    behaviour: behaviourOf(scenario, manifest.spec),
    files: podFiles(manifest.spec),
    delays: delaysOf(policy.timing, manifest.metadata.name),
    observe: (entry) => observeNode(options, entry),
  });
  const [state, effects] = createPod(policy, manifest, createdAtMs);
  const self: Self = {
    options,
    runtime,
    state,
    tick: 0,
    tickAtMs: Number.POSITIVE_INFINITY,
    isKubeletAvailable: true,
    pendingInputs: [],
    pendingEffects: [],
  };
  applyEffects(self, effects);
  for (const event of scenario.events ?? [])
    clock.at(createdAtMs + durationMs(event.at), () => applyEvent(self, event));
  return {
    get state() {
      return self.state;
    },
    get pod() {
      return self.state.api;
    },
    isOver: () => isOver(self.state),
    feed: (input) => feed(self, input),
  };
}

interface Self {
  readonly options: SimulatedPodOptions;
  readonly runtime: SimulatedRuntime;
  state: PodState;
  /** The number of the last scheduled tick; earlier ones are ignored. */
  tick: number;
  tickAtMs: number;
  isKubeletAvailable: boolean;
  readonly pendingInputs: Input[];
  readonly pendingEffects: EffectForRuntime[];
}

type EffectForRuntime = Parameters<SimulatedRuntime['perform']>[0];

function observeNode({ clock, observe }: SimulatedPodOptions, entry: NodeTraceEntry): void {
  observe({ atMs: clock.nowMs, ...entry });
}

function feed(self: Self, input: Input): void {
  const { clock, policy } = self.options;
  const [state, effects] = transition(policy, self.state, input, clock.nowMs);
  self.state = state;
  applyEffects(self, effects);
}

/** Passes an input of the kubelet to the engine, or keeps it until the kubelet is back. */
function feedKubelet(self: Self, input: Input): void {
  if (self.isKubeletAvailable) feed(self, input);
  else if (input.kind !== 'tick') self.pendingInputs.push(input);
}

function applyEffects(self: Self, effects: readonly Effect[]): void {
  const { clock, observe } = self.options;
  for (const effect of effects) {
    if (isForRuntime(effect)) perform(self, effect);
    else observe({ atMs: clock.nowMs, ...effect });
  }
  scheduleTick(self);
}

function perform(self: Self, effect: EffectForRuntime): void {
  const { clock, probesUntilMs = Number.POSITIVE_INFINITY } = self.options;
  if (effect.kind === 'probe' && clock.nowMs >= probesUntilMs) return;
  if (self.isKubeletAvailable) self.runtime.perform(effect, (input) => feedKubelet(self, input));
  else self.pendingEffects.push(effect);
}

function scheduleTick(self: Self): void {
  const atMs = wakeAtMs(self.state);
  if (atMs === self.tickAtMs) return;
  self.tickAtMs = atMs;
  const tick = ++self.tick;
  const run = () => {
    if (tick !== self.tick) return;
    self.tickAtMs = Number.POSITIVE_INFINITY;
    feedKubelet(self, { kind: 'tick' });
  };
  self.options.clock.at(atMs, run, true);
}

function applyEvent(self: Self, event: ScenarioEvent): void {
  const resolved = resolveEvent(event, self.state.api, self.options.policy);
  if (resolved.kind === 'rejected') return observeEvent(self, `${event.do} rejected`, resolved.why);
  observeEvent(self, describeEvent(event));
  if (resolved.kind === 'input') feed(self, resolved.input);
  else applyNodeEvent(self, resolved.event);
}

function observeEvent({ options: { clock, observe } }: Self, what: string, why = ''): void {
  observe({ atMs: clock.nowMs, kind: 'given', what, why });
}

/** The event's name and its keys, for the timeline. */
function describeEvent(event: ScenarioEvent): string {
  const { at: _at, do: name, ...rest } = event;
  const details = Object.entries(rest).map(
    ([key, value]) => `${key} ${typeof value === 'object' ? JSON.stringify(value) : String(value)}`,
  );
  return [name, ...details].join(' ');
}

function applyNodeEvent(self: Self, event: NodeEvent): void {
  switch (event.do) {
    case 'end-run': {
      const exit = typeof event.exit === 'number' ? { code: event.exit } : event.exit;
      const hasEnded = self.runtime.endRun(event.container, exit);
      return hasEnded ? undefined : observeEvent(self, 'end-run has no effect', `${event.container} is not running`);
    }
    case 'lose-record': {
      const instance = self.runtime.newestRun(event.container);
      return instance === undefined ? undefined : feedKubelet(self, { kind: 'recordLost', instance });
    }
    case 'lose-sandbox':
      return loseSandbox(self);
    case 'kubelet-restart':
      return restartKubelet(self, durationMs(event.down ?? 0));
    case 'lose-node':
      self.isKubeletAvailable = false;
      return feed(self, { kind: 'nodeLost' });
    case 'node-back':
      return resumeKubelet(self);
  }
}

function loseSandbox(self: Self): void {
  const sandbox = self.runtime.loseSandbox();
  if (sandbox === undefined) return;
  observeNode(self.options, { kind: 'sandbox', what: 'lost', sandbox });
  feedKubelet(self, { kind: 'sandboxLost', sandbox });
}

function restartKubelet(self: Self, downMs: number): void {
  const { clock } = self.options;
  self.isKubeletAvailable = false;
  const start = () => {
    self.isKubeletAvailable = true;
    // Operations that the old kubelet had requested are lost. The new kubelet requests them again.
    self.pendingEffects.length = 0;
    feed(self, { kind: 'kubeletRestart' });
    resumeKubelet(self);
  };
  if (downMs === 0) start();
  else clock.at(clock.nowMs + downMs, start);
}

/**
 * Performs the pending effects, passes the pending inputs to the engine, and adds a tick, because one may have been
 * due.
 */
function resumeKubelet(self: Self): void {
  self.isKubeletAvailable = true;
  for (const effect of self.pendingEffects.splice(0)) perform(self, effect);
  for (const input of self.pendingInputs.splice(0)) feed(self, input);
  feed(self, { kind: 'tick' });
}
