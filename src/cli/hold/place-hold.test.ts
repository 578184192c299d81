import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dayMs } from '../../core/std/duration.ts';
import type { ClusterRequest, ClusterResponse } from '../../ports/cluster.ts';
import type { Named } from '../shared/list-objects.ts';
import { capture } from '../testing/capture.ts';
import { placeHold } from './place-hold.ts';

interface Scene {
  readonly revision?: string;
  /** The label that Krispr sets before and after the write; absent without Krispr. */
  readonly krispr?: readonly [string, string];
  /** Krispr learns of the hold only during the first pause. */
  readonly isLate?: true;
  readonly namespaceLabel?: string;
  readonly stored?: object;
  readonly isQuotaFull?: true;
  /** The revision whose injector does not answer. */
  readonly down?: string;
  /** The revision whose pods a policy forbids. */
  readonly banned?: string;
}

const injectors: Readonly<Record<string, string>> = { 'a-1': 'a-1', 'b-2': 'b-2', stable: 'a-1' };

function created(label: string, { namespaceLabel, isQuotaFull, down, banned }: Scene): ClusterResponse {
  if (label === banned) return { status: 403, body: { message: 'old image' } };
  if (label === down)
    return { status: 500, body: { message: 'failed calling webhook "rev.object.sidecar-injector.istio.io"' } };
  if (isQuotaFull) return { status: 403, body: { message: 'exceeded quota' } };
  const revision = injectors[namespaceLabel ?? label];
  const annotations = revision === undefined ? {} : { 'sidecar.istio.io/status': JSON.stringify({ revision }) };
  return { status: 201, body: { metadata: { labels: { 'istio.io/rev': label }, annotations } } };
}

/** The methods of the writes, and the warning or error. */
async function place(scene: Scene): Promise<string> {
  const writes: string[] = [];
  let isKnown = scene.isLate !== true;
  const send = async ({ method, path, body }: ClusterRequest): Promise<ClusterResponse> => {
    if (path.includes('/pods')) {
      const { labels, annotations } = (body as Named).metadata;
      const set =
        annotations?.['config.kubernetes.io/local-config'] === undefined
          ? scene.krispr?.[isKnown ? Math.sign(writes.length) : 0]
          : undefined;
      return created(set ?? labels?.['istio.io/rev'] ?? '', scene);
    }
    if (method !== 'GET') writes.push(method);
    const metadata = { labels: { 'istio.io/rev': scene.namespaceLabel } };
    return { status: 200, body: { metadata, items: [scene.stored ?? []].flat() } };
  };
  const hold = { namespace: 'shop', revision: scene.revision ?? 'a-1', untilMs: 7 * dayMs, because: 'x' };
  const result = await placeHold({ send }, hold, { nowMs: 0, sleep: async () => void (isKnown = true) }).catch(String);
  return [...writes, result ?? 'held'].join(' ');
}

const stored = (day: string) => ({
  metadata: { name: 'fairway-hold', namespace: 'shop', creationTimestamp: `${day}T00:00:00Z` },
  data: { revision: 'a-1', until: '1970-01-02' },
});
const krispr = ['b-2', 'a-1'] as const;
const rows: readonly (readonly [what: string, scene: Scene, expected: RegExp])[] = [
  ['a policy forbids only its pods', { krispr, banned: 'a-1' }, /^UsageError: .*old image/],
  ['its injector is down', { krispr, down: 'a-1' }, /^UsageError: with a hold on a-1, no new pod could start/],
  ['the injector of the present revision is down', { krispr, down: 'b-2' }, /^POST held$/],
  ['that Krispr learns of late is checked again', { krispr, down: 'b-2', isLate: true }, /^POST held$/],
  ['is created', { krispr }, /^POST held$/],
  ['is renewed without a gap', { krispr, stored: stored('1969-12-31') }, /^PUT held$/],
  ['replaces an old ConfigMap', { krispr, stored: stored('1969-01-01') }, /^DELETE POST held$/],
  [
    'does not replace one on another revision',
    { revision: 'c-3', stored: stored('1969-12-31') },
    /^\w+: .*held on a-1/,
  ],
  ['that Krispr does not follow yet is kept', { krispr: ['b-2', 'b-2'] }, /^POST new pods do not follow the hold yet/],
  ['on a misspelt revision is deleted', { revision: 'c-3', krispr: ['b-2', 'b-2'] }, /^POST DELETE .*no injector/],
  ['without Krispr has a warning', {}, /^POST new pods do not follow/],
  ['without an injector is not written', { revision: 'c-3' }, /^\w+: no injector serves revision c-3/],
  ['on a tag is not written', { revision: 'stable' }, /^\w+: stable is a revision tag/],
  ["against the namespace's label is not written", { namespaceLabel: 'b-2' }, /^\w+: .*rev=b-2 of namespace shop wins/],
  ["that agrees with the namespace's label is created", { namespaceLabel: 'stable' }, /^POST held$/],
  ['is created although the quota is full', { isQuotaFull: true }, /^POST the hold is not checked.*quota/],
];
for (const [what, scene, expected] of rows)
  test(`a hold ${what}`, async () => assert.match(await place(scene), expected));

for (const [labels, hint] of [
  [{ 'istio-injection': 'enabled' }, /: kubectl label namespace .* # unless discoverySelectors.*Gateways/],
  [{ 'istio-injection': 'disabled' }, /^new pods of this namespace get no sidecar/],
] as const)
  test(`the hint for a hold against ${JSON.stringify(labels)} keeps the namespace working`, async () => {
    const send = async () => ({ status: 200, body: { metadata: { labels }, items: [] } });
    const hold = { namespace: 'shop', revision: 'a-1', untilMs: dayMs, because: 'x' };
    await assert.rejects(placeHold({ send }, hold, { nowMs: 0, sleep: async () => {} }), { hint });
  });

for (const [flag, value, message] of [
  ['--for', '31d', /from 1m to 30d/],
  ['--for', 'ever', /from 1m to 30d/],
  ['--because', ' ', /1 to 200 characters/],
  ['--revision', '1.25.2', /did you mean 1-25-2/],
] as const)
  test(`fairway hold rejects ${flag} "${value}"`, async () => {
    const { code, stderr } = await capture(['hold', '--revision', 'a-1', '--because', 'x', flag, value]);
    assert.equal(code, 2);
    assert.match(stderr, message);
  });
