import 'reflect-metadata';
import assert from 'node:assert/strict';
import { KeyObject, type webcrypto } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { createServer } from 'node:tls';
import {
  BasicConstraintsExtension,
  type Extension,
  SubjectAlternativeNameExtension,
  X509CertificateGenerator,
} from '@peculiar/x509';
import { handshake } from './handshake.ts';

const servername = 'istiod.mesh.svc';

const rows = [
  ['root', servername, 'trusted'],
  ['intermediate', servername, 'trusted'],
  ['leaf', servername, 'trusted'],
  ['unrelated', servername, 'refused'],
  ['root', undefined, 'refused'],
  ['root', 'other.mesh.svc', 'refused'],
  ['root', '*.mesh.svc', 'trusted'],
  ['root', 'ist*.mesh.svc', 'refused'],
] as const;
for (const [bundle, dnsName, expected] of rows)
  test(`a server with ${dnsName ?? 'only a common name'} is ${expected} if the caBundle has the ${bundle} certificate`, async (t) => {
    const chain = await createChain(dnsName);
    const key = KeyObject.from(chain.leaf.key).export({ type: 'pkcs8', format: 'pem' });
    const server = createServer({ key, cert: chain.leaf.pem + chain.intermediate.pem });
    t.after(() => server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    const { kind } = await handshake({ host: '127.0.0.1', port, ca: chain[bundle].pem, servername });
    assert.equal(kind, expected);
  });

async function createChain(dnsName: string | undefined) {
  const authority = [new BasicConstraintsExtension(true)];
  const names = dnsName === undefined ? [] : [new SubjectAlternativeNameExtension([{ type: 'dns', value: dnsName }])];
  const root = await issue('root', authority);
  const intermediate = await issue('intermediate', authority, root);
  const leaf = await issue(servername, names, intermediate);
  return { root, intermediate, leaf, unrelated: await issue('unrelated', authority) };
}

interface Issued {
  readonly name: string;
  readonly pem: string;
  readonly key: webcrypto.CryptoKey;
}

async function issue(name: string, extensions: Extension[], issuer?: Issued): Promise<Issued> {
  const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
  const { publicKey, privateKey: key } = await crypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const certificate = await X509CertificateGenerator.create({
    subject: `CN=${name}`,
    issuer: `CN=${issuer?.name ?? name}`,
    signingAlgorithm: algorithm,
    signingKey: issuer?.key ?? key,
    notBefore: new Date('2020-01-01'),
    notAfter: new Date('2120-01-01'),
    publicKey,
    extensions,
  });
  return { name, key, pem: `${certificate.toString('pem')}\n` };
}
