import assert from 'node:assert/strict';
import { test } from 'node:test';
import { requestTarget } from './request-target.ts';

for (const [path, target] of [
  ['', '/'],
  ['x ä%2F', '/x%20%C3%A4%2F'],
  ['/#/status', '/'],
  ['/a|b?c=d|e#f', '/a%7Cb?c=d|e'],
] as const)
  test(`the path ${JSON.stringify(path)} is sent as ${target}`, () => assert.equal(requestTarget(path), target));
