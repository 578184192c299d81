// The port for processes: the agent's own, and those that it starts.

export interface HostProcesses {
  readonly isRoot: boolean;
  /** The id of this process. */
  readonly pid: number;
  readonly spawn: (program: Program) => Child;
  /** Runs a program to its end. After `timeoutMs` it is killed with its descendants. */
  readonly run: (program: string, args: readonly string[], stdin?: string, timeoutMs?: number) => Promise<RunResult>;
  /** Calls `run` for each SIGTERM, SIGINT and SIGHUP. Also ignores SIGUSR1 and SIGUSR2, which would end the process. */
  readonly onTerminate: (run: () => void) => void;
  /** Calls `run` for each uncaught error instead of ending the process. */
  readonly onUnexpected: (run: (error: unknown) => void) => void;
  /**
   * The start time of a process in clock ticks since boot, which differs if a pid was reused; undefined if there is no
   * such process.
   */
  readonly startTicks: (pid: number) => number | undefined;
  /** Whether the containers of this pod see each other's processes. */
  readonly areShared: () => boolean;
  /** Whether a process of another container runs. Only for pods whose containers share their processes. */
  readonly othersRun: () => boolean;
  /** The negative PID of a child means its process group. */
  readonly kill: (pid: number, signal: 'SIGTERM' | 'SIGKILL') => void;
  /** Kills all processes whose working folder is this one. */
  readonly killIn: (folder: string) => void;
  /** Resource usage of this process. */
  readonly usage: () => ProcessUsage;
}

export interface ProcessUsage {
  readonly cpuSeconds: number;
  readonly residentBytes: number;
  readonly virtualBytes: number;
  readonly maxVirtualBytes: number;
  readonly openFiles: number;
  readonly maxOpenFiles: number;
  /** Unix time. */
  readonly startedAtSeconds: number;
  /** Bytes that all processes in the network namespace received. */
  readonly receivedBytes: number;
  readonly sentBytes: number;
}

export interface RunResult {
  /** 127 if the program does not exist. */
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Program {
  readonly path: string;
  readonly args: readonly string[];
  /** Added to the agent's environment. */
  readonly env: Readonly<Record<string, string>>;
  /** Needs root. */
  readonly user: { readonly uid: number; readonly gid: number } | undefined;
  /** It continues when this process ends. Default: it is killed. */
  readonly continues?: boolean;
}

export interface Child {
  /** Undefined if the program could not be started; `ended` has the reason. */
  readonly pid: number | undefined;
  readonly kill: (signal: 'SIGTERM' | 'SIGKILL') => void;
  readonly ended: Promise<ChildExit>;
}

export type ChildExit =
  | { readonly kind: 'code'; readonly code: number }
  | { readonly kind: 'signal'; readonly name: string; readonly number: number }
  | { readonly kind: 'not-started'; readonly problem: string };
