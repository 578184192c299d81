// The root certificates that this machine trusts.
import { getCACertificates, rootCertificates, setDefaultCACertificates } from 'node:tls';

/** Falls back to the runtime's own list if the machine has none. */
export function machineRoots(): string[] {
  const roots = getCACertificates('system');
  return roots.length > 0 ? roots : [...rootCertificates];
}

let trusted: string[] | undefined;

/**
 * Makes all later TLS connections of the process also trust the machine's roots. Returns all trusted roots.
 * Reading them takes time, so call this only if a connection needs them.
 */
export function trustMachineRoots(): string[] {
  if (trusted !== undefined) return trusted;
  trusted = [...getCACertificates(), ...machineRoots()];
  setDefaultCACertificates(trusted);
  return trusted;
}
