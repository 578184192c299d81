// Runs a program of this repository, and installs the dependencies first.
//
//   node scripts/run.mjs FILE.ts [ARG…]       run a file
//   node scripts/run.mjs --bin NAME [ARG…]    run a tool of node_modules/.bin
//
// This file is JavaScript, so that an old Node can run it and report that it is too old.
import { spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = dirname(dirname(fileURLToPath(import.meta.url)));

requireNewNode();
installDependencies();
run(process.argv.slice(2));

function requireNewNode() {
  const { engines } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const needed = Number(engines.node.replace('>=', ''));
  if (Number.parseInt(process.versions.node, 10) < needed)
    fail(`Node ${process.version} is too old. Install Node ${needed} or newer and run this again.`);
}

function installDependencies() {
  const lock = readFileSync(join(root, 'package-lock.json'));
  const stamp = join(root, 'node_modules', '.installed');
  const lockHash = createHash('sha256').update(lock).digest('hex');
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === lockHash) return;
  process.stderr.write('installing dependencies …\n');
  const shell = process.platform === 'win32';
  const { status } = spawnSync('npm', ['ci', '--loglevel=error'], { cwd: root, shell, stdio: ['ignore', 2, 2] });
  if (status !== 0) fail('npm ci failed; its output is above');
  writeFileSync(stamp, lockHash);
}

function run(args) {
  const command =
    args[0] === '--bin' ? [join(root, 'node_modules', '.bin', args[1]), ...args.slice(2)] : [process.execPath, ...args];
  const child = spawn(command[0], command.slice(1), { stdio: 'inherit' });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => child.kill(signal));
  child.on('error', (error) => fail(`cannot start ${command[0]}: ${error.message}`));
  child.on('exit', (code, signal) => process.exit(code ?? 128 + constants.signals[signal]));
}

function fail(message) {
  process.stderr.write(`${message}\n`);
  process.exit(70);
}
