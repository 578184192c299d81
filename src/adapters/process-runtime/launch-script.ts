// Generates the shell script that prepares a container's file system in its new namespaces and then executes its
// command. All values are quoted.
import { posix } from 'node:path';
import type { BindMount } from '../pod-runtime/volumes.ts';
import { systemPath } from './children.ts';
import type { LaunchPlan } from './isolation.ts';

/** Includes mounts such as `/mnt/data`, and excludes those that other programs create in their own folders. */
const maxMountDepth = 2;
/** Container runtimes create hundreds of mounts here, and an overlay for each would delay the start. */
const runtimeFolders = /^\/(run|var\/lib)\//;

/**
 * The machine's mounts that a container without an image also sees: all except /proc, /sys and /dev, which are mounted
 * again for each container. Parents come before the mounts below them.
 */
export function visibleMounts(mountinfo: string): readonly string[] {
  const points = mountinfo
    .split('\n')
    .map((line) => (line.split(' ')[4] ?? '').replace(/\\([0-7]{3})/g, (_, octal: string) => character(octal)))
    .filter((point) => point.startsWith('/') && !/^\/(proc|sys|dev)?(\/|$)/.test(point));
  const shallow = points.filter((point) => depthOf(point) <= maxMountDepth);
  const nested = points.filter(
    (point) => !runtimeFolders.test(point) && shallow.some((parent) => point.startsWith(`${parent}/`)),
  );
  return [...new Set([...shallow, ...nested])].sort();
}

function depthOf(path: string): number {
  return posix.resolve('/', path).split('/').filter(Boolean).length;
}

/** The kernel escapes blanks in mount points as octal numbers. */
function character(octal: string): string {
  return String.fromCodePoint(Number.parseInt(octal, 8));
}

export interface SandboxSettings {
  readonly hostname: string;
  readonly ip: string;
  /** The machine's mounts that a container without an image sees. */
  readonly visibleMounts: readonly string[];
}

/**
 * The script's arguments are the command. The script writes `pid N` (the process id on the machine) and then `ready` to
 * descriptor 3. Until the command is executed, the command line of the process contains the container's folder;
 * `startFailure` relies on that.
 */
export function launchScript(plan: LaunchPlan, sandbox: SandboxSettings): string {
  const root = `${plan.folder}/root`;
  const lines = [
    'set -e',
    'read -r pid _ </proc/self/stat; echo "pid $pid" >&3',
    `root=${quote(root)} folder=${quote(plan.folder)}`,
    resolveFunction,
    overlayFunction,
    ...rootOverlay(plan),
    ...kernelFiles(),
    ...devices(),
    ...(plan.root === undefined ? sandbox.visibleMounts.map(mountFromMachine) : []),
    ...hostFiles(plan.folder, sandbox),
    ...plan.mounts.toSorted((a, b) => depthOf(a.target) - depthOf(b.target)).flatMap(bind),
    createFolder(plan.workingDir ?? '/'),
    'echo ready >&3; exec 3>&-',
    `unshare=$(command -v unshare) setpriv=$(command -v setpriv)`,
    `exec env -S ${quote(restoreEnvironment(plan))} ${execPrefix(plan, root)} "$@"`,
  ];
  return lines.join('\n');
}

/**
 * The environment of the script. A shell drops variables with names such as `a.b`, so the container's have numbers until the command starts.
 * As arguments, their values would be visible to other users.
 */
export function launchEnvironment({ env }: LaunchPlan): Record<string, string> {
  return { PATH: systemPath, ...Object.fromEntries(Object.values(env).map((value, index) => [`V${index}`, value])) };
}

/** The argument of `env -S` that gives the variables their names back. */
function restoreEnvironment({ env }: LaunchPlan): string {
  const variables = Object.keys(env).map((name, index) => `'${name.replace(/['\\]/g, '\\$&')}'=\${V${index}}`);
  return ['-i', '--', ...variables].join(' ');
}

export function quote(word: string): string {
  return `'${word.replaceAll("'", "'\\''")}'`;
}

/**
 * `resolve PATH` sets `$path` to the place below `$root` that PATH means in the container; it need not exist. Every path
 * in the container needs this, because the kernel would follow absolute links and `..` to the machine's files.
 */
const resolveFunction = `resolve() {
  path=$root rest=$1/ links=0
  while [ -n "$rest" ]; do
    name=\${rest%%/*}; rest=\${rest#*/}
    case $name in
      ''|.) continue;;
      ..) [ "$path" = "$root" ] || path=\${path%/*}; continue;;
    esac
    if [ ! -L "$path/$name" ]; then path=$path/$name; continue; fi
    [ $((links += 1)) -le 40 ] || { echo "$1: too many levels of symbolic links" >&2; exit 1; }
    rest=$(readlink "$path/$name")/$rest
    case $rest in /*) path=$root;; esac
  done
}`;

/**
 * `overlay POINT LOWER_OPTION NUMBER` shows one of the machine's mounts in the container. It is read-only if the kernel
 * supports no overlay for it (a single file, FAT), and left out if it was removed since it was listed.
 */
const overlayFunction = `overlay() {
  resolve "$1"; up=$folder/up$3 work=$folder/work$3
  mkdir "$up" "$work"
  { chown --reference="$1" "$up" && chmod --reference="$1" "$up" &&
    mount -t overlay -o "$2,upperdir=$up,workdir=$work" overlay "$path"; } 2>/dev/null && return
  if mount --bind "$1" "$path" 2>/dev/null; then mount -o remount,bind,ro "$path"; fi
}`;

/** An overlay whose upper layer is in memory, so that files outside of volumes disappear with the container. */
function rootOverlay(plan: LaunchPlan): readonly string[] {
  return [
    'mount -t tmpfs -o mode=755 tmpfs "$folder"',
    'mkdir "$folder/up" "$folder/work" "$root"',
    `mount -t overlay -o ${lowerOption(plan.root ?? '/')}",upperdir=$folder/up,workdir=$folder/work" overlay "$root"`,
  ];
}

function lowerOption(folder: string): string {
  return quote(`lowerdir=${folder.replace(/[\\:,]/g, '\\$&')}`);
}

/** The kernel's settings are read-only. A remount is not recursive, and fails for a mount that another one hides. */
function kernelFiles(): readonly string[] {
  return [
    `${createFolder('/proc')}; mount -t proc proc "$path"`,
    'mount --bind -o ro "$path/sys" "$path/sys"',
    `${createFolder('/sys')}; mount --rbind /sys "$path"; mount -o remount,bind,ro "$path"`,
    `for below in $(sed -n 's|^[^ ]* /sys/\\([^ ]*\\) .*|\\1|p' /proc/self/mounts); do`,
    '  mount -o remount,bind,ro "$path/$below" 2>/dev/null || true',
    'done',
  ];
}

function devices(): readonly string[] {
  const nodes = ['null', 'zero', 'full', 'random', 'urandom', 'tty'];
  return [
    createFolder('/tmp'),
    `${createFolder('/dev')}; mount -t tmpfs -o mode=755 tmpfs "$path"`,
    'mkdir -m 1777 "$path/shm"',
    'ln -s /proc/self/fd "$path/fd"',
    ...['stdin', 'stdout', 'stderr'].map((name, fd) => `ln -s /proc/self/fd/${fd} "$path/${name}"`),
    ...nodes.flatMap((name) => bind({ source: `/dev/${name}`, target: `/dev/${name}`, readOnly: false })),
  ];
}

/** Also sets `$path` to the folder. */
function createFolder(target: string): string {
  return `resolve ${quote(target)}; [ -d "$path" ] || mkdir -p "$path"`;
}

function mountFromMachine(point: string, index: number): string {
  return `overlay ${quote(point)} ${lowerOption(point)} ${index}`;
}

/** The files are mounted, because their places are read-only if the machine has mounts there, as in Docker. */
function hostFiles(folder: string, { hostname, ip }: SandboxSettings): readonly string[] {
  const files = { hostname, hosts: `127.0.0.1 localhost\n::1 localhost\n${ip} ${hostname}` };
  return Object.entries(files).flatMap(([name, text]) => [
    `printf '%s\\n' ${quote(text)} >"$folder/${name}"; chmod 644 "$folder/${name}"`,
    ...bind({ source: `${folder}/${name}`, target: `/etc/${name}`, readOnly: false }),
  ]);
}

function bind({ source, target, readOnly }: BindMount): readonly string[] {
  return [
    `resolve ${quote(target)}`,
    `if [ -d ${quote(source)} ]; then mkdir -p "$path"; elif [ ! -e "$path" ]; then mkdir -p "\${path%/*}"; : >"$path"; fi`,
    `mount --rbind ${quote(source)} "$path"`,
    ...(readOnly ? ['mount -o remount,bind,ro "$path"'] : []),
  ];
}

function execPrefix(plan: LaunchPlan, root: string): string {
  const { uid } = plan.user;
  const user = `"$setpriv" ${groupFlags(plan).join(' ')} --`;
  const enter = `"$unshare" ${quote(`--root=${root}`)} ${quote(`--wd=${plan.workingDir ?? '/'}`)}`;
  return `${user} ${enter}${uid === undefined ? '' : ` --setuid=${uid}`} --`;
}

/** For setpriv, which sets the groups before the root is changed, because unshare and nsenter can only clear them. */
export function groupFlags({ user: { gid = 0, groups } }: LaunchPlan): readonly string[] {
  return [`--regid=${gid}`, groups.length > 0 ? `--groups=${groups.join(',')}` : '--clear-groups'];
}
