import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Authority, nextStep, type Policy, type Step } from './plan.ts';

const policy: Policy = { rootLifeMs: 900, leafLifeMs: 90, settleMs: 10 };
const root = { fromMs: 0, untilMs: 900 };
const leaf = { fromMs: 0, untilMs: 90, signedBy: 'root', hasAllNames: true } as const;
const areRootsTrusted = true;

const rows: readonly (readonly [name: string, authority: Authority, nowMs: number, step: Step | undefined])[] = [
  ['no certificates', { areRootsTrusted }, 0, 'make-root'],
  ['only a root', { root, areRootsTrusted }, 0, 'issue-leaf'],
  ['a root and a leaf', { root, leaf, areRootsTrusted }, 59, undefined],
  ['a leaf after two thirds of its lifetime', { root, leaf, areRootsTrusted }, 60, 'issue-leaf'],
  ['a leaf without all names', { root, leaf: { ...leaf, hasAllNames: false }, areRootsTrusted }, 1, 'issue-leaf'],
  ['a leaf of an unknown root', { root, leaf: { ...leaf, signedBy: 'unknown' }, areRootsTrusted }, 1, 'issue-leaf'],
  [
    'a root after two thirds of its lifetime',
    { root, leaf: { ...leaf, fromMs: 590, untilMs: 680 }, areRootsTrusted },
    600,
    'make-next',
  ],
  [
    'a next root that not all configurations contain',
    {
      root,
      next: { fromMs: 600, untilMs: 1500 },
      leaf: { ...leaf, fromMs: 590, untilMs: 680 },
      areRootsTrusted: false,
    },
    640,
    undefined,
  ],
  [
    'a next root before the settle time',
    { root, next: { fromMs: 600, untilMs: 1500 }, leaf: { ...leaf, fromMs: 590, untilMs: 680 }, areRootsTrusted },
    609,
    undefined,
  ],
  [
    'a next root after the settle time',
    { root, next: { fromMs: 600, untilMs: 1500 }, leaf: { ...leaf, fromMs: 590, untilMs: 680 }, areRootsTrusted },
    610,
    'promote-next',
  ],
  [
    'a leaf of the previous root',
    { root, previous: root, leaf: { ...leaf, signedBy: 'previous' }, areRootsTrusted },
    1,
    'issue-leaf',
  ],
  [
    'a leaf of the previous root, while some configurations lack the root',
    { root, previous: root, leaf: { ...leaf, signedBy: 'previous' }, areRootsTrusted: false },
    9,
    undefined,
  ],
  [
    'a leaf of the previous root after the settle time',
    { root, previous: root, leaf: { ...leaf, signedBy: 'previous' }, areRootsTrusted: false },
    10,
    'issue-leaf',
  ],
  ['a previous root before the settle time', { root, previous: root, leaf, areRootsTrusted }, 9, undefined],
  ['a previous root after the settle time', { root, previous: root, leaf, areRootsTrusted }, 10, 'drop-previous'],
  ['an expired root', { root, leaf, areRootsTrusted }, 900, 'make-root'],
  [
    'an expired root and a next one that some configurations contain',
    { root, next: { fromMs: 600, untilMs: 1500 }, leaf, areRootsTrusted: false },
    900,
    'promote-next',
  ],
  [
    'a root that is about to expire, and a next one that some configurations contain',
    {
      root,
      next: { fromMs: 600, untilMs: 1500 },
      leaf: { ...leaf, fromMs: 889, untilMs: 900 },
      areRootsTrusted: false,
    },
    890,
    'promote-next',
  ],
  // The clock was ahead when they were created.
  [
    'a leaf from the future',
    { root, leaf: { ...leaf, fromMs: 400_000, untilMs: 400_090 }, areRootsTrusted },
    1,
    'issue-leaf',
  ],
  ['a root from the future', { root: { fromMs: 400_000, untilMs: 400_900 }, leaf, areRootsTrusted }, 1, 'make-root'],
  [
    'a next root from the future',
    { root, next: { fromMs: 400_000, untilMs: 400_900 }, leaf, areRootsTrusted },
    1,
    'make-next',
  ],
];
for (const [name, authority, nowMs, step] of rows)
  test(`${name}: ${step}`, () => assert.equal(nextStep(authority, policy, nowMs), step));

test('over many roots, clients accept the served leaf, even if client and server are a settle time behind', () => {
  let authority: Authority = { areRootsTrusted: true };
  const trusted: { readonly atMs: number; readonly roots: ReadonlySet<number> }[] = [];
  const served: { readonly atMs: number; readonly by: number }[] = [];
  let rootsMade = 0;
  for (let nowMs = 0; nowMs < 20_000; nowMs++) {
    for (let step = nextStep(authority, policy, nowMs); step !== undefined; step = nextStep(authority, policy, nowMs)) {
      if (step === 'make-root' || step === 'make-next') rootsMade++;
      authority = perform(authority, step, nowMs);
    }
    const roots = [authority.previous, authority.root, authority.next].flatMap((each) => each?.fromMs ?? []);
    trusted.push({ atMs: nowMs, roots: new Set(roots) });
    served.push({ atMs: nowMs, by: authority.root?.fromMs ?? -1 });
    assert.ok((authority.leaf?.untilMs ?? 0) > nowMs && (authority.root?.untilMs ?? 0) > nowMs);
  }
  assert.ok(rootsMade > 20);
  for (const { atMs, by } of served)
    for (const late of [0, policy.settleMs - 1]) {
      // Clients may use roots, and servers leaves, that were current up to a settle time ago.
      assert.ok(trusted[Math.max(0, atMs - late)]?.roots.has(by), `served at ${atMs}, trusted ${late} before`);
      const later = trusted[atMs + late];
      assert.ok(later === undefined || later.roots.has(by), `served at ${atMs}, checked ${late} later`);
    }
});

function perform(
  { root: current, next, previous, leaf: lastLeaf, areRootsTrusted: isTrusted }: Authority,
  step: Step,
  nowMs: number,
): Authority {
  const validity = { fromMs: nowMs, untilMs: nowMs + policy.rootLifeMs };
  const parts = {
    ...(current && { root: current }),
    ...(next && { next }),
    ...(previous && { previous }),
    ...(lastLeaf && { leaf: lastLeaf }),
    areRootsTrusted: isTrusted,
  };
  switch (step) {
    case 'make-root':
      return { root: validity, areRootsTrusted: true };
    case 'make-next':
      return { ...parts, next: validity };
    case 'promote-next': {
      assert.ok(next !== undefined && current !== undefined && lastLeaf !== undefined);
      return { root: next, previous: current, leaf: { ...lastLeaf, signedBy: 'previous' }, areRootsTrusted: true };
    }
    case 'issue-leaf':
      return {
        ...parts,
        leaf: { fromMs: nowMs, untilMs: nowMs + policy.leafLifeMs, signedBy: 'root', hasAllNames: true },
      };
    case 'drop-previous':
      return {
        ...(current && { root: current }),
        ...(next && { next }),
        ...(lastLeaf && { leaf: lastLeaf }),
        areRootsTrusted: isTrusted,
      };
  }
}
