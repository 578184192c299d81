#!/usr/bin/env node
// Entry point of `mxagent`, the daemon that changes the proxy of a virtual machine.
import { artifactSource } from '../adapters/artifacts/source.ts';
import { nodeHost } from '../adapters/node/host.ts';
import { runMxagent } from '../apps/agent/vm/commands.ts';

// The proxy runs as another user, who must be able to read the versions and the files of a trial.
process.umask(0o022);

const internalError = 70;
/** A built program is a single file. */
const script = process.argv.slice(1, 2).filter((path) => path.endsWith('.ts'));

void runMxagent({
  args: process.argv.slice(2),
  env: process.env,
  host: nodeHost(),
  self: [process.execPath, ...script],
  openStore: (settings) =>
    artifactSource({ ...settings, platform: process.arch === 'arm64' ? 'linux-arm64' : 'linux-x64' }),
}).then(
  (code) => process.exit(code),
  (error: unknown) => {
    console.error(error);
    process.exit(internalError);
  },
);
