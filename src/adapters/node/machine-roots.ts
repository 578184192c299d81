// The root certificates that this machine trusts.
import tls, { getCACertificates, rootCertificates } from 'node:tls';

/** Falls back to the runtime's own list if the machine has none. */
export function machineRoots(): string[] {
  const roots = getCACertificates('system');
  return roots.length > 0 ? roots : [...rootCertificates];
}

let trusted: string[] | undefined;

/**
 * Adds them to the runtime's own list, for all later connections of the process, and returns the whole list. Reading them takes time, so
 * call it only before TLS is used.
 */
export function trustMachineRoots(): string[] {
  if (trusted !== undefined) return trusted;
  trusted = [...getCACertificates(), ...machineRoots()];
  // Node before 22.19 lacks the function.
  (tls as Partial<typeof tls>).setDefaultCACertificates?.(trusted);
  return trusted;
}
