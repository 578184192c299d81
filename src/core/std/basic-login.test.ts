import assert from 'node:assert/strict';
import { test } from 'node:test';
import { basicLogin } from './basic-login.ts';

const logins: readonly (readonly [inUrl: string, sent: string | undefined])[] = [
  ['', undefined],
  ['ci:secret@', 'ci:secret'],
  ['token@', 'token:'],
  [':token@', ':token'],
  ['a%40b:p%2Fä@', 'a@b:p/ä'],
  ['ci:100%sure@', 'ci:100%sure'],
];
for (const [inUrl, sent] of logins)
  test(`the login "${inUrl}" of a URL is sent as ${sent}`, () => {
    const expected = sent && `Basic ${Buffer.from(sent).toString('base64')}`;
    assert.equal(basicLogin(new URL(`https://${inUrl}example.com`)), expected);
  });
