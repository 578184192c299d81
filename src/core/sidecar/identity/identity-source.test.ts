import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chooseIdentitySource, type SourceFacts, type SourceSettings } from './identity-source.ts';

const settings: SourceSettings = {
  caAddress: '',
  discoveryAddress: 'istiod.istio-system.svc:15012',
  istiodSan: '',
  caRootCa: '',
  caProvider: 'Citadel',
  pilotCertProvider: 'istiod',
  provCert: '',
  outputCerts: '',
  fileMountedCerts: false,
  socketFile: 'socket',
  credentialFetcher: 'JWT',
};
const root = './var/run/secrets/istio/root-cert.pem';
const certs = ['cert-chain.pem', 'key.pem', 'root-cert.pem'].map((name) => `./etc/certs/${name}`);
const mounted = ['cert-chain.pem', 'key.pem', 'root-cert.pem'].map(
  (name) => `./var/run/secrets/workload-spiffe-credentials/${name}`,
);

function facts(files: readonly string[], socketIsServed = false): SourceFacts {
  return { exists: (path) => files.includes(path), socketIsServed };
}

/** `pair | roots | host:port as NAME by ROOT with CLIENT`, or the problems. */
function describe(overrides: Partial<SourceSettings>, files: readonly string[] = [root], served = false): string {
  const { source, problems } = chooseIdentitySource({ ...settings, ...overrides }, facts(files, served));
  if (source === undefined) return problems.map(({ message }) => message).join('; ');
  if (source.kind === 'external') return `external ${source.path}`;
  const { keyPair, roots, ca } = source;
  const where = ca === undefined ? 'no CA' : `${ca.host}:${ca.port}`;
  const how =
    ca?.tls === undefined
      ? ''
      : ` as ${ca.tls.serverName} by ${ca.tls.rootFile ?? 'system'}${ca.tls.clientFiles === undefined ? '' : ` with ${ca.tls.clientFiles.chain}`}`;
  return `${keyPair?.chain ?? 'ca'} | ${roots ?? 'ca'} | ${where}${how}`;
}

const rows: readonly (readonly [
  name: string,
  overrides: Partial<SourceSettings>,
  files: readonly string[],
  result: string,
])[] = [
  ['a pod', {}, [root], `ca | ca | istiod.istio-system.svc:15012 as istiod.istio-system.svc by ${root}`],
  ['a missing root is a problem', {}, [], `the CA's root certificate is missing: ${root}`],
  [
    'ISTIOD_SAN',
    { istiodSan: 'istiod.example' },
    [root],
    `ca | ca | istiod.istio-system.svc:15012 as istiod.example by ${root}`,
  ],
  [
    'ISTIOD_SAN does not apply to another CA',
    { caAddress: 'ca.example:8443', istiodSan: 'x' },
    [root],
    `ca | ca | ca.example:8443 as ca.example by ${root}`,
  ],
  [
    'a forwarded port',
    { caAddress: 'localhost:15012' },
    [root],
    `ca | ca | localhost:15012 as istiod.istio-system.svc by ${root}`,
  ],
  ['IPv6', { caAddress: '[fd00::1]:15012' }, [root], `ca | ca | fd00::1:15012 as fd00::1 by ${root}`],
  ['port 15010 is plain text', { caAddress: 'istiod:15010' }, [], 'ca | ca | istiod:15010'],
  ['015010 is not', { caAddress: 'istiod:015010' }, [root], `ca | ca | istiod:15010 as istiod by ${root}`],
  ['no port', { caAddress: 'istiod' }, [root], 'CA_ADDR "istiod" is not host:port'],
  ['a port too large', { caAddress: 'istiod:70000' }, [root], 'CA_ADDR "istiod:70000" is not host:port'],
  [
    'CA_ROOT_CA=SYSTEM',
    { caRootCa: 'SYSTEM' },
    [],
    'ca | ca | istiod.istio-system.svc:15012 as istiod.istio-system.svc by system',
  ],
  [
    'CA_ROOT_CA names a file',
    { caRootCa: '/r.pem' },
    ['/r.pem'],
    'ca | ca | istiod.istio-system.svc:15012 as istiod.istio-system.svc by /r.pem',
  ],
  [
    'PILOT_CERT_PROVIDER=custom',
    { pilotCertProvider: 'custom' },
    ['./etc/certs/root-cert.pem'],
    'ca | ./etc/certs/root-cert.pem | istiod.istio-system.svc:15012 as istiod.istio-system.svc by ./etc/certs/root-cert.pem',
  ],
  [
    'PILOT_CERT_PROVIDER=none',
    { pilotCertProvider: 'none' },
    [],
    'PILOT_CERT_PROVIDER is none, so CA_ROOT_CA must name the root certificate of the CA',
  ],
  [
    'on a VM the root may be created later',
    { provCert: './etc/certs', outputCerts: './etc/certs' },
    certs,
    'ca | ca | istiod.istio-system.svc:15012 as istiod.istio-system.svc by ./etc/certs/root-cert.pem with ./etc/certs/cert-chain.pem',
  ],
  ...['/etc/certs', '/etc//certs/', 'etc/certs'].map(
    (outputCerts) =>
      [
        `the agent's own output in ${outputCerts} does not replace the CA`,
        { outputCerts, caAddress: 'istiod:15010' },
        certs,
        'ca | ca | istiod:15010',
      ] as const,
  ),
  ['files in ./etc/certs', {}, certs, './etc/certs/cert-chain.pem | ./etc/certs/root-cert.pem | no CA'],
  [
    'only a root in ./etc/certs',
    {},
    [root, './etc/certs/root-cert.pem'],
    `ca | ./etc/certs/root-cert.pem | istiod.istio-system.svc:15012 as istiod.istio-system.svc by ${root}`,
  ],
  [
    'FILE_MOUNTED_CERTS',
    { fileMountedCerts: true },
    [],
    './etc/certs/cert-chain.pem | ./etc/certs/root-cert.pem | no CA',
  ],
  ['mounted files', {}, mounted, `${mounted[0]} | ${mounted[2]} | no CA`],
  [
    'mounted files, of which one is missing',
    {},
    [root, ...mounted.slice(1)],
    `ca | ca | istiod.istio-system.svc:15012 as istiod.istio-system.svc by ${root}`,
  ],
  [
    'files of GKE',
    { caProvider: 'GkeWorkloadCertificate' },
    [],
    './var/run/secrets/workload-spiffe-credentials/certificates.pem | ./var/run/secrets/workload-spiffe-credentials/ca_certificates.pem | no CA',
  ],
  [
    'another socket without a server',
    { socketFile: 'spire' },
    [root],
    'WORKLOAD_IDENTITY_SOCKET_FILE: no server listens on ./var/run/secrets/workload-spiffe-uds/spire',
  ],
  [
    'all problems at once',
    {
      socketFile: '../socket',
      caProvider: 'GoogleCA',
      credentialFetcher: 'Mock',
      provCert: '/c',
      fileMountedCerts: true,
      caAddress: 'x',
    },
    [],
    'WORKLOAD_IDENTITY_SOCKET_FILE "../socket" is not the name of a file; CA_PROVIDER "GoogleCA" is neither Citadel nor GkeWorkloadCertificate; CREDENTIAL_FETCHER_TYPE "Mock" is not JWT; PROV_CERT and mounted certificates (FILE_MOUNTED_CERTS, CA_PROVIDER) exclude each other',
  ],
];
for (const [name, overrides, files, result] of rows)
  test(`source: ${name}`, () => assert.equal(describe(overrides, files), result));

test('if another server listens on the socket, it is the source, regardless of all other settings', () => {
  assert.equal(describe({}, [], true), 'external ./var/run/secrets/workload-spiffe-uds/socket');
  assert.equal(describe({ socketFile: 'spire' }, [], true), 'external ./var/run/secrets/workload-spiffe-uds/spire');
  assert.match(describe({ socketFile: 'a/b' }, [], true), /not the name of a file/);
});
