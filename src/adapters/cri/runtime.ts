// The container runtime of one pod: performs the lifecycle engine's effects with CRI calls. The engine decides when to
// start, stop and probe containers.
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ContainerConfig } from '../../core/pod/container/index.ts';
import {
  type CancelHook,
  type Container,
  type RuntimeEffect,
  type RuntimeInput,
  terminationMessage,
} from '../../core/pod/lifecycle/index.ts';
import type { ExecRequest, PodOnNode, PodRuntime } from '../../ports/pod-node.ts';
import { type Deliver, type Effect, EffectRunner } from '../pod-runtime/effect-runner.ts';
import { type Folders, removeFolders } from '../pod-runtime/run-folders.ts';
import { RunningFiles } from '../pod-runtime/running-files.ts';
import { Runs } from '../pod-runtime/runs.ts';
import { createTerminationLog, readTerminationLog } from '../pod-runtime/termination-log.ts';
import { type BindMount, bindMounts, type Volumes, writeVolumes } from '../pod-runtime/volumes.ts';
import { probeOnce, runHook } from '../probe/handler.ts';
import type { CriClient } from './client.ts';
import { logPath, runConfig, type SandboxConfig, sandboxConfig } from './config.ts';
import { execToEnd, execWithin } from './exec.ts';
import { RuntimeService } from './generated/api_pb.js';
import { ensureImage, readImageUser } from './images.ts';
import { LogFollower } from './log-follower.ts';
import type { ContainerEnd, Relist } from './relist.ts';
import { resourcesOf } from './resources.ts';
import { removeSandbox, removeUnknown } from './sandboxes.ts';
import type { SubPathMounts } from './sub-paths.ts';

export interface CriPodOptions {
  readonly client: CriClient;
  readonly relist: Relist;
  /** The address of pods with hostNetwork. */
  readonly hostIP: string;
  /** Labels of all sandboxes and containers. */
  readonly labels: Readonly<Record<string, string>>;
  /** The pod's folders for volumes and temporary files; deleted with the pod. */
  readonly folders: Folders;
  /** The pod's folder for logs; kept. */
  readonly logFolder: string;
  readonly subPathMounts: () => SubPathMounts;
  readonly onClosed: () => void;
}

interface Sandbox {
  readonly id: string;
  readonly ip: string;
  readonly config: SandboxConfig;
}

/** What the creation of a container needs. */
interface Start {
  readonly sandbox: Sandbox;
  readonly config: ContainerConfig;
  readonly subPaths: SubPathMounts;
}

interface Run {
  readonly id: string;
  readonly container: Container;
  readonly podIP: string;
  readonly log: LogFollower;
  killTimer?: NodeJS.Timeout;
}

const service = RuntimeService.method;

const asError = (error: unknown): Error => (error instanceof Error ? error : new Error(String(error)));

export class CriPod implements PodRuntime {
  readonly #pod: PodOnNode;
  readonly #options: CriPodOptions;
  readonly #sandboxes = new Map<string, Sandbox>();
  /** The runtime's container id of each instance that has not been removed. */
  readonly #containerIds = new Map<string, string>();
  readonly #runs = new Runs<Run>();
  readonly #effects = new EffectRunner();
  /** Unfinished calls that create sandboxes or containers. */
  readonly #creations = new Set<Promise<unknown>>();
  readonly #runningFiles: RunningFiles;
  #volumes: Volumes = new Map();
  #closed: Promise<void> | undefined;

  constructor(pod: PodOnNode, options: CriPodOptions) {
    this.#pod = pod;
    this.#options = options;
    this.#runningFiles = new RunningFiles(join(options.folders.state, 'running'), pod.regularContainers);
  }

  perform(effect: RuntimeEffect | CancelHook, deliver: Deliver): void {
    this.#effects.perform(effect, deliver, (each) => this.#run(each, deliver));
  }

  async exec(container: string, request: ExecRequest): Promise<number> {
    const run = this.#runs.latest(container);
    return await execToEnd(this.#options.client, run.id, request);
  }

  logFile(container: string, restartCount: number): string {
    return join(this.#options.logFolder, logPath(container, restartCount));
  }

  /** Can be called repeatedly. Sandboxes that cannot be removed now are removed when the node is closed. */
  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  async #close(): Promise<void> {
    this.#effects.cancelHooks();
    await Promise.allSettled(this.#creations);
    const { client, relist, folders, onClosed } = this.#options;
    for (const run of this.#runs.values()) {
      clearTimeout(run.killTimer);
      run.log.finish();
    }
    const sandboxes = [...this.#sandboxes.values()];
    this.#sandboxes.clear();
    for (const { id } of sandboxes) relist.forgetSandbox(id);
    await Promise.allSettled(sandboxes.map(({ id }) => removeSandbox(client, id)));
    removeFolders(folders);
    onClosed();
  }

  async #run(effect: RuntimeEffect, deliver: Deliver): Promise<RuntimeInput | undefined> {
    const { call } = effect;
    const { client } = this.#options;
    switch (effect.kind) {
      case 'mountVolumes':
        this.#volumes = writeVolumes(this.#options.folders, this.#pod);
        return { kind: 'done', call };
      case 'createSandbox':
        return await this.#track(this.#createSandbox(effect, deliver));
      case 'stopSandbox':
        return await this.#stopSandbox(effect);
      case 'pullImage':
        return await ensureImage(client, effect, this.#sandboxConfig(0));
      case 'startContainer':
        return await this.#track(this.#start(effect, deliver));
      case 'runHook':
        return await this.#runHook(effect);
      case 'stopContainer':
        await this.#stop(effect);
        return undefined;
      case 'removeContainer':
        return await this.#removeContainer(effect);
      case 'updateResources': {
        const { id: containerId } = this.#runs.running(effect.instance);
        await client.call(service.updateContainerResources, { containerId, linux: resourcesOf(effect.resources) });
        return { kind: 'done', call };
      }
      case 'probe': {
        const target = this.#targetOf(effect.instance, effect.timeoutMs);
        return { kind: 'probed', call, ...(await probeOnce(effect.spec, target, effect.timeoutMs)) };
      }
    }
  }

  /** `close` waits for these calls, because a sandbox can be removed only after it was created. */
  async #track<T>(creation: Promise<T>): Promise<T> {
    this.#creations.add(creation);
    try {
      return await creation;
    } finally {
      this.#creations.delete(creation);
    }
  }

  async #createSandbox(effect: Effect<'createSandbox'>, deliver: Deliver): Promise<RuntimeInput> {
    const { client, relist, hostIP, logFolder } = this.#options;
    const { call, sandbox } = effect;
    mkdirSync(logFolder, { recursive: true });
    const config = this.#sandboxConfig(effect.attempt);
    await removeUnknown(
      client,
      config.labels ?? {},
      [...this.#sandboxes.values()].map(({ id }) => id),
    );
    const { podSandboxId } = await client.call(service.runPodSandbox, { config });
    const { status } = await client.call(service.podSandboxStatus, { podSandboxId });
    const ip = this.#pod.hostNetwork ? hostIP : (status?.network?.ip ?? '');
    this.#sandboxes.set(sandbox, { id: podSandboxId, ip, config });
    relist.watchSandbox(podSandboxId, () => deliver({ kind: 'sandboxLost', sandbox }));
    return { kind: 'sandboxCreated', call, ip };
  }

  /** The sandbox is removed only when the pod is closed, because the ends of its containers must still be read. */
  async #stopSandbox({ call, sandbox }: Effect<'stopSandbox'>): Promise<RuntimeInput> {
    const { client, relist } = this.#options;
    const podSandboxId = this.#sandboxes.get(sandbox)?.id;
    if (podSandboxId !== undefined) {
      relist.forgetSandbox(podSandboxId);
      await client.call(service.stopPodSandbox, { podSandboxId });
    }
    return { kind: 'done', call };
  }

  async #start(effect: Effect<'startContainer'>, deliver: Deliver): Promise<RuntimeInput> {
    const { call, container, instance } = effect;
    const { client } = this.#options;
    const failed = (reason: string, message: string): RuntimeInput => ({ kind: 'failed', call, reason, message });
    const sandbox = this.#sandboxes.get(effect.sandbox);
    if (sandbox === undefined) return failed('CreateContainerError', `sandbox ${effect.sandbox} is gone`);
    const config = this.#pod.configure(container, sandbox.ip, await readImageUser(client, container.image));
    if (!config.found) return failed('CreateContainerConfigError', config.message);
    using subPaths = this.#options.subPathMounts();
    const containerId = await this.#create(effect, { sandbox, config: config.value, subPaths }).catch(asError);
    if (containerId instanceof Error) return failed('CreateContainerError', containerId.message);
    this.#containerIds.set(instance, containerId);
    this.#runningFiles.add(container.name);
    try {
      await client.call(service.startContainer, { containerId });
    } catch (error) {
      this.#runningFiles.remove(container.name);
      return failed('RunContainerError', asError(error).message);
    }
    this.#follow(effect, { id: containerId, container, podIP: sandbox.ip }, deliver);
    return { kind: 'started', call, containerID: `containerd://${containerId}` };
  }

  async #create(effect: Effect<'startContainer'>, start: Start): Promise<string> {
    const { sandbox, config } = start;
    const { instance, container, restartCount } = effect;
    const { client, labels } = this.#options;
    mkdirSync(dirname(this.logFile(container.name, restartCount)), { recursive: true });
    const target = container['targetContainerName'];
    const runningFiles = this.#runningFiles.settingsFor(container.name, 'mounted');
    const request = runConfig(
      { ...config, env: [...runningFiles.env, ...config.env] },
      {
        pod: this.#pod,
        container,
        attempt: Number(instance.slice(instance.lastIndexOf('/') + 1)),
        restartCount,
        mounts: [...this.#mountsOf(effect, start), ...runningFiles.mounts],
        labels,
        targetId: [...this.#runs.values()].findLast((run) => run.container.name === target)?.id,
      },
    );
    const creation = { podSandboxId: sandbox.id, config: request, sandboxConfig: sandbox.config };
    return (await client.call(service.createContainer, creation)).containerId;
  }

  #mountsOf({ instance, container }: Effect<'startContainer'>, { sandbox, config, subPaths }: Start): BindMount[] {
    const { ip } = sandbox;
    const mounts = [...bindMounts(this.#volumes, config.mounts, subPaths.add)];
    const folder = this.#folderOf(instance);
    mounts.push(createTerminationLog(folder, container));
    if (!this.#pod.hostNetwork && mounts.every(({ target }) => target !== '/etc/hosts')) {
      const source = join(folder, 'hosts');
      writeFileSync(source, `127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost\n${ip}\t${this.#pod.hostname}\n`);
      mounts.push({ source, target: '/etc/hosts', readOnly: false });
    }
    return mounts;
  }

  /** Passes the container's output to the pod, and delivers its end. */
  #follow(
    { instance, restartCount }: Effect<'startContainer'>,
    started: Pick<Run, 'id' | 'container' | 'podIP'>,
    deliver: Deliver,
  ): void {
    const { name } = started.container;
    const log = new LogFollower({
      file: this.logFile(name, restartCount),
      reopen: () => this.#options.client.call(service.reopenContainerLog, { containerId: started.id }),
      onLine: (stream, text) => this.#pod.onLine({ container: name, restartCount, stream, text }),
    });
    const run: Run = { ...started, log };
    this.#runs.set(instance, run);
    this.#options.relist.watchContainer(run.id, (end) => {
      clearTimeout(run.killTimer);
      this.#runningFiles.remove(name);
      this.#runs.delete(instance);
      log.finish();
      deliver(this.#inputOf(end, instance, run));
    });
  }

  #inputOf(end: ContainerEnd, instance: string, { container, log }: Run): RuntimeInput {
    if (end.kind === 'lost') return { kind: 'recordLost', instance };
    if (end.kind === 'unknown') return { kind: 'unknown', instance };
    const { exitCode, reason, message } = end.status;
    const file = readTerminationLog(this.#folderOf(instance));
    const ownMessage = terminationMessage(container, { exitCode, file, log: log.tail });
    return {
      kind: 'exited',
      instance,
      exitCode,
      ...(reason === '' ? {} : { reason }),
      ...(ownMessage === '' && message === '' ? {} : { message: ownMessage === '' ? message : ownMessage }),
    };
  }

  async #runHook({ call, instance, handler, timeoutMs }: Effect<'runHook'>): Promise<RuntimeInput> {
    return await this.#effects.runHook(call, (signal) => runHook(handler, this.#targetOf(instance, timeoutMs), signal));
  }

  /**
   * Does nothing if the container has ended. CRI's time-out is in whole seconds, so a timer ends the container after a
   * fraction of one.
   */
  async #stop({ instance, timeoutMs }: Effect<'stopContainer'>): Promise<void> {
    const run = this.#runs.get(instance);
    if (run === undefined) return;
    const { client } = this.#options;
    const stop = (seconds: number) =>
      client.call(service.stopContainer, { containerId: run.id, timeout: BigInt(seconds) });
    clearTimeout(run.killTimer);
    if (timeoutMs % 1000 > 0) run.killTimer = setTimeout(() => void stop(0).catch(() => undefined), timeoutMs);
    await stop(Math.ceil(timeoutMs / 1000));
  }

  async #removeContainer({ call, instance }: Effect<'removeContainer'>): Promise<RuntimeInput> {
    const containerId = this.#containerIds.get(instance);
    if (containerId !== undefined) await this.#options.client.call(service.removeContainer, { containerId });
    this.#containerIds.delete(instance);
    rmSync(this.#folderOf(instance), { recursive: true, force: true });
    return { kind: 'done', call };
  }

  #sandboxConfig(attempt: number): SandboxConfig {
    const { logFolder, labels } = this.#options;
    return sandboxConfig(this.#pod, { attempt, logFolder, labels });
  }

  #targetOf(instance: string, timeoutMs: number | undefined) {
    const { id, container, podIP } = this.#runs.running(instance);
    return {
      container,
      podIP,
      exec: (command: readonly string[], signal: AbortSignal) =>
        execWithin(this.#options.client, { containerId: id, command, timeoutMs }, signal),
    };
  }

  #folderOf(instance: string): string {
    return join(this.#options.folders.state, 'containers', instance.replaceAll('/', '-'));
  }
}
