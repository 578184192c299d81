// Properties of the certificate's state machine, checked with random answers of the CA.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { prng } from '../../std/prng.ts';
import {
  type IdentityInput,
  type IssuedCertificate,
  identityDueMs,
  identityTransition,
  initialIdentity,
} from './machine.ts';

const answer = fc.oneof(
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constant('issued' as const),
      lifeMs: fc.integer({ min: -5000, max: 90_000 }),
      root: fc.constantFrom('r', 's'),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant('failed' as const),
      failure: fc.constantFrom('transient' as const, 'permanent' as const),
    }),
  },
);
const turn = fc.record({
  answer,
  tookMs: fc.nat(3000),
  anchors: fc.option(fc.constantFrom('', 'a', 'b'), { nil: undefined, freq: 4 }),
});

test('there is always exactly one request or a next one, and expired certificates are dropped', async () => {
  await fc.assert(
    fc.property(
      fc.array(turn, { minLength: 1, maxLength: 30 }),
      fc.boolean(),
      fc.nat(),
      (turns, keepUntilExpiry, seed) => {
        const policy = { graceRatio: 0.5, graceJitter: 0.1, keepUntilExpiry };
        const random = prng(seed);
        let [state, effects] = initialIdentity;
        let pending = 0;
        let nowMs = 0;
        const count = (): void => {
          pending += effects.filter(({ kind }) => kind === 'request').length;
          assert.ok(pending <= 1, 'two requests at once');
        };
        const feed = (input: IdentityInput): void => {
          const answered = input.kind === 'issued' || input.kind === 'failed';
          if (answered) pending--;
          [state, effects] = identityTransition(policy, state, input, { nowMs, random });
          count();
        };
        count();
        for (const { answer: caAnswer, tookMs, anchors } of turns) {
          assert.equal(state.next.at, 'requesting');
          nowMs += tookMs;
          if (anchors !== undefined) feed({ kind: 'anchors', pem: anchors === '' ? '' : pemOf(anchors) });
          feed(
            caAnswer.kind === 'issued'
              ? { kind: 'issued', issued: issuedOf(nowMs, caAnswer) }
              : { ...caAnswer, problem: 'no' },
          );
          for (let ticks = 0; state.next.at !== 'requesting'; ticks++) {
            assert.ok(ticks < 3, 'a tick at the due time changes something');
            const dueMs = identityDueMs(state) ?? assert.fail('no further request is planned');
            assert.ok(dueMs - nowMs <= 60_000 || dueMs <= nowMs + 90_000);
            nowMs = Math.max(nowMs, dueMs);
            feed({ kind: 'tick' });
          }
          if (state.certificate !== undefined)
            assert.ok(state.certificate.expiresMs > nowMs, 'an expired certificate is dropped');
        }
      },
    ),
    { numRuns: 200 },
  );
});

function pemOf(name: string): string {
  return `-----BEGIN CERTIFICATE-----\n${name}\n-----END CERTIFICATE-----\n`;
}

function issuedOf(
  nowMs: number,
  { lifeMs, root }: { readonly lifeMs: number; readonly root: string },
): IssuedCertificate {
  return { chain: 'c', key: 'k', root: pemOf(root), createdMs: nowMs, expiresMs: nowMs + lifeMs };
}
