// The command line of `mxagent`, the daemon that changes the proxy of a virtual machine.
import { revisionNameProblem } from '../../../core/std/revision-name.ts';
import type { ArtifactSource } from '../../../ports/artifacts.ts';
import type { Host } from '../../../ports/host.ts';
import { logTo } from '../log.ts';
import type { Context } from '../part.ts';
import { readTable, tableHelp } from '../settings/table.ts';
import type { Env } from '../sources.ts';
import { Daemon } from './daemon.ts';
import { logHungEnvoy } from './hung-envoy.ts';
import type { Folders } from './layout.ts';
import { findRunning } from './running.ts';
import { type Settings, table } from './settings.ts';
import { readDiskError, readPin, readState, writePin } from './state-file.ts';
import { stopMachine } from './stop-machine.ts';
import { notifySystemd } from './systemd.ts';
import { tagReader } from './tag.ts';
import { tryVersion } from './trial.ts';
import { localVersions, type StoreSettings } from './versions.ts';

export interface Invocation {
  readonly args: readonly string[];
  readonly env: Env;
  readonly host: Host;
  /** The command line that starts this program, without arguments. */
  readonly self: readonly string[];
  readonly openStore: (settings: StoreSettings) => ArtifactSource;
}

interface Call extends Pick<Invocation, 'env' | 'self' | 'openStore'> {
  readonly settings: Settings;
  readonly folders: Folders;
  /** The argument after the command; empty if there is none. */
  readonly revision: string;
  readonly context: Context;
}

const usage = `Usage: mxagent COMMAND

  run              Change the proxy whenever the machine's tag changes
  status           Print the state as JSON
  pin REVISION     Use this revision instead of the tag
  unpin            Use the tag again
  stop             End the proxy and remove the interception rules, when the daemon has ended
`;
const usageError = 2;
const alreadyRuns = 3;
const unavailable = 69;

const commands: Readonly<Record<string, (call: Call) => Promise<number> | number>> = {
  run,
  status,
  pin: ({ revision, ...call }) => pin(call, revision),
  unpin: (call) => pin(call, undefined),
  stop,
  try: tryInNamespaces,
};

/** Runs one command and returns its exit code. */
export async function runMxagent({ args, env, host, ...program }: Invocation): Promise<number> {
  const { values: settings, words, unknown, errors, warnings } = readTable(table, args, env);
  const [name = 'help', revision = ''] = words;
  const command = Object.hasOwn(commands, name) ? commands[name] : undefined;
  const wantsHelp = unknown.includes('help') || unknown.includes('h');
  const problems = wantsHelp ? [] : [...errors, ...argumentProblems(words, unknown)];
  for (const problem of problems) host.printError(`error: ${problem}`);
  if (problems.length > 0) return usageError;
  if (command === undefined || wantsHelp) {
    host.print(`${usage}\n${tableHelp(table)}`);
    return name === 'help' || command !== undefined ? 0 : usageError;
  }
  for (const warning of warnings) host.printError(`warning: ${warning}`);
  const folders = { state: settings.stateFolder, run: settings.runFolder };
  const log = logTo(host, { json: settings.logAsJson, level: 'info' });
  return command({ settings, folders, revision, env, context: { host, log }, ...program });
}

function argumentProblems([name = '', ...rest]: readonly string[], unknownFlags: readonly string[]): readonly string[] {
  const needsRevision = ['pin', 'try'].includes(name);
  const problem = needsRevision ? revisionNameProblem(rest[0] ?? '') : undefined;
  return [
    ...unknownFlags.map((flag) => `unknown flag ${flag.length === 1 ? '-' : '--'}${flag}; see \`mxagent --help\``),
    ...rest
      .slice(needsRevision || name === 'help' ? 1 : 0)
      .map((word) => `unexpected argument ${word}; see \`mxagent --help\``),
    ...(problem === undefined ? [] : [problem.message]),
  ];
}

async function run({ settings, folders, env, self, openStore, context }: Call): Promise<number> {
  const { host, log } = context;
  const other = claimFolder(host, folders);
  if (other !== undefined) {
    log('error', 'another mxagent uses this folder', { folder: folders.run, pid: other });
    return alreadyRuns;
  }
  host.processes.onUnexpected((error) =>
    log('error', 'unexpected error; mxagent continues', { problem: String(error) }),
  );
  notifySystemd(env, host);
  const { store, storeRoot: rootFile, tagEveryMs, caAddress } = settings;
  const cacheFolder = `${folders.state}/cache`;
  const versions = store === '' ? localVersions(folders, host) : openStore({ store, rootFile, cacheFolder });
  const readTag = tagReader({ source: settings.tagSource, file: settings.tagFile, key: settings.tagKey }, context);
  void logHungEnvoy(folders, context);
  return await new Daemon({ folders, self, versions, readTag, tagEveryMs, caAddress }, context).run();
}

async function stop({ folders, context: { host } }: Call): Promise<number> {
  if (claimFolder(host, folders) !== undefined) {
    host.printError('error: mxagent runs, and would start another proxy; run `systemctl stop mxagent` first');
    return alreadyRuns;
  }
  const problem = await stopMachine(host, folders);
  if (problem !== undefined) host.printError(`error: cannot remove the interception rules: ${problem}`);
  return problem === undefined ? 0 : unavailable;
}

/** Returns the PID of another daemon. The lock is a file of root, because any user could take the name of an abstract socket. */
function claimFolder({ files, processes }: Host, folders: Folders): number | undefined {
  const path = `${folders.run}/daemon.pid`;
  const [pid = 0, ticks = -1] = files.read(path)?.split('\n').map(Number) ?? [];
  if (processes.startTicks(pid) === ticks) return pid;
  files.write(path, `${processes.pid}\n${processes.startTicks(processes.pid)}\n`);
  return undefined;
}

/** Only `run` calls it. Outside the namespaces of a trial, it would replace /etc/hosts and give its proxy the machine's traffic. */
async function tryInNamespaces({ settings: { caAddress }, folders, revision, context }: Call): Promise<number> {
  const { processes, printError } = context.host;
  if (processes.pid !== 1) {
    printError('error: `try` is an internal command; `mxagent pin REVISION` tries a revision and then uses it');
    return usageError;
  }
  return await tryVersion({ folders, caAddress }, revision, context).catch((error: unknown) => {
    printError(`its trial could not begin: ${String(error).trim().replaceAll('\n', ' ')}`);
    return 1;
  });
}

function status({ folders, context: { host } }: Call): number {
  const state = readState(host, folders);
  if (state === undefined) {
    host.printError(`error: ${noState(folders)}`);
    return unavailable;
  }
  const diskError = readDiskError(host, folders);
  const all = { ...state, diskError, pin: readPin(host, folders), proxies: findRunning(host, folders) };
  host.print(JSON.stringify(all, (key, value: unknown) => (monotonicTimes.includes(key) ? undefined : value), 2));
  return 0;
}

/** The state also has them as dates. */
const monotonicTimes = ['sinceMs', 'retryAtMs'];

function noState({ state }: Folders): string {
  return `cannot read a state in ${state}; start mxagent, or name its folder with --state-folder or MXAGENT_STATE_FOLDER`;
}

function pin({ folders, context: { host } }: Pick<Call, 'folders' | 'context'>, revision: string | undefined): number {
  if (readState(host, folders) === undefined) host.printError(`warning: ${noState(folders)}`);
  const problem = writePin(host, folders, revision);
  if (problem !== undefined) host.printError(`error: ${problem}`);
  return problem === undefined ? 0 : unavailable;
}
