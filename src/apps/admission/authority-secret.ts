// Reads and writes the Secret with the certificates of the server's own certificate authority. A certificate that cannot
// be read, or has no key of its own, counts as absent, so that the server replaces it.
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { asObject, textAt } from '../../core/std/json.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { Certificate } from './server.ts';

/** The contents of the Secret. */
export interface Certificates {
  readonly root?: Certificate;
  readonly next?: Certificate;
  readonly previous?: Certificate;
  readonly leaf?: Certificate;
}

/** Names of the Secret's keys, without ".crt" and ".key". */
const keyNames = { root: 'root', next: 'next', previous: 'previous', leaf: 'tls' } as const;
const roles = ['root', 'next', 'previous', 'leaf'] as const satisfies readonly (keyof Certificates)[];

type Sender = Pick<Cluster, 'send'>;

interface Location {
  readonly namespace: string;
  readonly name: string;
}

export interface AuthoritySecret {
  readonly certificates: Certificates;
  /** The resourceVersion; absent if there is no Secret yet. */
  readonly version?: string | undefined;
  /** The API server's time when the Secret was read. */
  readonly dateMs?: number | undefined;
}

export async function readSecret(cluster: Sender, { namespace, name }: Location): Promise<AuthoritySecret> {
  const path = `/api/v1/namespaces/${namespace}/secrets/${name}`;
  const { status, body, dateMs } = await cluster.send({ method: 'GET', path, readsDate: true });
  if (status === 404) return { certificates: {}, dateMs };
  if (status !== 200) throw new Error(`reading the Secret: HTTP ${status}`);
  const { metadata, data = {} } = body as {
    metadata: { resourceVersion: string };
    data?: Readonly<Record<string, string>>;
  };
  const text = (key: string): string => Buffer.from(data[key] ?? '', 'base64').toString('utf8');
  const pairs = roles.map(
    (role) => [role, { cert: text(`${keyNames[role]}.crt`), key: text(`${keyNames[role]}.key`) }] as const,
  );
  return { certificates: usable(Object.fromEntries(pairs)), version: metadata.resourceVersion, dateMs };
}

/** A root that has lost its key becomes the previous one: clients trust it until all replicas have a new leaf. */
function usable({ root, next, previous, leaf }: Certificates): Certificates {
  const former = hasKey(root) || !isReadable(root) ? previous : root;
  return {
    ...(hasKey(root) && { root }),
    ...(hasKey(next) && { next }),
    ...(isReadable(former) && { previous: former }),
    ...(hasKey(leaf) && { leaf }),
  };
}

function isReadable(certificate: Certificate | undefined): certificate is Certificate {
  return holds(() => new X509Certificate(certificate?.cert ?? '').validTo !== '');
}

function hasKey(certificate: Certificate | undefined): certificate is Certificate {
  const { cert = '', key = '' } = certificate ?? {};
  return holds(() => new X509Certificate(cert).checkPrivateKey(createPrivateKey(key)));
}

/** False if the check throws. */
function holds(check: () => boolean): boolean {
  try {
    return check();
  } catch {
    return false;
  }
}

/** @throws Error if the Secret has changed since it was read, or another error occurs */
export async function writeSecret(
  cluster: Sender,
  { namespace, name }: Location,
  { certificates, version }: AuthoritySecret,
): Promise<void> {
  const data = roles.flatMap((role) => {
    const { cert, key } = certificates[role] ?? {};
    // The previous root signs nothing, so it needs no key.
    const keyEntry = role === 'previous' ? {} : { [`${keyNames[role]}.key`]: base64(key ?? '') };
    return cert === undefined ? [] : Object.entries({ [`${keyNames[role]}.crt`]: base64(cert), ...keyEntry });
  });
  const collection = `/api/v1/namespaces/${namespace}/secrets`;
  const metadata = { name, namespace, ...(version === undefined ? {} : { resourceVersion: version }) };
  const body = { apiVersion: 'v1', kind: 'Secret', type: 'Opaque', metadata, data: Object.fromEntries(data) };
  const { status, body: answer } = await cluster.send(
    version === undefined
      ? { method: 'POST', path: collection, body }
      : { method: 'PUT', path: `${collection}/${name}`, body },
  );
  if (status >= 300)
    throw new Error(`writing the Secret: HTTP ${status} ${textAt(asObject(answer), 'message') ?? ''}`.trim());
}

function base64(text: string): string {
  return Buffer.from(text, 'utf8').toString('base64');
}
