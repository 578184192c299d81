// Installs packages of conda-forge, which keeps every build. Needs micromamba.
import { run } from './run.ts';

/** Installs only these packages into a new folder, without their dependencies. */
export function installFromConda(folder: string, platform: string, packages: readonly string[]): void {
  const from = ['--platform', platform, '--override-channels', '-c', 'conda-forge'];
  run('micromamba', ['create', '-y', '-q', '--no-deps', ...from, '-p', folder, ...packages]);
}
