// The signatures of executables for macOS and Windows. Node's own signature is invalid once the bundle is inside.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { installFromConda } from './conda.ts';
import { run } from './run.ts';

/** conda-forge signs its own programs for macOS with these. */
const signingPackages = [
  'cctools_impl_osx-arm64=1030.6.3=llvm21_1_hfd50c71_4',
  'sigtool-codesign=0.1.3=ha2d1da1_0',
  'libsigtool=0.1.3=ha2d1da1_0',
  'openssl=3.6.5=h781a0a9_0',
  'libstdcxx=16.2.0=h934c35e_7',
  'libgcc=16.2.0=ha9f2e26_7',
];

/** macOS on Arm starts only signed programs. An ad hoc signature, which has hashes but no certificate, is enough. */
export function signAdHoc(program: string, work: string): void {
  const tools = join(work, 'signing');
  installFromConda(tools, 'linux-64', signingPackages);
  const allocate = `CODESIGN_ALLOCATE=${join(tools, 'bin/arm64-apple-darwin20.0.0-codesign_allocate')}`;
  run('env', [allocate, join(tools, 'bin/sigtool-codesign'), '-s', '-', '-f', '-i', 'fairway', program]);
}

/** Removes the certificate table from the end of a 64-bit program, and its entry from the header (Microsoft, "PE Format"). */
export function removeWindowsSignature(program: string): void {
  const bytes = readFileSync(program);
  const optionalHeader = bytes.readUInt32LE(0x3c) + 24;
  const entry = optionalHeader + 144;
  const [start, size] = [bytes.readUInt32LE(entry), bytes.readUInt32LE(entry + 4)];
  if (start + size !== bytes.length) throw new Error(`${program} does not end with a signature`);
  writeFileSync(program, bytes.fill(0, entry, entry + 8).subarray(0, start));
}
