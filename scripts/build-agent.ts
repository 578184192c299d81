// Builds the agent as a single file per platform, with Bun: `npm run build:agent -- [PLATFORM…]` writes
// dist/pilot-agent-PLATFORM. Bun's configuration files in the working folder are ignored, because other programs may
// put files there.
import { spawnSync } from 'node:child_process';
import { mkdirSync, statSync } from 'node:fs';
import { type BunPlatform, bunBinary } from '../test/envoy/parts.ts';

const platforms: readonly BunPlatform[] = ['linux-x64', 'linux-aarch64'];

/**
 * Turns off just-in-time compilation: the agent is idle most of the time, and compiled code would take more memory than
 * all of its data.
 */
const noJit = '--compile-jit-policy=1000000';

/** Builds `pilot-agent`, or `mxagent` for virtual machines. Returns the path of the file. */
export function buildAgent(platform: BunPlatform, folder = 'dist', program = 'pilot-agent'): string {
  mkdirSync(folder, { recursive: true });
  const outfile = `${folder}/${program}-${platform}`;
  const noFiles = ['dotenv', 'bunfig', 'tsconfig', 'package-json'].map((file) => `--no-compile-autoload-${file}`);
  const target = [
    `--compile-executable-path=${bunBinary(platform)}`,
    `--target=bun-${platform.replace('aarch64', 'arm64')}`,
  ];
  const args = [
    'build',
    '--compile',
    '--minify',
    '--bytecode',
    noJit,
    ...noFiles,
    ...target,
    `src/cli/${program}.ts`,
    `--outfile=${outfile}`,
  ];
  const { status, stderr } = spawnSync(bunBinary(), args, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`bun ${args.join(' ')}: ${stderr}`);
  return outfile;
}

if (process.argv[1] === import.meta.filename) {
  const requested = process.argv.slice(2);
  for (const platform of platforms.filter((name) => requested.length === 0 || requested.includes(name))) {
    for (const program of ['pilot-agent', 'mxagent']) {
      const file = buildAgent(platform, 'dist', program);
      process.stdout.write(`${file} ${(statSync(file).size / 2 ** 20).toFixed(1)} MB\n`);
    }
  }
}
