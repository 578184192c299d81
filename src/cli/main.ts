#!/usr/bin/env node
// The entry of the process: runs the command line with the real streams and sets the exit code.
import { runCommandLine } from './run.ts';
import { processOutputs, terminalColumns } from './shared/output.ts';

// The executables load this module with `require`, which allows no top-level await. 70 stays if nothing is left to do before there is a result.
process.exitCode = 70;
void runCommandLine(process.argv.slice(2), {
  // Getters, because loading Node's streams takes time and most commands use neither.
  get stdin() {
    return process.stdin;
  },
  get columns() {
    return terminalColumns();
  },
  ...processOutputs(),
  env: process.env,
  // A folder that was deleted is then reported as an error of the command.
  get cwd() {
    return process.cwd();
  },
  nowMs: Date.now,
  exitCode: 0,
}).then((code) => {
  process.exitCode = code;
  // Connections that could keep the process alive: a hook that the agent forwards, and a stalled tunnel of a proxy to a store.
  if (process.argv[2] === 'agent' || process.argv[2] === 'artifact') setTimeout(() => process.exit(), 1000).unref();
});
