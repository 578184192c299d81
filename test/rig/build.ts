// Builds the programs of the cluster from Go modules, and installs Debian packages. The name of a build's folder is a
// hash of everything that affects the build (go.mod, go.sum, flags), so that a new version never uses an old build.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { layout } from './layout.ts';
import { say, sh, succeeds } from './shell.ts';

/** The Go modules that contain the programs. The `tool` lines of ../go.mod list the programs. */
const modulePaths = {
  cni: 'github.com/containernetworking/plugins',
  containerd: 'github.com/containerd/containerd/v2',
  etcd: 'go.etcd.io/etcd/server/v3',
  istio: 'istio.io/istio',
  kubernetes: 'k8s.io/kubernetes',
  runc: 'github.com/opencontainers/runc',
} as const;

export type GoModule = keyof typeof modulePaths;

/** Modules whose main package and program have different names. */
const renamed: Partial<Record<GoModule, readonly [from: string, to: string]>> = { etcd: ['server', 'etcd'] };

/** With less garbage collection, Go's compiler needs 0.6 times the processor time. The programs stay the same. */
const goEnvironment = { GOGC: '1000', GOMEMLIMIT: '3GiB', ...process.env, CGO_ENABLED: '0' };

/**
 * Without inlining, the compiler needs 0.7 times the processor time. These packages are mostly generated code, or belong to Kubernetes'
 * programs. Istio's own code stays optimized, because benchmarks compare with it.
 */
const notInlined = [
  'k8s.io/api',
  'k8s.io/client-go',
  'k8s.io/kubernetes',
  'istio.io/client-go',
  'sigs.k8s.io/gateway-api',
];

/** All programs of the tests use these flags and one go.mod, so that Go compiles each library only once per machine. */
const compilerFlags = [
  // These programs are released with Go 1.26. With the new HTTP/2 client of Go 1.27, Istio's agent would send its probes with HTTP/1.1.
  // Istio's releases have `disable_pgv` too, which leaves out half of Envoy's generated code.
  '-tags=http2legacy,disable_pgv',
  '-trimpath',
  // The linker would remove the debug information anyway.
  '-gcflags=all=-dwarf=false',
  ...notInlined.map((path) => `-gcflags=${path}/...=-dwarf=false -l`),
] as const;

/** Builds missing programs and returns a PATH that begins with their folders. */
export function pathWith(modules: readonly GoModule[]): string {
  return [...modules.map(goTools), process.env['PATH'] ?? '', '/usr/sbin', '/sbin'].join(delimiter);
}

/** The folder with the programs of a module. It is built if it is missing, which takes minutes. */
export function goTools(module: GoModule): string {
  const folder = join(layout.cache, `${module}-${buildKey(module)}`);
  if (existsSync(folder)) return folder;
  say(`building ${module} (only once per machine)`);
  mkdirSync(layout.cache, { recursive: true });
  const partial = mkdtempSync(join(layout.cache, `.${module}-`));
  const done = spawnSync('go', ['build', ...buildFlags(module), '-o', `${partial}/`, ...toolsOf(module)], {
    cwd: layout.goModule,
    env: { ...goEnvironment, CGO_ENABLED: module === 'runc' ? '1' : '0' }, // runc enters namespaces in C, before Go starts
    stdio: ['ignore', 'inherit', 'inherit'],
  });
  if (done.status !== 0) {
    rmSync(partial, { recursive: true });
    throw new Error(`go build of ${module} failed`);
  }
  for (const [from, to] of [renamed[module] ?? []]) if (from && to) renameSync(join(partial, from), join(partial, to));
  if (!existsSync(folder)) renameSync(partial, folder);
  return folder;
}

/** Builds a program of the tests, such as `agree/schemas`, and returns its path. Go keeps the file if it is up to date. */
export function goProgram(folder: string): string {
  const program = join(layout.cache, 'programs', folder.replaceAll('/', '-'));
  const args = ['build', ...compilerFlags, '-buildvcs=false', '-ldflags', '-s -w', '-o', program, `./${folder}`];
  sh('go', args, { cwd: layout.goModule, env: goEnvironment });
  return program;
}

/**
 * Downloads a Go module, such as `istio.io/istio`, and returns the folder with its sources.
 * @param versions the text of a go.mod that requires the module
 */
export function goSource(path: string, versions = goMod()): string {
  const version = new RegExp(`${RegExp.escape(path)} (v\\S+)`).exec(versions)?.[1];
  const found = sh('go', ['mod', 'download', '-json', `${path}@${version}`], { cwd: tmpdir() });
  return (JSON.parse(found) as { Dir: string }).Dir;
}

/** The text of ../go.mod. */
export function goMod(): string {
  return readFileSync(join(layout.goModule, 'go.mod'), 'utf8');
}

/** Installs missing Debian packages. */
export function debian(packages: readonly string[]): void {
  if (succeeds('dpkg', ['-s', ...packages])) return;
  say(`installing ${packages.join(' ')}`);
  sh('apt-get', ['update', '-qq']);
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  sh('apt-get', ['install', '-y', '-qq', '--no-install-recommends', ...packages], { env });
}

/** The folder with the programs of a conda-forge package, such as `kubernetes-helm=4.2.0`. Needs micromamba. */
export function condaTools(spec: string): string {
  const folder = join(layout.cache, spec);
  if (!existsSync(folder)) {
    say(`installing ${spec}`);
    const partial = `${folder}.${process.pid}`;
    sh('micromamba', ['create', '-y', '-q', '-p', partial, '--override-channels', '-c', 'conda-forge', spec]);
    renameSync(partial, folder);
  }
  return join(folder, 'bin');
}

/** A static busybox in the folder of the builds. Installing the package would replace the machine's busybox. */
export function busybox(): string {
  return debianProgram('busybox', ['busybox-static']);
}

/** Unpacks a program from the first of these packages that this release of Debian has, without installing it. */
export function debianProgram(name: string, packages: readonly string[]): string {
  const program = join(layout.cache, name, 'bin', name);
  if (existsSync(program)) return program;
  say(`downloading ${name}`);
  mkdirSync(join(layout.cache, name, 'bin'), { recursive: true });
  sh('apt-get', ['update', '-qq']);
  const unpacked = mkdtempSync(join(layout.cache, `.${name}-`));
  const available = packages.find((each) => succeeds('apt-cache', ['show', each]));
  sh('apt-get', ['download', '-qq', available ?? name], { cwd: unpacked });
  const archive = readdirSync(unpacked).find((file) => file.endsWith('.deb')) ?? '';
  sh('dpkg', ['-x', join(unpacked, archive), unpacked]);
  // In newer Debian releases /bin is a link, and packages have their programs below usr/.
  const inBin = join(unpacked, 'bin', name);
  renameSync(existsSync(inBin) ? inBin : join(unpacked, 'usr', 'bin', name), program);
  rmSync(unpacked, { recursive: true });
  return program;
}

function buildKey(module: GoModule): string {
  const hash = createHash('sha256').update(buildFlags(module).join(' '));
  for (const file of ['go.mod', 'go.sum']) hash.update(readFileSync(join(layout.goModule, file)));
  return hash.digest('hex').slice(0, 12);
}

function toolsOf(module: GoModule): readonly string[] {
  const tools = /^tool \(([^)]*)\)/m.exec(goMod())?.[1] ?? '';
  return tools.split(/\s+/).filter((path) => path.startsWith(modulePaths[module]));
}

function buildFlags(module: GoModule): readonly string[] {
  const tags = module === 'runc' ? ['-tags', 'seccomp'] : []; // the kubelet gives every sandbox a seccomp profile
  return [...compilerFlags, ...tags, '-ldflags', module === 'kubernetes' ? `-s -w ${versionFlags()}` : '-s -w'];
}

/** Kubernetes' clients reject a server without a version, and only the linker can set it. */
function versionFlags(): string {
  const [, version = '', major = '', minor = ''] = /k8s\.io\/kubernetes (v(\d+)\.(\d+)\S*)/.exec(goMod()) ?? [];
  const values = { gitVersion: version, gitMajor: major, gitMinor: minor };
  return Object.entries(values)
    .map(([name, value]) => `-X k8s.io/component-base/version.${name}=${value}`)
    .join(' ');
}
