// A store in an S3 bucket: s3://BUCKET/FOLDER. Region, credentials and endpoint come from the environment, as for AWS's own command.
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { unescape } from 'node:querystring';
import { GetObjectCommand, PutObjectCommand, S3Client, S3ServiceException } from '@aws-sdk/client-s3';
import type { Part } from '../../../adapters/artifacts/index.ts';
import { TransientError, UsageError } from '../../../core/std/errors.ts';
import type { Io } from '../../shared/io.ts';
import { type Content, conflict, type Store } from './store.ts';

interface Bucket {
  readonly client: S3Client;
  /** The address of the store. */
  readonly name: string;
  /** The parameters of all requests for an object. */
  readonly at: (path: string) => { readonly Bucket: string; readonly Key: string };
}

export function s3Store(address: URL, env: Io['env']): Store {
  // Servers that are compatible with S3 have neither a host name per bucket nor all checksums.
  const forcePathStyle = (env['AWS_ENDPOINT_URL_S3'] ?? env['AWS_ENDPOINT_URL']) !== undefined;
  // The SDK knows only the first variable.
  const region = env['AWS_REGION'] ?? env['AWS_DEFAULT_REGION'];
  const client = new S3Client({
    ...(region && { region }),
    forcePathStyle,
    requestChecksumCalculation: 'WHEN_REQUIRED',
  });
  const name = `s3://${address.host}${address.pathname}`.replace(/\/*$/, '');
  const folder = unescape(address.pathname).replace(/^\/+|\/+$/g, '');
  const at = (path: string) => ({ Bucket: address.host, Key: folder === '' ? path : `${folder}/${path}` });
  const bucket: Bucket = { client, name, at };
  return {
    name,
    get: (path, from = 0) => getObject(bucket, path, from),
    put: (path, content) => putObject(bucket, path, content),
    create: (path, content) => putObject(bucket, path, content, '*'),
  };
}

async function getObject({ client, name, at }: Bucket, path: string, from: number): Promise<Part | undefined> {
  const range = from > 0 ? { Range: `bytes=${from}-` } : {};
  try {
    const { Body } = await client.send(new GetObjectCommand({ ...at(path), ...range }));
    return { from, bytes: Body as AsyncIterable<Uint8Array> };
  } catch (error) {
    if (statusOf(error) === 404 && (error as Error).name !== 'NoSuchBucket') return undefined;
    throw failure(error, `read ${name}/${path}`);
  }
}

async function putObject(
  { client, name, at }: Bucket,
  path: string,
  content: Content,
  IfNoneMatch?: '*',
): Promise<void> {
  const body =
    'text' in content
      ? { Body: content.text }
      : { Body: createReadStream(content.file), ContentLength: (await stat(content.file)).size };
  try {
    await client.send(new PutObjectCommand({ ...at(path), ...body, ...(IfNoneMatch && { IfNoneMatch }) }));
  } catch (error) {
    throw statusOf(error) === 412 ? conflict(name, path) : failure(error, `write ${name}/${path}`);
  }
}

function statusOf(error: unknown): number | undefined {
  return error instanceof S3ServiceException ? error.$metadata.httpStatusCode : undefined;
}

/** S3 answers with 4xx if the bucket, the rights or the credentials are wrong. */
function failure(error: unknown, action: string): Error {
  const message = `cannot ${action}: ${(error as Error).message}`;
  const status = statusOf(error) ?? 500;
  return status < 500 ? new UsageError(message, { cause: error }) : new TransientError(message, { cause: error });
}
