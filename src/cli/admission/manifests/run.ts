// `fairway admission manifests`: checks the flags and the files of the configuration, and prints the objects as YAML.
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { resolve } from 'node:path';
import {
  affectsPods,
  groupResourceOf,
  type InjectedRevision,
  type InstallOptions,
  installManifests,
  minPolicyMinor,
} from '../../../core/admission/install/index.ts';
import { readRules } from '../../../core/admission/review/index.ts';
import { type Fleet, unnamedCluster } from '../../../core/rollout/fleet/index.ts';
import { revisionTrouble } from '../../../core/rollout/spec/index.ts';
import { type Problem, SpecError, UsageError } from '../../../core/std/errors.ts';
import { isNamespaceName, namespaceRule } from '../../../core/std/object-name.ts';
import type { Io } from '../../shared/io.ts';
import { writeProblems } from '../../shared/print.ts';
import { requireRuleFiles } from '../../shared/rollout-files.ts';
import { systemFailure } from '../../shared/system-error.ts';
import { yamlText } from '../../shared/yaml-text.ts';
import type { Mode } from '../flags.ts';

export interface ManifestFlags {
  readonly mode: Mode;
  readonly image: string;
  readonly namespace: string;
  readonly replicas: number;
  readonly config: string;
  readonly cluster?: string;
  readonly inject: readonly string[];
  readonly defaultRevision?: string;
  readonly everyNamespace?: boolean;
  readonly tlsSecret?: string;
  readonly caFile?: string;
  readonly apiServers: readonly string[];
  readonly clientCa?: string;
  readonly only: 'server' | 'webhooks' | 'all';
}

export async function printManifests(flags: ManifestFlags, io: Io): Promise<void> {
  const { only } = flags;
  const objects = installManifests(await installOptions(flags, io)).filter(
    (object) => only === 'all' || affectsPods(object) === (only === 'webhooks'),
  );
  io.stdout.write(objects.map(yamlText).join('---\n'));
}

async function installOptions(flags: ManifestFlags, io: Io): Promise<InstallOptions> {
  const { mode, image, namespace, replicas, tlsSecret, apiServers } = flags;
  checkNames(flags);
  checkNamespace(namespace);
  if (mode === 'policy') checkPolicyFlags(flags);
  if ((tlsSecret === undefined) !== (flags.caFile === undefined))
    throw new UsageError('--tls-secret and --ca-file need each other', {
      hint: 'give both, or neither: then the server issues its own certificate',
    });
  const config = await readConfig(flags, io);
  const { kubernetesMinor } = config;
  if (mode === 'policy' && kubernetesMinor !== undefined && kubernetesMinor < minPolicyMinor)
    throw new UsageError(
      `fairway.yml says Kubernetes 1.${kubernetesMinor}, and policies need 1.${minPolicyMinor} or newer`,
      { hint: 'use --mode webhook' },
    );
  const caBundle =
    flags.caFile === undefined ? '' : Buffer.from(readRoots(resolve(io.cwd, flags.caFile))).toString('base64');
  const clientCa = flags.clientCa === undefined ? undefined : readClientRoots(resolve(io.cwd, flags.clientCa));
  const server = { namespace, image, replicas, caBundle, tlsSecret, apiServers, clientCa };
  return { mode, ...server, inject: injected(flags), ...config };
}

/** Names that the API server would reject in each object. */
function checkNames({ image, namespace, inject, apiServers }: ManifestFlags): void {
  if (!/^\S+$/.test(image))
    throw new UsageError(`--image ${JSON.stringify(image)} is not an image`, {
      hint: 'for example registry.example/fairway:0.1.0',
    });
  if (!isNamespaceName(namespace))
    throw new UsageError(`--namespace ${JSON.stringify(namespace)} is not a valid name`, { hint: namespaceRule });
  for (const network of apiServers)
    if (!isNetwork(network))
      throw new UsageError(`--api-servers ${JSON.stringify(network)} is not a network`, {
        hint: 'write the first address of the network, for example 10.0.0.0/28, or 10.0.0.7/32 for one address',
      });
  checkRevisions(inject, undefined);
}

function checkRevisions(names: readonly string[], fleet: Fleet | undefined): void {
  const problems = names.flatMap((name): Problem[] => {
    const problem = revisionTrouble(name, fleet);
    return problem === undefined ? [] : [{ severity: 'error', ...problem }];
  });
  if (problems.length > 0) throw new SpecError(problems);
}

/** The manifests contain the namespace, so `kubectl delete` with them deletes everything in it. */
function checkNamespace(namespace: string): void {
  if (!/^(?:default|istio-system|kube-.*)$/.test(namespace)) return;
  throw new UsageError(`--namespace ${namespace} is used by others, and removing Fairway would delete it`, {
    hint: 'name a namespace that only Fairway uses',
  });
}

/** With a policy, the API server calls no webhook, so there is neither a certificate nor an injector. */
function checkPolicyFlags({ inject, tlsSecret, apiServers, clientCa }: ManifestFlags): void {
  const hint = 'with a policy, the API server labels pods itself and calls no server';
  if (inject.length > 0) throw new UsageError('--mode policy and --inject exclude each other', { hint });
  if (tlsSecret !== undefined) throw new UsageError('--mode policy and --tls-secret exclude each other', { hint });
  if (apiServers.length > 0 || clientCa !== undefined)
    throw new UsageError('--mode policy excludes --api-servers and --client-ca', { hint });
}

function injected({ inject, defaultRevision, everyNamespace }: ManifestFlags): readonly InjectedRevision[] {
  if (defaultRevision !== undefined && !inject.includes(defaultRevision))
    throw new UsageError(`--default-revision ${defaultRevision} is not a revision of --inject`, {
      hint: `add it: --inject ${defaultRevision}`,
    });
  if (everyNamespace === true && defaultRevision === undefined)
    throw new UsageError('--every-namespace needs --default-revision', {
      hint: 'name one of the revisions of --inject',
    });
  return inject.map((name) => ({
    name,
    isDefault: name === defaultRevision,
    everyNamespace: name === defaultRevision && everyNamespace === true,
  }));
}

/** The files for the ConfigMap, checked as the server checks them. */
async function readConfig(
  { config: folder, cluster, inject }: ManifestFlags,
  io: Io,
): Promise<Pick<InstallOptions, 'files' | 'kinds' | 'cluster' | 'kubernetesMinor'>> {
  const files = await requireRuleFiles(folder, cluster, io);
  const rules = readRules(files, cluster);
  if (rules.kind === 'invalid') throw new SpecError(rules.problems);
  writeProblems([...rules.problems, ...unnamedCluster(cluster, rules.value.fleet)], io);
  checkRevisions(inject, rules.value.fleet);
  for (const name of Object.keys(files)) checkKey(name);
  const kinds = rules.value.fleet.kinds.map(groupResourceOf);
  return { files, kinds, cluster, kubernetesMinor: rules.value.fleet.kubernetesMinor };
}

/** The file names become keys of the ConfigMap (apimachinery, IsConfigMapKey). */
function checkKey(name: string): void {
  if (/^[-._a-zA-Z0-9]{1,253}$/.test(name) && !name.startsWith('..')) return;
  throw new UsageError(`${name} cannot be a key of a ConfigMap`, { hint: 'put it beside fairway.yml' });
}

function isNetwork(text: string): boolean {
  const [address = '', length = '', ...rest] = text.split('/');
  const bits = { 0: -1, 4: 32, 6: 128 }[isIP(address)] ?? -1;
  const isValid = rest.length === 0 && /^\d{1,3}$/.test(length) && Number(length) <= bits;
  // The API server rejects 10.0.0.5/24, because it can mean an address or a network.
  const number = bits === 32 ? address.split('.').reduce((sum, byte) => sum * 256 + Number(byte), 0) : 0;
  return isValid && number % 2 ** (bits - Number(length)) === 0;
}

/** The file becomes part of objects that many accounts can read. */
function readRoots(path: string): string {
  const pem = readBytes(path).toString('utf8');
  if (pem.includes('PRIVATE KEY-----'))
    throw new UsageError(`${path} contains a private key`, { hint: 'use a file that contains only certificates' });
  if (pem.includes('-----BEGIN CERTIFICATE-----')) return pem;
  throw new UsageError(`${path} contains no certificate`, { hint: 'use a PEM file' });
}

/** With only an intermediate certificate, the server would reject every client. */
function readClientRoots(path: string): string {
  const pem = readRoots(path);
  if (pem.split(/(?=-----BEGIN CERTIFICATE-----)/).some(isRoot)) return pem;
  throw new UsageError(`${path} contains no self-signed certificate`, { hint: 'add the root of the chain' });
}

function isRoot(pem: string): boolean {
  try {
    const { subject, issuer } = new X509Certificate(pem);
    return subject === issuer;
  } catch {
    return false;
  }
}

function readBytes(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (cause) {
    throw systemFailure(cause, `read ${path}`);
  }
}
