// The state of the simulated node: sandboxes, container runs, images and files. It also schedules the ends of operations.
import type { Container, InstanceId, RuntimeInput } from '../../core/pod/lifecycle/index.ts';
import type { Behaviour, HookName } from './behaviour.ts';
import type { Clock } from './clock.ts';
import type { Delays, Operation } from './delays.ts';
import type { FileView, PodFiles } from './process/files.ts';
import type { Process } from './process/process.ts';
import { durationMs } from './scenario/duration.ts';
import type { NodeTraceEntry } from './trace.ts';

/** One run of a container. */
export interface Run {
  readonly instance: InstanceId;
  readonly container: Container;
  readonly sandbox: string;
  /** The number of earlier starts of this container. */
  readonly number: number;
  readonly files: FileView;
  readonly process: Process;
  readonly deliver: (input: RuntimeInput) => void;
  startedAtMs: number;
  state: 'starting' | 'running' | 'ended';
  /** The number of the last scheduled wake-up; earlier ones are ignored. */
  wake: number;
  untilMs: number;
}

export interface ImageBehaviour {
  readonly present: boolean;
  readonly takes?: string | number | undefined;
  readonly fails?: string | undefined;
  readonly message?: string | undefined;
  readonly times?: number | undefined;
}

export interface Node {
  readonly clock: Clock;
  readonly behaviour: Behaviour;
  readonly observe: (entry: NodeTraceEntry) => void;
  readonly files: PodFiles;
  readonly runs: Map<InstanceId, Run>;
  readonly sandboxes: string[];
  /** Sandboxes whose process has ended. Containers that run in them go on, but none can start. */
  readonly lostSandboxes: Set<string>;
  /** Running hooks by the number of the engine's call. */
  readonly hooks: Map<number, { readonly run: Run | undefined; readonly hook: HookName }>;
  readonly pulledImages: Set<string>;
  readonly delay: Delays;
  /** Calls back after a time in milliseconds. */
  in(ms: number, call: () => void): void;
  /** Calls back after the delay of an operation. */
  after(operation: Operation, call: () => void): void;
  /** The scenario's duration of an operation in milliseconds, or else the operation's delay. */
  durationOf(operation: Operation, inScenario: string | number | undefined): number;
  /** Returns how often it was called before with this key. */
  countAttempt(key: string): number;
  image(name: string): ImageBehaviour;
  newestRun(container: string): Run | undefined;
}

export interface NodeOptions {
  readonly clock: Clock;
  readonly delays: Delays;
  readonly behaviour: Behaviour;
  readonly observe: Node['observe'];
  readonly files: PodFiles;
}

export function createNode({ clock, delays, behaviour, observe, files }: NodeOptions): Node {
  const attempts = new Map<string, number>();
  const pulledImages = new Set<string>();
  const runs: Node['runs'] = new Map();
  const wait = (ms: number, call: () => void) => clock.at(clock.nowMs + ms, call);
  return {
    clock,
    behaviour,
    observe,
    files,
    runs,
    sandboxes: [],
    lostSandboxes: new Set(),
    hooks: new Map(),
    pulledImages,
    delay: delays,
    in: wait,
    after: (operation, call) => wait(delays(operation), call),
    durationOf: (operation, inScenario) => (inScenario === undefined ? delays(operation) : durationMs(inScenario)),
    countAttempt: (key) => {
      const count = attempts.get(key) ?? 0;
      attempts.set(key, count + 1);
      return count;
    },
    image: (name) => imageBehaviour(behaviour, name, pulledImages),
    newestRun: (container) => [...runs.values()].filter((run) => run.container.name === container).at(-1),
  };
}

function imageBehaviour(behaviour: Behaviour, name: string, pulled: ReadonlySet<string>): ImageBehaviour {
  const images = behaviour.scenario.images ?? {};
  const image = Object.hasOwn(images, name) ? images[name] : undefined;
  if (image === undefined) return { present: true };
  if (image === 'absent') return { present: pulled.has(name) };
  return { ...image, present: pulled.has(name) || (image.present ?? image.fails === undefined) };
}
