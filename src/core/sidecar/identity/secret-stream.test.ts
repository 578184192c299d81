import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { XdsVariant } from '../xds/index.ts';
import { dueNames, newStream, onRequest, onSent, type SecretRequest, type SecretStream } from './secret-stream.ts';

const emptyRequest: SecretRequest = {
  nonce: '',
  names: [],
  unsubscribed: [],
  initialVersions: new Map(),
  rejection: undefined,
};

type Action =
  | { readonly request: Partial<SecretRequest> }
  /** Exactly these secrets are due. */
  | { readonly sends: readonly string[]; readonly nonce?: string }
  | { readonly exists: Readonly<Record<string, string>> };

const rows: readonly (readonly [name: string, variant: XdsVariant, actions: readonly Action[]])[] = [
  [
    'a secret is sent once',
    'sotw',
    [
      { exists: { a: '1' } },
      { request: { names: ['a'] } },
      { sends: ['a'], nonce: 'n1' },
      { request: { names: ['a'], nonce: 'n1' } },
      { sends: [] },
    ],
  ],
  [
    'a secret that does not exist yet is sent later',
    'sotw',
    [{ request: { names: ['a'] } }, { sends: [] }, { exists: { a: '1' } }, { sends: ['a'] }],
  ],
  [
    'a new version is sent only if subscribed',
    'sotw',
    [
      { exists: { a: '1', b: '1' } },
      { request: { names: ['a'] } },
      { sends: ['a'] },
      { exists: { a: '2', b: '2' } },
      { sends: ['a'] },
    ],
  ],
  [
    'a request replaces the subscriptions',
    'sotw',
    [
      { exists: { a: '1', b: '1' } },
      { request: { names: ['a'] } },
      { sends: ['a'], nonce: 'n1' },
      { request: { names: ['b'], nonce: 'n1' } },
      { sends: ['b'] },
      { exists: { a: '2' } },
      { sends: [] },
    ],
  ],
  [
    'a request without names ends all subscriptions',
    'sotw',
    [
      { exists: { a: '1' } },
      { request: { names: ['a'] } },
      { sends: ['a'], nonce: 'n' },
      { request: { nonce: 'n' } },
      { exists: { a: '2' } },
      { sends: [] },
    ],
  ],
  [
    'a rejected version is not sent again, the next one is',
    'sotw',
    [
      { exists: { a: '1' } },
      { request: { names: ['a'] } },
      { sends: ['a'], nonce: 'n' },
      { request: { names: ['a'], nonce: 'n', rejection: 'bad' } },
      { sends: [] },
      { exists: { a: '2' } },
      { sends: ['a'] },
    ],
  ],
  [
    'a request with an older nonce is ignored',
    'sotw',
    [
      { exists: { a: '1', b: '1' } },
      { request: { names: ['a', 'b'] } },
      { sends: ['a', 'b'], nonce: 'n2' },
      { request: { names: ['a'], nonce: 'n1' } },
      { exists: { b: '2' } },
      { sends: ['b'] },
    ],
  ],
  [
    'an unknown nonce before the first response is accepted',
    'sotw',
    [{ exists: { a: '1' } }, { request: { names: ['a'], nonce: 'old' } }, { sends: ['a'] }],
  ],
  [
    'delta: subscribe and unsubscribe',
    'delta',
    [
      { exists: { a: '1', b: '1' } },
      { request: { names: ['a'] } },
      { sends: ['a'], nonce: 'n1' },
      { request: { nonce: 'n1' } },
      { sends: [] },
      { request: { names: ['b'] } },
      { sends: ['b'] },
      { request: { unsubscribed: ['a'] } },
      { exists: { a: '2', b: '2' } },
      { sends: ['b'] },
      { request: { names: ['a'] } },
      { sends: ['a'] },
    ],
  ],
  [
    'delta: a repeated subscription sends the secret again',
    'delta',
    [
      { exists: { a: '1' } },
      { request: { names: ['a'] } },
      { sends: ['a'] },
      { request: { names: ['a'] } },
      { sends: ['a'] },
    ],
  ],
  [
    'delta: initial versions are not sent again unless they are outdated',
    'delta',
    [
      { exists: { a: '1', b: '2' } },
      {
        request: {
          names: ['a', 'b'],
          initialVersions: new Map([
            ['a', '1'],
            ['b', '1'],
            ['c', '1'],
          ]),
        },
      },
      { sends: ['b'] },
    ],
  ],
];

for (const [name, variant, actions] of rows)
  test(name, () => {
    let stream = newStream(variant);
    const existing = new Map<string, string>();
    for (const action of actions) {
      if ('exists' in action)
        for (const [secret, version] of Object.entries(action.exists)) existing.set(secret, version);
      else if ('request' in action) stream = onRequest(stream, { ...emptyRequest, ...action.request });
      else {
        const names = dueNames(stream, (secret) => existing.get(secret));
        assert.deepEqual(names, action.sends);
        if (names.length > 0) stream = sent(stream, existing, action.nonce ?? 'n');
      }
    }
  });

function sent(stream: SecretStream, existing: ReadonlyMap<string, string>, nonce: string): SecretStream {
  const names = dueNames(stream, (name) => existing.get(name));
  return onSent(stream, { nonce, versions: new Map(names.map((name) => [name, existing.get(name) ?? ''])) });
}

test('every subscription gets the newest version, and nothing else is sent', async () => {
  const name = fc.constantFrom('a', 'b', 'c');
  const names = fc.uniqueArray(name, { maxLength: 3 });
  const rejection = fc.constantFrom(undefined, 'no');
  const request = fc.record({ names, unsubscribed: names, stale: fc.boolean(), rejection });
  const action = fc.oneof(fc.record({ change: name }), request);
  await fc.assert(
    fc.property(fc.constantFrom('sotw', 'delta'), fc.array(action, { maxLength: 20 }), (variant, actions) => {
      let stream = newStream(variant);
      const existing = new Map<string, string>();
      let version = 0;
      for (const each of actions) {
        if ('change' in each) existing.set(each.change, String(++version));
        else stream = onRequest(stream, { ...emptyRequest, ...each, nonce: each.stale ? 'stale' : stream.nonce });
        for (const due of dueNames(stream, (secret) => existing.get(secret))) assert.ok(stream.names.has(due));
        stream = sent(stream, existing, `n${++version}`);
        assert.deepEqual(
          dueNames(stream, (secret) => existing.get(secret)),
          [],
        );
        for (const secret of stream.names) assert.equal(stream.sentVersions.get(secret), existing.get(secret));
      }
    }),
    { numRuns: 200 },
  );
});
