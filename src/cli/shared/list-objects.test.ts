import assert from 'node:assert/strict';
import { test } from 'node:test';
import { largeObjects } from '../../apps/shared/testing/large-objects.ts';
import { TransientError } from '../../core/std/errors.ts';
import type { Cluster, ClusterResponse } from '../../ports/cluster.ts';
import { list } from './list-objects.ts';

const object = (name: string): object => ({ metadata: { name } });
const page = (names: string, next?: string): ClusterResponse => ({
  status: 200,
  body: { items: names.split(' ').map(object), metadata: next === undefined ? {} : { continue: next } },
});
const wait: ClusterResponse = { status: 429, body: { message: 'too many requests' }, retryAfterMs: 1 };
const expired: ClusterResponse = { status: 410, body: { reason: 'Expired' } };

/** Gives these answers one after the other; the last one is repeated. */
function answering(...answers: readonly ClusterResponse[]) {
  const paths: string[] = [];
  const send: Cluster['send'] = ({ path }) => {
    paths.push(path);
    return Promise.resolve(answers[Math.min(paths.length, answers.length) - 1] as ClusterResponse);
  };
  const follow: Cluster['follow'] = () => assert.fail('nothing is followed');
  return { paths, cluster: { send, follow } };
}

const lists: readonly (readonly [what: string, answers: readonly ClusterResponse[], names: string, last: string])[] = [
  ['two pages', [page('a b', 'n&'), page('c')], 'a b c', '/pods?limit=500&continue=n%26'],
  ['null for an empty list', [{ status: 200, body: { items: null } }], '', '/pods?limit=500'],
  ['an overloaded server', [wait, page('a')], 'a', '/pods?limit=500'],
  ['pages that expire', [page('a', 'n'), expired, wait, page('b c')], 'b c', '/pods?limit=500'],
];
for (const [what, answers, names, last] of lists)
  test(`list: ${what}`, async () => {
    const { paths, cluster } = answering(...answers);
    const found = await list<{ readonly metadata: { readonly name: string } }>(cluster, '/pods');
    assert.equal(found.map(({ metadata }) => metadata.name).join(' '), names);
    assert.deepEqual([paths.length, paths.at(-1)], [answers.length, last]);
  });

const ok = (body: unknown): ClusterResponse => ({ status: 200, body });
const failures: readonly (readonly [what: string, answer: ClusterResponse, message: RegExp, hint: RegExp])[] = [
  ...['hello', null, {}, [], { items: 'a' }, { items: [null] }, { items: [{}] }, { items: [{ metadata: {} }] }].map(
    (body) =>
      [`200 with ${JSON.stringify(body)}`, ok(body), /not a list of objects/, /proxy requires a login/] as const,
  ),
  ['always the same next page', page('a', 'n'), /does not end/, /not an API server/],
  ['always overloaded', wait, /HTTP 429: too many requests/, /try again later/],
  ['an error', { status: 500, body: null }, /HTTP 500$/, /try again later/],
  ['a redirect', { status: 302, body: '' }, /HTTP 302/, /proxy requires a login/],
  ['no login', { status: 401, body: '' }, /HTTP 401/, /log in again/],
  ['no right', { status: 403, body: '' }, /HTTP 403/, /needs the right/],
  ['an unknown type', { status: 404, body: '' }, /HTTP 404/, /does not serve/],
];
for (const [what, answer, message, hint] of failures)
  test(`list fails: ${what}`, () =>
    assert.rejects(list(answering(answer).cluster, '/pods'), (error: unknown) => {
      assert.ok(error instanceof TransientError);
      assert.match(error.message, message);
      assert.match(error.hint ?? '', hint);
      return true;
    }));

test('a list whose pages always expire fails', async () => {
  const send: Cluster['send'] = ({ path }) => Promise.resolve(path.includes('continue') ? expired : page('a', 'n'));
  await assert.rejects(list({ send }, '/pods'), { message: /HTTP 410/, hint: /try again later/ });
});

test('a list has a largest number of pages', async () => {
  let count = 0;
  const send: Cluster['send'] = () => Promise.resolve(page('a', `n${count++}`));
  await assert.rejects(list({ ...answering().cluster, send }, '/pods'), /does not end/);
  assert.equal(count, 1000);
});

test('pages have fewer objects while these are large, and more again afterwards', async () => {
  const { cluster, pages } = largeObjects(3000, 40);
  const found = await list(cluster, '/pods');
  assert.equal(new Set(found.map((each) => JSON.stringify(each))).size, 3000);
  assert.ok(pages.length < 60 && Math.max(...pages) <= 32, String(pages));
});
