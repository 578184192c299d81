import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Problem } from '../../core/std/errors.ts';
import { findingsText } from './print.ts';

const unserved = (path: string, revision = 'a'): Problem => ({
  code: 'revision-in-use',
  severity: 'warning',
  path,
  message: `its template has revision ${revision}, which no injector serves`,
  hint: 'deploy it again',
});

test('findings that differ only in their object are one line with their number and a few names', () => {
  const many = Array.from({ length: 53 }, (_, index) => unserved(`shop/Deployment/${index}`));
  assert.equal(
    findingsText([...many, unserved('shop/Deployment/web', 'b')]),
    `warning: 53 times (shop/Deployment/0, shop/Deployment/1, shop/Deployment/2 and 50 more): its template has revision a, which no injector serves [revision-in-use]
  hint: deploy it again
warning: shop/Deployment/web: its template has revision b, which no injector serves [revision-in-use]
  hint: deploy it again
`,
  );
});

test('without findings there is one line', () => {
  assert.equal(findingsText([]), 'nothing found\n');
});

test('many findings with their own hints are one line too', () => {
  const many = Array.from({ length: 53 }, (_, index) => ({ ...unserved(`team${index}`), hint: `deploy app${index}` }));
  assert.match(findingsText(many), /^warning: 53 times .*\n  hint: for team0, deploy app0; -o json .*\n$/);
  assert.match(findingsText(many.slice(0, 2)), /deploy app1\n$/);
});
