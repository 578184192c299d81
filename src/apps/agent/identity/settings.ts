// Settings of certificates, as rows of the table of `proxy`. Names and defaults are Istio's (pilot-agent/options).
import { agentSocket, crlFile, socketFolder } from '../../../core/sidecar/identity/index.ts';
import type { Values } from '../settings/table.ts';
import { bool, choice, duration, share, text } from '../settings/values.ts';

export const identityRows = {
  trustDomain: text('cluster.local', {
    env: 'TRUST_DOMAIN',
    doc: "the mesh's trust domain, the first part of the workload's identity",
  }),
  podNamespace: text('', { env: 'POD_NAMESPACE', doc: "the pod's namespace, the second part of the identity" }),
  serviceAccount: text('', {
    env: 'SERVICE_ACCOUNT',
    doc: "the pod's service account, the third part of the identity",
  }),
  clusterId: text('', { env: 'ISTIO_META_CLUSTER_ID', doc: 'cluster ID for the CA and the control plane' }),
  caProvider: text('Citadel', {
    env: 'CA_PROVIDER',
    doc: '`Citadel`: istiod, or the CA at `CA_ADDR`; `GkeWorkloadCertificate`: mounted files. Other providers are rejected, because the agent does not support them',
  }),
  caAddress: text('', {
    env: 'CA_ADDR',
    doc: 'HOST:PORT of the CA; empty: the discovery address. Connections to port 15010 are not encrypted. `CA_HEADER_NAME=value` adds metadata to each call',
  }),
  caRootCa: text('', {
    env: 'CA_ROOT_CA',
    doc: "file with the root of the CA's certificate; `SYSTEM`: the roots of the operating system",
  }),
  pilotCertProvider: text('istiod', {
    env: 'PILOT_CERT_PROVIDER',
    doc: "issuer of istiod's certificate. `custom`: its root is in `./etc/certs/root-cert.pem`; `none`: there is none",
  }),
  istiodSan: text('', {
    env: 'ISTIOD_SAN',
    doc: "the name that istiod's certificate must have, if `CA_ADDR` is not set",
  }),
  certSigner: text('', { env: 'ISTIO_META_CERT_SIGNER', doc: 'signer that the CA is to use, if it has several' }),
  jwtPolicy: text('third-party-jwt', {
    env: 'JWT_POLICY',
    doc: 'with `third-party-jwt` and `first-party-jwt` the agent sends the token in `./var/run/secrets/tokens/istio-token`, which it reads again for each call; otherwise it sends none',
  }),
  credentialFetcher: text('JWT', {
    env: 'CREDENTIAL_FETCHER_TYPE',
    doc: '`JWT`: the token file authenticates the agent to the CA. Other values are rejected',
  }),
  provCert: text('', {
    env: 'PROV_CERT',
    doc: 'folder with `cert-chain.pem`, `key.pem` and `root-cert.pem`, by which a VM authenticates to the CA; an expired certificate is not sent',
  }),
  outputCerts: text('', {
    env: 'OUTPUT_CERTS',
    doc: 'folder to which the agent writes `cert-chain.pem`, `key.pem` and `root-cert.pem`',
  }),
  kubernetesHost: text('', {
    env: 'KUBERNETES_SERVICE_HOST',
    doc: 'set in a cluster. Files of `OUTPUT_CERTS` are then readable by all containers, otherwise only by their owner',
  }),
  fileMountedCerts: bool('false', {
    env: 'FILE_MOUNTED_CERTS',
    doc: 'certificates are in `./etc/certs`, and no CA is used',
  }),
  usesCrl: bool('true', {
    env: 'PILOT_ENABLE_CA_CRL',
    doc: `if \`${crlFile}\` exists, Envoy checks all certificates against this revocation list. It then rejects those of other CAs, such as external hosts`,
  }),
  fileDebounceMs: duration('100ms', {
    env: 'FILE_DEBOUNCE_DURATION',
    doc: 'time between a change of a certificate file and its reading',
  }),
  secretTtlMs: duration('24h', {
    env: 'SECRET_TTL',
    doc: 'requested lifetime of certificates; the CA may issue another one',
  }),
  graceRatio: share('0.5', {
    env: 'SECRET_GRACE_PERIOD_RATIO',
    doc: 'a certificate is renewed when this ratio of its lifetime is left',
  }),
  graceJitter: share('0.01', {
    env: 'SECRET_GRACE_PERIOD_RATIO_JITTER',
    doc: 'random variation of that ratio, so that the workloads of a mesh do not renew at the same time',
  }),
  rsaKeySize: choice('2048', { env: 'WORKLOAD_RSA_KEY_SIZE', doc: 'bits of an RSA key' }, ['2048', '3072', '4096']),
  eccAlgorithm: choice(
    '',
    { env: 'ECC_SIGNATURE_ALGORITHM', doc: '`ECDSA`: an elliptic curve key instead of an RSA key' },
    ['', 'ECDSA'],
  ),
  eccCurve: choice('P256', { env: 'ECC_CURVE', doc: 'curve of an elliptic curve key' }, ['P256', 'P384']),
  pkcs8Key: bool('false', { env: 'PKCS8_KEY', doc: 'keys are written as PKCS#8 instead of PKCS#1 or SEC 1' }),
  socketFile: text('socket', {
    env: 'WORKLOAD_IDENTITY_SOCKET_FILE',
    doc: `file in \`${socketFolder}\`. If another program listens on it, that program provides the workload's certificate, and the agent only certificates from files. The agent's own socket is \`${agentSocket}\``,
  }),
};

export type IdentitySettings = Values<typeof identityRows>;
