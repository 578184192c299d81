// The container runtime of one pod: performs the lifecycle engine's effects with processes of this machine. The engine
// decides when to start, stop and probe containers.
import { mkdirSync, rmSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { PassThrough, type Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ContainerConfig } from '../../core/pod/container/index.ts';
import type { CancelHook, Container, RuntimeEffect, RuntimeInput } from '../../core/pod/lifecycle/index.ts';
import type { ExecRequest, PodOnNode, PodRuntime } from '../../ports/pod-node.ts';
import { type Deliver, type Effect, EffectRunner } from '../pod-runtime/effect-runner.ts';
import { runAfter } from '../pod-runtime/long-timer.ts';
import { type Folders, removeFolders } from '../pod-runtime/run-folders.ts';
import { RunningFiles } from '../pod-runtime/running-files.ts';
import { Runs } from '../pod-runtime/runs.ts';
import { createTerminationLog, readTerminationLog } from '../pod-runtime/termination-log.ts';
import { bindMounts, type Volumes, writeVolumes } from '../pod-runtime/volumes.ts';
import { type ExecOutcome, execOutputLimitBytes, probeOnce, runHook, type Target } from '../probe/handler.ts';
import { signalNumber, systemPath } from './children.ts';
import type { Isolation, LaunchPlan, RunningProcess, SandboxHandle } from './isolation.ts';
import { writeLogs } from './logs.ts';

export interface ProcessPodOptions {
  readonly isolation: Isolation;
  /** The pod's folders for volumes and temporary files; deleted with the pod. */
  readonly folders: Folders;
  /** The pod's folder for logs; kept. */
  readonly logFolder: string;
  /** The folder with the root file system of each image. */
  readonly images: ReadonlyMap<string, string>;
  readonly hostNetwork: boolean;
}

interface Run {
  readonly container: Container;
  readonly process: RunningProcess;
  readonly podIP: string;
  cancelKill?: () => void;
}

const outputWaitMs = 200;

export class ProcessPod implements PodRuntime {
  readonly #pod: PodOnNode;
  readonly #options: ProcessPodOptions;
  readonly #sandboxes = new Map<string, SandboxHandle>();
  readonly #runs = new Runs<Run>();
  readonly #effects = new EffectRunner();
  readonly #runningFiles: RunningFiles;
  #volumes: Volumes = new Map();

  constructor(pod: PodOnNode, options: ProcessPodOptions) {
    this.#pod = pod;
    this.#options = options;
    this.#runningFiles = new RunningFiles(join(options.folders.state, 'running'), pod.regularContainers);
  }

  perform(effect: RuntimeEffect | CancelHook, deliver: Deliver): void {
    this.#effects.perform(effect, deliver, (each) => this.#run(each, deliver));
  }

  async exec(container: string, request: ExecRequest): Promise<number> {
    const run = this.#runs.latest(container);
    const { command, stdin, stdout, stderr } = request;
    return await run.process.exec({ argv: command, stdin, stdout, stderr }).exited;
  }

  logFile(container: string, restartCount: number): string {
    return join(this.#options.logFolder, container, `${restartCount}.log`);
  }

  async close(): Promise<void> {
    this.#effects.cancelHooks();
    const handles = [...this.#sandboxes.values()];
    this.#sandboxes.clear();
    const exits = [...this.#runs.values()].map((run) => run.process.exited);
    await Promise.all(handles.map((handle) => handle.stop()));
    await Promise.all(exits);
    removeFolders(this.#options.folders);
  }

  async #run(effect: RuntimeEffect, deliver: Deliver): Promise<RuntimeInput | undefined> {
    const { call } = effect;
    switch (effect.kind) {
      case 'mountVolumes':
        this.#volumes = writeVolumes(this.#options.folders, this.#pod);
        return { kind: 'done', call };
      case 'createSandbox':
        return await this.#createSandbox(effect, deliver);
      case 'stopSandbox':
        return await this.#stopSandbox(effect);
      case 'pullImage':
        return { kind: 'pulled', call, message: this.#imageNote(effect.image) };
      case 'startContainer':
        return await this.#start(effect, deliver);
      case 'runHook':
        return await this.#runHook(effect);
      case 'stopContainer':
        this.#stop(effect);
        return undefined;
      case 'removeContainer':
        rmSync(this.#folderOf(effect.instance), { recursive: true, force: true });
        return { kind: 'done', call };
      case 'updateResources': // resource limits are not enforced
        return { kind: 'done', call };
      case 'probe': {
        const verdict = await probeOnce(effect.spec, targetOf(this.#runs.running(effect.instance)), effect.timeoutMs);
        return { kind: 'probed', call, ...verdict };
      }
    }
  }

  async #createSandbox({ call, sandbox }: Effect<'createSandbox'>, deliver: Deliver): Promise<RuntimeInput> {
    const { isolation, hostNetwork } = this.#options;
    const handle = await isolation.createSandbox({ hostname: this.#pod.hostname, hostNetwork });
    this.#sandboxes.set(sandbox, handle);
    void handle.ended.then(() => {
      if (this.#sandboxes.delete(sandbox)) deliver({ kind: 'sandboxLost', sandbox });
    });
    return { kind: 'sandboxCreated', call, ip: handle.ip };
  }

  async #stopSandbox({ call, sandbox }: Effect<'stopSandbox'>): Promise<RuntimeInput> {
    const handle = this.#sandboxes.get(sandbox);
    this.#sandboxes.delete(sandbox);
    await handle?.stop();
    return { kind: 'done', call };
  }

  #imageNote(image: string): string {
    const folder = this.#options.images.get(image);
    return folder === undefined
      ? 'Container uses the files of this machine'
      : `Image "${image}" is the folder ${folder}`;
  }

  async #start(effect: Effect<'startContainer'>, deliver: Deliver): Promise<RuntimeInput> {
    const { call, container } = effect;
    const failed = (reason: string, message: string): RuntimeInput => ({ kind: 'failed', call, reason, message });
    const sandbox = this.#sandboxes.get(effect.sandbox);
    if (sandbox === undefined) return failed('CreateContainerError', `sandbox ${effect.sandbox} is gone`);
    const config = this.#pod.configure(container, sandbox.ip);
    if (!config.found) return failed('CreateContainerConfigError', config.message);
    if (config.value.command.length + config.value.args.length === 0)
      return failed('CreateContainerError', 'no command specified: an image alone cannot run on this machine');
    this.#runningFiles.add(container.name);
    const launched = await sandbox.launch(this.#planOf(config.value, effect));
    if (launched.kind !== 'running') this.#runningFiles.remove(container.name);
    if (launched.kind === 'refused') return failed('CreateContainerError', launched.message);
    if (launched.kind === 'failed') return failed('RunContainerError', launched.message);
    const run: Run = { container, process: launched.process, podIP: sandbox.ip };
    this.#runs.set(effect.instance, run);
    void this.#follow(run, effect).then(deliver);
    return { kind: 'started', call, containerID: `process://${this.#pod.uid}/${effect.instance}` };
  }

  /** Writes the container's log, and resolves with its exit. */
  async #follow(run: Run, { instance, restartCount }: Effect<'startContainer'>): Promise<RuntimeInput> {
    const { name } = run.container;
    const logs = writeLogs(run.process, {
      file: this.logFile(name, restartCount),
      onLine: (stream, line) => this.#pod.onLine({ container: name, restartCount, stream, text: line }),
    });
    const exitCode = await run.process.exited;
    this.#runningFiles.remove(name);
    run.cancelKill?.();
    this.#runs.delete(instance);
    await Promise.race([logs, sleep(outputWaitMs, undefined, { ref: false })]);
    run.process.stdout.destroy(); // a process that has left the container may hold them open
    run.process.stderr.destroy();
    return { kind: 'exited', instance, exitCode, message: readTerminationLog(this.#folderOf(instance)) };
  }

  async #runHook({ call, instance, handler }: Effect<'runHook'>): Promise<RuntimeInput> {
    return await this.#effects.runHook(call, (signal) =>
      runHook(handler, targetOf(this.#runs.running(instance)), signal),
    );
  }

  /** Does nothing if the container has ended. */
  #stop({ instance, signal = 'SIGTERM', timeoutMs }: Effect<'stopContainer'>): void {
    const run = this.#runs.get(instance);
    const number = signalNumber(signal);
    if (number === undefined) throw new Error(`unknown signal: ${signal}`);
    if (run === undefined) return;
    run.process.signal(number);
    run.cancelKill?.();
    run.cancelKill = runAfter(timeoutMs, () => run.process.signal(constants.signals.SIGKILL));
  }

  #planOf(config: ContainerConfig, { instance, container }: Effect<'startContainer'>): LaunchPlan {
    const folder = this.#folderOf(instance);
    mkdirSync(join(folder, 'run'), { recursive: true });
    const terminationLog = createTerminationLog(folder, container);
    const hasNamespaces = this.#options.isolation.kind === 'namespaces';
    const runningFiles = this.#runningFiles.settingsFor(container.name, hasNamespaces ? 'mounted' : 'unmounted');
    return {
      argv: [...config.command, ...config.args],
      env: {
        PATH: systemPath,
        HOSTNAME: this.#pod.hostname,
        ...Object.fromEntries([...runningFiles.env, ...config.env]),
      },
      workingDir: config.workingDir,
      user: config.user,
      root: this.#options.images.get(config.image),
      mounts: [
        ...bindMounts(this.#volumes, config.mounts),
        ...(hasNamespaces ? [terminationLog] : []),
        ...runningFiles.mounts,
      ],
      folder: join(folder, 'run'),
    };
  }

  #folderOf(instance: string): string {
    return join(this.#options.folders.state, 'containers', instance.replaceAll('/', '-'));
  }
}

function targetOf(run: Run): Target {
  return {
    container: run.container,
    podIP: run.podIP,
    exec: (command, signal) => execIn(run.process, command, signal),
  };
}

/** Rejects if the command cannot start, as a container runtime does. The kubelet ignores such a probe. */
async function execIn(process: RunningProcess, argv: readonly string[], signal: AbortSignal): Promise<ExecOutcome> {
  const output = new PassThrough();
  const started = process.exec({ argv, stdin: undefined, stdout: output, stderr: output });
  const content = beginningOf(output);
  signal.addEventListener('abort', () => started.kill());
  const exitCode = await started.exited;
  output.end();
  const text = await content;
  if (started.pid === undefined || (exitCode >= 126 && text.startsWith('nsenter: failed to execute')))
    throw new Error(`exec: "${argv[0]}": the container has no such program, or cannot run it`);
  return { exitCode, output: text };
}

/** Reads a stream to its end, and keeps as much as the kubelet does. */
async function beginningOf(stream: Readable): Promise<string> {
  const kept: Buffer[] = [];
  let missing = execOutputLimitBytes;
  for await (const piece of stream as AsyncIterable<Buffer>) {
    if (missing > 0) kept.push(piece.subarray(0, missing));
    missing -= piece.length;
  }
  return Buffer.concat(kept).toString('utf8');
}
