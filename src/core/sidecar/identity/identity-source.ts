// Chooses the source of the workload's certificate: a CA, mounted files, or another SDS server such as SPIRE's. Also
// chooses the roots and the client certificate for requests to the CA. The order of precedence is that of Istio's agent
// (pkg/istio-agent/agent.go, pilot-agent/options/security.go).
import type { Problem } from '../../std/errors.ts';
import { hostPort } from '../../std/host-port.ts';

export interface SourceSettings {
  /** Empty: the discovery address. */
  readonly caAddress: string;
  readonly discoveryAddress: string;
  /** The expected name in istiod's certificate; ignored if `caAddress` is set. */
  readonly istiodSan: string;
  /** `SYSTEM`, a path, or empty. */
  readonly caRootCa: string;
  readonly caProvider: string;
  readonly pilotCertProvider: string;
  /** On a VM: a folder with the key, certificate and root for requests to the CA. */
  readonly provCert: string;
  readonly outputCerts: string;
  readonly fileMountedCerts: boolean;
  readonly socketFile: string;
  readonly credentialFetcher: string;
}

export interface KeyPairFiles {
  readonly chain: string;
  readonly key: string;
}

/** Which server has the secrets `default` and `ROOTCA`. */
export type IdentitySource =
  /** Another SDS server. The agent's SDS server serves only secrets from files. */
  { readonly kind: 'external'; readonly path: string } | AgentSource;

export interface AgentSource {
  readonly kind: 'agent';
  /** Undefined: requested from the CA. */
  readonly keyPair: KeyPairFiles | undefined;
  /** A file with root certificates; undefined: requested from the CA. */
  readonly roots: string | undefined;
  /** Undefined: certificate and roots are both in files. */
  readonly ca: CaTarget | undefined;
}

export interface CaTarget {
  readonly host: string;
  readonly port: number;
  /** Undefined: plain text, for networks that encrypt the traffic. */
  readonly tls: CaTls | undefined;
}

export interface CaTls {
  readonly serverName: string;
  /** Undefined: the root certificates of the operating system. */
  readonly rootFile: string | undefined;
  readonly clientFiles: KeyPairFiles | undefined;
}

export const socketFolder = './var/run/secrets/workload-spiffe-uds';
export const agentSocket = `${socketFolder}/socket`;
/** The agent's socket for secrets from files if another SDS server has the identity. */
export const filesSocket = './var/run/secrets/credential-uds/files-socket';
export const tokenFile = './var/run/secrets/tokens/istio-token';
export const crlFile = '/var/run/secrets/istio/crl/ca-crl.pem';
const certsFolder = './etc/certs';
const credentialsFolder = './var/run/secrets/workload-spiffe-credentials';
const istioRoot = './var/run/secrets/istio/root-cert.pem';

export interface SourceFacts {
  /** Whether a file exists; symbolic links are followed. */
  readonly exists: (path: string) => boolean;
  /** Whether another server listens on the socket that `socketFile` names. */
  readonly socketIsServed: boolean;
}

export interface SourceResult {
  readonly source: IdentitySource | undefined;
  readonly problems: readonly Problem[];
}

/** The source, or all problems. */
export function chooseIdentitySource(settings: SourceSettings, facts: SourceFacts): SourceResult {
  const problems = invalidSettings(settings);
  const path = `${socketFolder}/${settings.socketFile}`;
  if (facts.socketIsServed && problems.length === 0) return { source: { kind: 'external', path }, problems };
  if (path !== agentSocket && !facts.socketIsServed && problems.length === 0)
    problems.push(problem(`WORKLOAD_IDENTITY_SOCKET_FILE: no server listens on ${path}`));
  const source = agentSource(settings, facts, problems);
  return { source: problems.length > 0 ? undefined : source, problems };
}

/** A file in ./etc/certs replaces the one from the CA, unless the agent writes its certificates there (OUTPUT_CERTS). */
function agentSource(settings: SourceSettings, facts: SourceFacts, problems: Problem[]): AgentSource {
  const mounted = mountedFiles(settings, facts);
  if (mounted !== undefined) return { kind: 'agent', keyPair: mounted, roots: mounted.root, ca: undefined };
  const found = filesIn(certsFolder);
  const isOutput = sameFolder(settings.outputCerts, certsFolder);
  const keyPair = !isOutput && facts.exists(found.chain) && facts.exists(found.key) ? found : undefined;
  const roots = !isOutput && facts.exists(found.root) ? found.root : undefined;
  const needsCa = keyPair === undefined || roots === undefined;
  return { kind: 'agent', keyPair, roots, ca: needsCa ? caTarget(settings, facts, problems) : undefined };
}

function invalidSettings(settings: SourceSettings): Problem[] {
  const { caProvider, credentialFetcher, provCert, fileMountedCerts, socketFile } = settings;
  const wrong: Problem[] = [];
  if (socketFile === '' || socketFile.includes('/'))
    wrong.push(problem(`WORKLOAD_IDENTITY_SOCKET_FILE "${socketFile}" is not the name of a file`));
  if (caProvider !== 'Citadel' && caProvider !== gkeProvider)
    wrong.push(problem(`CA_PROVIDER "${caProvider}" is neither Citadel nor ${gkeProvider}`));
  if (!['', 'JWT'].includes(credentialFetcher))
    wrong.push(problem(`CREDENTIAL_FETCHER_TYPE "${credentialFetcher}" is not JWT`));
  if (provCert !== '' && (fileMountedCerts || caProvider === gkeProvider))
    wrong.push(problem('PROV_CERT and mounted certificates (FILE_MOUNTED_CERTS, CA_PROVIDER) exclude each other'));
  return wrong;
}

const gkeProvider = 'GkeWorkloadCertificate';

interface IdentityFiles extends KeyPairFiles {
  readonly root: string;
}

/** Mounted files that replace the CA. They are used if they exist, with GKE's provider, and with FILE_MOUNTED_CERTS. */
function mountedFiles(
  { caProvider, fileMountedCerts }: SourceSettings,
  { exists }: SourceFacts,
): IdentityFiles | undefined {
  const present = filesIn(credentialsFolder);
  if ([present.chain, present.key, present.root].every(exists)) return present;
  if (caProvider === gkeProvider)
    return {
      chain: `${credentialsFolder}/certificates.pem`,
      key: `${credentialsFolder}/private_key.pem`,
      root: `${credentialsFolder}/ca_certificates.pem`,
    };
  return fileMountedCerts ? filesIn(certsFolder) : undefined;
}

function filesIn(folder: string): IdentityFiles {
  return { chain: `${folder}/cert-chain.pem`, key: `${folder}/key.pem`, root: `${folder}/root-cert.pem` };
}

function caTarget(settings: SourceSettings, facts: SourceFacts, problems: Problem[]): CaTarget | undefined {
  const { caAddress, discoveryAddress, provCert } = settings;
  const address = caAddress === '' ? discoveryAddress : caAddress;
  const { address: host, port } = hostPort(address) ?? { address: '', port: 0 };
  if (host === '' || port === 0) {
    problems.push(problem(`CA_ADDR "${address}" is not host:port`));
    return undefined;
  }
  // In Istio, port 15010 is plain text. It compares the text, and so does the admission policy of moves.
  if (address.endsWith(':15010')) return { host, port, tls: undefined };
  const rootFile = caRoot(settings, facts, problems);
  const serverName = caAddress === '' && settings.istiodSan !== '' ? settings.istiodSan : expectedName(host);
  const clientFiles = provCert === '' ? undefined : filesIn(provCert);
  return { host, port, tls: { serverName, rootFile, clientFiles } };
}

/** A CA at localhost is istiod behind a forwarded port. */
function expectedName(host: string): string {
  return host.includes('localhost') ? 'istiod.istio-system.svc' : host;
}

/** The file with the CA's root. It must exist, except in PROV_CERT, where it may be created later. */
function caRoot(settings: SourceSettings, { exists }: SourceFacts, problems: Problem[]): string | undefined {
  const { caRootCa, pilotCertProvider, provCert } = settings;
  if (caRootCa === 'SYSTEM') return undefined;
  if (caRootCa === '' && pilotCertProvider !== 'custom') {
    if (provCert !== '') return `${provCert}/root-cert.pem`;
    if (pilotCertProvider === 'none') {
      problems.push(problem('PILOT_CERT_PROVIDER is none, so CA_ROOT_CA must name the root certificate of the CA'));
      return undefined;
    }
  }
  const path = caRootCa !== '' ? caRootCa : pilotCertProvider === 'custom' ? `${certsFolder}/root-cert.pem` : istioRoot;
  if (!exists(path)) problems.push(problem(`the CA's root certificate is missing: ${path}`));
  return path;
}

/** The working folder is `/`, or on a machine one with a link to `/etc`. An agent that read its own output would never renew its certificate. */
function sameFolder(a: string, b: string): boolean {
  const normalize = (path: string): string =>
    path
      .split('/')
      .filter((part) => part !== '' && part !== '.')
      .join('/');
  return normalize(a) === normalize(b);
}

function problem(message: string): Problem {
  return { code: 'usage', severity: 'error', message };
}
