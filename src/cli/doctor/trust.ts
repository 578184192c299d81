// Checks whether each webhook's caBundle matches the certificate that its server presents. Fairway's own webhooks are also compared with the Secret of
// their certificate authority. A server that cannot be reached from here is not an error.
import { X509Certificate } from 'node:crypto';
import { readEndpoints, type Service } from '../../apps/shared/service-endpoints.ts';
import type { Configuration, Trust } from '../../core/admission/injectors/index.ts';
import { appName, caSecretName } from '../../core/admission/install/index.ts';
import { asObject, textAt } from '../../core/std/json.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { withFailures } from '../shared/send-request.ts';
import { handshake } from './handshake.ts';

/** All replicas present the same certificate, so a few of them are enough. */
const mostAddresses = 3;

interface Target {
  readonly webhook: string;
  readonly bundle: string;
  readonly service: Service;
}

/** One result for each Service and bundle, with the name of the first webhook that uses them. */
export async function readTrust(cluster: Cluster, configurations: readonly Configuration[]): Promise<readonly Trust[]> {
  const targets = new Map<string, Target>();
  for (const { metadata, webhooks = [] } of configurations)
    for (const { name, clientConfig } of webhooks) {
      const { service, caBundle: bundle } = clientConfig ?? {};
      if (service === undefined || bundle === undefined || bundle === '') continue;
      const key = JSON.stringify([service.namespace, service.name, service.port, bundle]);
      if (!targets.has(key))
        targets.set(key, { webhook: `${metadata.name}/${name}`, bundle, service: service as Service });
    }
  return Promise.all(Array.from(targets.values(), (target) => trustIn(cluster, target)));
}

async function trustIn(cluster: Cluster, { webhook, bundle, service }: Target): Promise<Trust> {
  const ca = Buffer.from(bundle, 'base64').toString('utf8');
  const secret = service.name === appName ? await secretTrust(cluster, service, ca) : undefined;
  if (secret !== undefined && secret !== 'trusted') return { kind: 'untrusted', webhook, ...secret };
  const servername = `${service.name}.${service.namespace}.svc`;
  const { addresses, isSilent } = await readEndpoints(withFailures(cluster), service);
  if (isSilent) return { kind: 'silent', webhook, service, isTrusted: secret === 'trusted' };
  const results = await Promise.all(
    addresses.slice(0, mostAddresses).map((at) => handshake({ ...at, ca, servername })),
  );
  const refused = results.find((each) => each.kind === 'refused');
  if (refused !== undefined) return { kind: 'untrusted', webhook, certificate: refused.by, reason: refused.reason };
  if (secret === 'trusted' || results.some(({ kind }) => kind === 'trusted')) return { kind: 'trusted', webhook };
  const [first] = results;
  const reason =
    first?.kind === 'unreached' ? `${first.by}: ${first.reason}` : `cannot find the address of ${servername}`;
  return { kind: 'unchecked', webhook, reason };
}

/** Undefined if the Secret does not exist or may not be read. */
async function secretTrust(
  cluster: Cluster,
  { namespace }: Service,
  ca: string,
): Promise<'trusted' | { readonly certificate: string; readonly reason: string } | undefined> {
  const path = `/api/v1/namespaces/${namespace}/secrets/${caSecretName}`;
  const { status, body } = await withFailures(cluster).send({ method: 'GET', path });
  const root = status === 200 ? textAt(asObject(asObject(body)['data']), 'root.crt') : undefined;
  if (root === undefined) return undefined;
  const fingerprint = fingerprints(Buffer.from(root, 'base64').toString('utf8'))[0];
  if (fingerprint !== undefined && fingerprints(ca).includes(fingerprint)) return 'trusted';
  return {
    certificate: `the root in the Secret ${namespace}/${caSecretName}`,
    reason: 'it is not among its certificates',
  };
}

function fingerprints(pem: string): readonly string[] {
  return pem.split(/(?<=-----END CERTIFICATE-----)/).flatMap((each) => {
    try {
      return each.trim() === '' ? [] : [new X509Certificate(each).fingerprint256];
    } catch {
      return [];
    }
  });
}
