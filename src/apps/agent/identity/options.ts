// Options for the workload's certificate: its source, the contents of requests, and the folder for copies.
import {
  type chooseIdentitySource,
  type IdentityPolicy,
  type KeyKind,
  type KeyProvider,
  keyProviderOf,
} from '../../../core/sidecar/identity/index.ts';
import { keepaliveOf } from '../keepalive.ts';
import type { Env, Sources } from '../sources.ts';
import type { CertificateRequests } from './ca.ts';
import type { OutputFolder } from './output.ts';
import type { IdentitySettings } from './settings.ts';

export interface IdentityOptions {
  readonly source: Parameters<typeof chooseIdentitySource>[0];
  /** Another program serves the workload's certificate. */
  readonly isServedByOther: boolean;
  /** Undefined: Envoy signs with the key itself. */
  readonly keyProvider: KeyProvider | undefined;
  readonly usesCrl: boolean;
  /** Delay between a change of a certificate file and reading it. */
  readonly fileDebounceMs: number;
  /** Undefined: no copies are written. */
  readonly output: OutputFolder | undefined;
  readonly requests: CertificateRequests;
  readonly renewal: IdentityPolicy;
}

export function identityOptions(sources: Sources, isServedByOther: boolean): IdentityOptions {
  const { settings, proxyConfig, env, policy } = sources;
  const { graceRatio, graceJitter, fileDebounceMs, outputCerts: folder } = settings;
  // Only in a pod other containers need to read the files.
  const mode = settings.kubernetesHost === '' ? 0o600 : 0o644;
  return {
    source: { ...settings, discoveryAddress: proxyConfig.discoveryAddress },
    isServedByOther,
    keyProvider: keyProviderOf(proxyConfig.raw),
    usesCrl: settings.usesCrl,
    fileDebounceMs,
    output: folder === '' ? undefined : { folder, mode },
    requests: { ...requestsOf(settings, env), keepalive: keepaliveOf(settings) },
    renewal: { graceRatio, graceJitter, keepUntilExpiry: policy.enabled['held-certificate'] },
  };
}

function requestsOf(settings: IdentitySettings, env: Env): CertificateRequests {
  const { trustDomain, podNamespace: namespace, serviceAccount } = settings;
  return {
    identity: { trustDomain, namespace, serviceAccount },
    keyKind: keyKindOf(settings),
    keyForm: settings.pkcs8Key ? 'pkcs8' : 'traditional',
    lifetimeMs: settings.secretTtlMs,
    signer: settings.certSigner,
    sendsToken: ['third-party-jwt', 'first-party-jwt'].includes(settings.jwtPolicy),
    headers: { clusterid: settings.clusterId, ...headersFrom(env) },
  };
}

function keyKindOf({ eccAlgorithm, eccCurve, rsaKeySize }: IdentitySettings): KeyKind {
  if (eccAlgorithm === 'ECDSA') return eccCurve === 'P384' ? 'ecdsa-p384' : 'ecdsa-p256';
  return `rsa-${rsaKeySize}`;
}

const headerPrefix = 'CA_HEADER_';

/** `CA_HEADER_NAME=value` adds metadata to each call of the CA. */
function headersFrom(env: Env): Readonly<Record<string, string>> {
  const headers = Object.entries(env).flatMap(([name, value]) =>
    name.startsWith(headerPrefix) && value !== undefined
      ? [[name.slice(headerPrefix.length).toLowerCase(), value] as const]
      : [],
  );
  return Object.fromEntries(headers);
}
