// The executables, which need no Node: a copy of Node with the bundled command inside (a "single executable application").
import {
  chmodSync,
  copyFileSync,
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { manifestStream } from '../../bench/manifests.ts';
import { kubectlCompletion } from './npm-package.ts';
import { archiveName, buildPlatform, type Platform, platforms, programName } from './platforms.ts';
import { run } from './run.ts';
import { removeWindowsSignature, signAdHoc } from './signatures.ts';
import { writeTarGz } from './tar.ts';

/** Puts data into an executable. Node's documentation gives the arguments. */
const inject = {
  spec: 'postject@1.0.0-alpha.6',
  args: ['--sentinel-fuse', 'NODE_SEA_FUSE_fce680ab2cc467b6e072b8b5df1996b2', '--macho-segment-name', 'NODE_SEA'],
};

/** Writes fairway-PLATFORM.tar.gz for each platform to `folder`, with the command in the folder `bundle`. */
export function buildExecutables(bundle: string, folder: string): void {
  const work = mkdtempSync(join(tmpdir(), 'fairway-executables-'));
  try {
    for (const platform of platforms) {
      const content = join(work, platform.name);
      mkdirSync(content);
      buildExecutable(
        platform,
        { data: writeData(bundle, platform, work), work },
        join(content, programName(platform)),
      );
      addOtherFiles(platform, content);
      writeTarGz(content, join(folder, archiveName(platform)));
    }
  } finally {
    rmSync(work, { recursive: true });
  }
}

/** Returns the file with everything that is put into Node. Node stores the path of the main script there, so the path is relative. */
function writeData(bundle: string, platform: Platform, work: string): string {
  const folder = join(work, `bundle-${platform.name}`);
  for (const name of ['fairway.js', 'chunks']) cpSync(join(bundle, name), join(folder, name), { recursive: true });
  copyFileSync('scripts/release/start.cjs', join(folder, 'start.cjs'));
  if (platform === buildPlatform) writeBytecode(folder);
  const names = globSync(['fairway.js*', 'chunks/*'], { cwd: folder }).toSorted();
  const assets = Object.fromEntries(names.map((name) => [name, name]));
  const config = { main: 'start.cjs', output: 'data', disableExperimentalSEAWarning: true, assets };
  writeFileSync(join(folder, 'config.json'), JSON.stringify(config));
  run(nodeFor(buildPlatform), ['--experimental-sea-config', 'config.json'], folder);
  return join(folder, 'data');
}

/** The bytecode of what `mutate` calls. V8 uses it only on the platform that wrote it. With these flags it has the same bytes in each build. */
function writeBytecode(folder: string): void {
  cpSync('examples/fleet', join(folder, 'fleet'), { recursive: true });
  writeFileSync(join(folder, 'input.yaml'), manifestStream(50_000));
  const mutate = ['mutate', '--config', 'fleet', '--namespace', 'shop', 'input.yaml'];
  run(nodeFor(buildPlatform), ['--predictable', '--random-seed=1', 'start.cjs', ...mutate], folder);
}

function buildExecutable(
  platform: Platform,
  { data, work }: Readonly<Record<'data' | 'work', string>>,
  output: string,
): void {
  copyFileSync(nodeFor(platform), output);
  chmodSync(output, 0o755);
  if (platform.os === 'windows') removeWindowsSignature(output);
  run(process.execPath, [fromNpm(inject.spec, 'dist/cli.js'), output, 'NODE_SEA_BLOB', data, ...inject.args]);
  if (platform.os === 'darwin') signAdHoc(output, work);
  // `completion` loads all commands, so a file that is missing fails the release.
  if (platform === buildPlatform) run(output, ['completion', 'bash']);
}

function addOtherFiles(platform: Platform, content: string): void {
  const isWindows = platform.os === 'windows';
  copyFileSync('LICENSE', join(content, 'LICENSE'));
  // The package for Windows has no licence file, and the same version as the one that builds.
  copyFileSync(fromNpm((isWindows ? buildPlatform : platform).node, 'LICENSE'), join(content, 'LICENSE.node'));
  // On Windows, links need special rights, and there is no bash for the completion.
  if (isWindows) return;
  symlinkSync('fairway', join(content, 'kubectl-fairway'));
  copyFileSync(join('scripts/release', kubectlCompletion), join(content, kubectlCompletion));
}

const nodeFor = ({ node, extension }: Platform): string => fromNpm(node, `bin/node${extension}`);

/** The path of a file of a package. npm installs the package below .tools/ on the first call, also for another processor. */
function fromNpm(spec: string, file: string): string {
  const prefix = join('.tools', spec.replace('@', '-'));
  const path = resolve(prefix, 'node_modules', spec.split('@')[0] ?? '', file);
  const flags = ['--force', '--no-save', '--no-package-lock', '--ignore-scripts'];
  if (!existsSync(path)) run('npm', ['install', '--prefix', prefix, ...flags, spec]);
  return path;
}
