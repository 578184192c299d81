// Which secret a name in an SDS request refers to. The names are Istio's (pkg/security/security.go), and istiod puts
// them into Envoy's configuration.

export type RequestedSecret =
  /** The workload's own certificate and key. */
  | { readonly kind: 'workload' }
  /** The roots that verify the workload's peers. */
  | { readonly kind: 'roots' }
  | { readonly kind: 'key-pair'; readonly certificate: string; readonly key: string }
  | { readonly kind: 'root-file'; readonly path: string }
  /** The root certificates of the operating system. */
  | { readonly kind: 'system-roots' }
  /** The name starts with `file-cert:` or `file-root:`, but the paths are missing or too long. */
  | { readonly kind: 'malformed'; readonly problem: string };

export const workloadName = 'default';
export const rootsName = 'ROOTCA';
const pairPrefix = 'file-cert:';
const rootPrefix = 'file-root:';
/** Any team can name files, and each access to a path with hundreds of parts blocks the agent. */
const longestName = 512;

/** As in Istio's agent, every unknown name refers to the workload's certificate; `default` is only the usual name. */
export function parseSecretName(name: string): RequestedSecret {
  if (name === rootsName) return { kind: 'roots' };
  if (name === `${rootPrefix}system`) return { kind: 'system-roots' };
  if (name.length > longestName && [rootPrefix, pairPrefix].some((prefix) => name.startsWith(prefix)))
    return { kind: 'malformed', problem: `it has more than ${longestName} characters; use shorter paths` };
  if (name.startsWith(rootPrefix)) return rootFile(name.slice(rootPrefix.length));
  if (name.startsWith(pairPrefix)) return keyPair(name.slice(pairPrefix.length));
  return { kind: 'workload' };
}

function rootFile(path: string): RequestedSecret {
  return path === '' || path.includes('~')
    ? { kind: 'malformed', problem: `${rootPrefix}${path}: expected one path` }
    : { kind: 'root-file', path };
}

function keyPair(paths: string): RequestedSecret {
  const [certificate = '', key = '', ...more] = paths.split('~');
  return certificate === '' || key === '' || more.length > 0
    ? {
        kind: 'malformed',
        problem: `${pairPrefix}${paths}: expected the paths of certificate and key, separated by ~`,
      }
    : { kind: 'key-pair', certificate, key };
}
