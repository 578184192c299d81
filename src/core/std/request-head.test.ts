import assert from 'node:assert/strict';
import { test } from 'node:test';
import { headReader } from './request-head.ts';

const rows: readonly (readonly [name: string, pieces: readonly string[], last: string | undefined])[] = [
  ['a body is left out', ['GET /\r\n\r\nbody'], 'GET /\r\n\r\n'],
  ['an end in two pieces', ['GET /\r\n\r', '\nbody'], 'GET /\r\n\r\n'],
  ['lines without carriage returns', ['GET /\nHost: a\n\n'], 'GET /\r\nHost: a\r\n\r\n'],
  ['a second request is left out', ['GET /\r\n\r\n', 'GET /\r\n\r\n'], ''],
  ['too many bytes', ['a'.repeat(16_384), 'a'], undefined],
  ['too many pieces', Array<string>(33).fill('\r'), undefined],
];
for (const [name, pieces, last] of rows)
  test(`the head of a request: ${name}`, () => assert.equal(pieces.map(headReader()).at(-1), last));
