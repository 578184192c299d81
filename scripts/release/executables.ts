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

/** Writes fairway-PLATFORM.tar.gz for each platform to `folder`, with the command in the folder `bundle`. */
export function buildExecutables(bundle: string, folder: string): void {
  const work = mkdtempSync(join(tmpdir(), 'fairway-executables-'));
  try {
    for (const platform of platforms) {
      const content = join(work, platform.name);
      mkdirSync(content);
      buildExecutable(platform, { bundle, work }, join(content, programName(platform)));
      addOtherFiles(platform, content);
      writeTarGz(content, join(folder, archiveName(platform)));
    }
  } finally {
    rmSync(work, { recursive: true });
  }
}

/** Copies the files of an executable to `folder`, and returns their names for `--build-sea`. The names are relative, because Node stores them. */
function collectFiles(bundle: string, platform: Platform, folder: string): object {
  for (const name of ['fairway.js', 'chunks']) cpSync(join(bundle, name), join(folder, name), { recursive: true });
  copyFileSync('scripts/release/start.cjs', join(folder, 'start.cjs'));
  if (platform === buildPlatform) writeBytecode(folder);
  const names = globSync(['fairway.js*', 'chunks/*'], { cwd: folder }).toSorted();
  const assets = Object.fromEntries(names.map((name) => [name, name]));
  return { main: 'start.cjs', assets };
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
  { bundle, work }: Readonly<Record<'bundle' | 'work', string>>,
  output: string,
): void {
  const folder = join(work, `bundle-${platform.name}`);
  const config = {
    ...collectFiles(bundle, platform, folder),
    executable: 'node',
    output,
    disableExperimentalSEAWarning: true,
  };
  writeFileSync(join(folder, 'config.json'), JSON.stringify(config));
  copyFileSync(nodeFor(platform), join(folder, 'node'));
  if (platform.os === 'windows') removeWindowsSignature(join(folder, 'node'));
  run(fromNpm(builderOf(platform), 'bin/node'), ['--build-sea', 'config.json'], folder);
  chmodSync(output, 0o755);
  if (platform.os === 'darwin') signAdHoc(output, work);
  // `completion` loads all commands, so a file that is missing fails the release.
  if (platform === buildPlatform) run(output, ['completion', 'bash']);
}

function addOtherFiles(platform: Platform, content: string): void {
  const isWindows = platform.os === 'windows';
  copyFileSync('LICENSE', join(content, 'LICENSE'));
  // The package for Windows has no licence file.
  copyFileSync(fromNpm(isWindows ? builderOf(platform) : platform.node, 'LICENSE'), join(content, 'LICENSE.node'));
  // On Windows, links need special rights, and there is no bash for the completion.
  if (isWindows) return;
  symlinkSync('fairway', join(content, 'kubectl-fairway'));
  copyFileSync(join('scripts/release', kubectlCompletion), join(content, kubectlCompletion));
}

/** The package of Node that builds a platform's executable. Both must have the same version. */
const builderOf = ({ node }: Platform): string => node.replace(/^[^@]+/, `node-${buildPlatform.name}`);

const nodeFor = ({ node, extension }: Platform): string => fromNpm(node, `bin/node${extension}`);

/** The path of a file of a package. npm installs the package below .tools/ on the first call, also for another processor. */
function fromNpm(spec: string, file: string): string {
  const prefix = join('.tools', spec.replace('@', '-'));
  const path = resolve(prefix, 'node_modules', spec.split('@')[0] ?? '', file);
  const flags = ['--force', '--no-save', '--no-package-lock', '--ignore-scripts'];
  if (!existsSync(path)) run('npm', ['install', '--prefix', prefix, ...flags, spec]);
  return path;
}
