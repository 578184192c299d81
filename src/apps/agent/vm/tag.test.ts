// The tag from metadata servers that answer as the documentation of EC2 and Google Cloud says.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FetchResult, Host, HttpRequest } from '../../../ports/host.ts';
import { answer, fakeHost, refused } from '../testing/fake-host.ts';
import { type TagOptions, tagReader } from './tag.ts';

const options: TagOptions = { source: 'file', file: '/tag', key: 'mesh-revision' };

const readerOf = (settings: TagOptions, host: Host) => tagReader(settings, { host, log: () => {} });

/** An EC2 instance with tags in its metadata. It has no IMDSv1. */
function ec2({ method, path, headers = {} }: HttpRequest): FetchResult {
  if (method === 'PUT' && path === '/latest/api/token')
    return headers['X-aws-ec2-metadata-token-ttl-seconds'] === undefined ? answer(400) : answer(200, 'T');
  if (headers['X-aws-ec2-metadata-token'] !== 'T') return answer(401);
  return path === '/latest/meta-data/tags/instance/mesh-revision' ? answer(200, '1-26-0') : answer(404, '<html>');
}

/** A server of Google Cloud whose attribute has a new value for each request that waits for a change. */
function gce({ path, headers = {} }: HttpRequest): FetchResult {
  if (headers['Metadata-Flavor'] !== 'Google') return answer(403);
  const { pathname, searchParams } = new URL(path, 'http://metadata');
  if (pathname !== '/computeMetadata/v1/instance/attributes/mesh-revision') return answer(404, '<html>');
  const last = searchParams.get('wait_for_change') === 'true' ? Number(searchParams.get('last_etag')) : 0;
  return answer(200, `1-26-${last}`, { etag: String(last + 1) });
}

test('the tag of an EC2 instance is read with a token', async () => {
  assert.equal(await readerOf({ ...options, source: 'ec2' }, fakeHost({ fetch: ec2 }))(), '1-26-0');
});

test('the attribute of a machine in Google Cloud is read again when it changes', async () => {
  const read = readerOf({ ...options, source: 'gce' }, fakeHost({ fetch: gce }));
  assert.deepEqual([await read(), await read(), await read()], ['1-26-0', '1-26-1', '1-26-2']);
});

for (const source of ['ec2', 'gce'] as const)
  test(`${source}: a tag that is missing or cannot be read is undefined`, async () => {
    const fetch = source === 'ec2' ? ec2 : gce;
    assert.equal(await readerOf({ ...options, source, key: 'other' }, fakeHost({ fetch }))(), undefined);
    assert.equal(await readerOf({ ...options, source }, fakeHost({ fetch: () => refused }))(), undefined);
  });

for (const [source, server, address, expected] of [
  ['ec2', 'fd00:ec2::254', '2001:db8::7', '1-26-0'],
  ['gce', 'fd20:ce::254', '2001:db8::7', '1-26-0'],
  ['ec2', '169.254.169.254', '2001:db8::7', '1-26-0'],
  ['ec2', 'fd00:ec2::254', '10.0.0.7', undefined],
] as const)
  test(`${source}: a machine with only ${address} reads ${expected ?? 'nothing'} from ${server}`, async () => {
    const fetch = (request: HttpRequest) => (request.host === server ? { ec2, gce }[source](request) : refused);
    assert.equal(await readerOf({ ...options, source }, fakeHost({ fetch, addresses: [address] }))(), expected);
  });

test('a file can have the tag', async () => {
  assert.equal(await readerOf(options, fakeHost({ files: { '/tag': '1-26-0' } }))(), '1-26-0');
});
