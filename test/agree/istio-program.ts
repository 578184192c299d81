// Builds Go programs with Istio's module, from the folders beside this file, whose go.mod has Istio's version.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { after } from 'node:test';
import { goEnvironment, goFlags } from './go-settings.ts';

const folder = mkdtempSync(join(tmpdir(), 'fairway-istio-'));
after(() => rmSync(folder, { recursive: true }));

type Module = 'istio-inject' | 'istio-bootstrap';

/** Builds a package and returns the path of the program, which is removed after the tests. */
export function buildIstio(
  module: Module,
  goPackage: '.' | './dns' | 'istio.io/istio/pilot/cmd/pilot-agent' = '.',
): string {
  const program = join(folder, goPackage === '.' ? module : basename(goPackage));
  const build = spawnSync('go', ['build', '-mod=mod', ...goFlags, '-o', program, goPackage], {
    cwd: join(import.meta.dirname, module),
    env: goEnvironment,
    encoding: 'utf8',
  });
  if (build.status !== 0) throw new Error(`go build failed: ${build.stderr || build.error?.message}`);
  return program;
}
