// A store in an S3 bucket: s3://BUCKET/FOLDER. Region, credentials and endpoint come from the environment, as for AWS's own command.
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { Agent } from 'node:http';
import { unescape } from 'node:querystring';
import { GetObjectCommand, PutObjectCommand, S3Client, type S3ServiceException } from '@aws-sdk/client-s3';
import { type Part, statusFailure, watchDownload } from '../../../adapters/artifacts/index.ts';
import { httpsAgent } from '../../../adapters/node/https-agent.ts';
import { nodeProxyEnv } from '../../../adapters/node/proxy-for.ts';
import { TransientError, UsageError } from '../../../core/std/errors.ts';
import type { Io } from '../../shared/io.ts';
import type { Content, Store } from './store.ts';

interface Bucket {
  readonly client: S3Client;
  /** The address of the store. */
  readonly name: string;
  /** The parameters of all requests for an object. */
  readonly at: (path: string) => { readonly Bucket: string; readonly Key: string };
}

export function s3Store(address: URL, env: Io['env']): Store {
  const name = `s3://${address.host}${address.pathname}`.replace(/\/*$/, '');
  const folder = unescape(address.pathname).replace(/^\/+|\/+$/g, '');
  const at = (path: string) => ({ Bucket: address.host, Key: folder === '' ? path : `${folder}/${path}` });
  const bucket: Bucket = { client: clientFor(env), name, at };
  return {
    name,
    get: (path, from = 0) => getObject(bucket, path, from),
    put: async (path, content) => void (await putObject(bucket, path, content)),
    create: (path, content) => putObject(bucket, path, content, '*'),
  };
}

function clientFor(env: Io['env']): S3Client {
  // Servers that are compatible with S3 have neither a host name per bucket nor all checksums.
  const forcePathStyle = (env['AWS_ENDPOINT_URL_S3'] ?? env['AWS_ENDPOINT_URL']) !== undefined;
  // The SDK knows only the first variable.
  const region = env['AWS_REGION'] ?? env['AWS_DEFAULT_REGION'];
  return new S3Client({
    ...(region && { region }),
    forcePathStyle,
    requestChecksumCalculation: 'WHEN_REQUIRED',
    // The SDK ignores the options of agents for large uploads, so it gets the agents themselves.
    requestHandler: {
      socketTimeout: 60_000, // by default, the SDK waits without a limit
      httpAgent: new Agent({ keepAlive: true, proxyEnv: nodeProxyEnv(env) }),
      httpsAgent: httpsAgent(env),
    },
  });
}

async function getObject({ client, name, at }: Bucket, path: string, from: number): Promise<Part | undefined> {
  const range = from > 0 ? { Range: `bytes=${from}-` } : {};
  const { signal, watch } = watchDownload(`${name}/${path}`);
  try {
    const { Body } = await client.send(new GetObjectCommand({ ...at(path), ...range }), { abortSignal: signal });
    return { from, bytes: watch(Body as AsyncIterable<Uint8Array>) };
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
): Promise<boolean> {
  const body =
    'text' in content
      ? { Body: content.text }
      : { Body: createReadStream(content.file), ContentLength: (await stat(content.file)).size };
  try {
    await client.send(new PutObjectCommand({ ...at(path), ...body, ...(IfNoneMatch && { IfNoneMatch }) }));
    return true;
  } catch (error) {
    if (IfNoneMatch && statusOf(error) === 412) return false;
    throw failure(error, `write ${name}/${path}`);
  }
}

function statusOf(error: unknown): number | undefined {
  return (error as Partial<S3ServiceException>).$metadata?.httpStatusCode;
}

const hints: Readonly<Record<number, { readonly hint: string }>> = {
  301: { hint: 'set AWS_REGION to the region of the bucket' },
  403: {
    hint: 'allow s3:GetObject, s3:PutObject and s3:ListBucket; without s3:ListBucket, S3 returns 403 for missing files',
  },
};

function failure(cause: unknown, action: string): Error {
  const { name, message: reason } = cause as Error;
  const status = statusOf(cause);
  const message = `cannot ${action}: ${reason}${status === undefined ? '' : ` (HTTP ${status})`}`;
  if (name === 'CredentialsProviderError' || reason.startsWith('Region '))
    return new UsageError(message, { cause, hint: 'set AWS_REGION and the credentials, as for `aws`' });
  // S3 answers with 409 to simultaneous conditional writes, and with 400 to a stalled upload.
  const isTransient = status === undefined || status === 409 || name === 'RequestTimeout';
  return isTransient ? new TransientError(message, { cause }) : statusFailure(status, message, hints[status]);
}
