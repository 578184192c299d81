// How the tests build their Go programs. The flags are those of ../rig/build.ts, so that Go compiles each package only once per machine.
import { compilerFlags, compilerMemory } from '../rig/build.ts';

/** Linking is much faster without symbols. */
export const goFlags = [...compilerFlags, '-ldflags', '-s -w'] as const;

export const goEnvironment = { ...compilerMemory, ...process.env, CGO_ENABLED: '0' };
