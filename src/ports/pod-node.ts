// The port to a machine that runs pods, as processes or with containerd. Each pod has its own runtime.
import type { Readable, Writable } from 'node:stream';
import type { ContainerConfig, ImageUser, Lookup, VolumePlan } from '../core/pod/container/index.ts';
import type { Container, ContainerRuntime } from '../core/pod/lifecycle/index.ts';

export interface PodNode {
  /** The address of this machine for pods, and of pods with hostNetwork. */
  readonly hostIP: string;
  /** Sentences for the user, for example about missing features. */
  readonly notes: readonly string[];
  /** Creates the runtime of a pod without starting anything. */
  open(pod: PodOnNode): PodRuntime;
  /** Kills all remaining containers. Can be called again, also before the first call has ended. */
  close(): Promise<void>;
}

/** The view of a pod for its runtime. */
export interface PodOnNode {
  readonly uid: string;
  readonly name: string;
  readonly namespace: string;
  readonly hostname: string;
  readonly hostNetwork: boolean;
  /** Whether one of its containers is privileged. */
  readonly isPrivileged?: boolean;
  readonly labels: Readonly<Record<string, string>>;
  /** The names of the regular containers. */
  readonly regularContainers: readonly string[];
  /** The group of files in volumes. */
  readonly fsGroup: number | undefined;
  volumes(): Lookup<readonly VolumePlan[]>;
  /** Resolves references to ConfigMaps, Secrets and the pod's fields. Without `imageUser`, the image runs as root. */
  configure(container: Container, podIP: string, imageUser?: ImageUser): Lookup<ContainerConfig>;
  onLine(line: LogLine): void;
}

export interface LogLine {
  readonly container: string;
  readonly restartCount: number;
  readonly stream: 'stdout' | 'stderr';
  readonly text: string;
}

export interface PodRuntime extends ContainerRuntime {
  /** Runs a command in a running container. Rejects if the container is not running. */
  exec(container: string, request: ExecRequest): Promise<number>;
  /** The log file of a run, in CRI's format. It may not exist yet. */
  logFile(container: string, restartCount: number): string;
  /** Kills the pod's containers and removes everything except its logs. */
  close(): Promise<void>;
}

export interface ExecRequest {
  readonly command: readonly string[];
  readonly stdin?: Readable | undefined;
  readonly stdout: Writable;
  readonly stderr: Writable;
}
