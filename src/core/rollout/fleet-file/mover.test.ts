import assert from 'node:assert/strict';
import { test } from 'node:test';
import { afterOpenMs, mayBeginUpdates } from '../fleet/index.ts';
import { parseFleet } from './parse.ts';

const berlin = 'windows: [{days: [Mon], from: "09:00", to: "17:00", timeZone: Europe/Berlin}]';
const night = 'windows: [{days: [Sun], from: "22:00", to: "02:00"}]';
const freeze = 'freezes: [{from: 2026-12-24, to: 2026-12-26}]';
const times = [
  [berlin, '2026-01-05T07:30:00Z', false],
  [berlin, '2026-07-06T07:30:00Z', true],
  [berlin, '2026-07-06T15:00:00Z', false],
  [berlin, '2026-07-07T07:30:00Z', false],
  [night, '2026-01-04T00:30:00Z', false],
  [night, '2026-01-04T22:00:00Z', true],
  [night, '2026-01-05T00:30:00Z', true],
  [freeze, '2026-12-23T23:59:00Z', true],
  [freeze, '2026-12-26T23:59:00Z', false],
  [freeze, '2026-12-27T00:00:00Z', true],
] as const;
for (const [setting, time, expected] of times)
  test(`with ${setting}, updates may${expected ? '' : ' not'} begin at ${time}`, () => {
    const fleet = parseFleet(`mover: {${setting}}`);
    assert.ok(fleet.kind === 'valid');
    assert.equal(mayBeginUpdates(fleet.value.mover, Date.parse(time)), expected);
  });

for (const [setting, expected] of [
  ['', 600_000],
  ['waitForConnections: 30s', 30_000],
  ['waitForConnections: 0', 0],
] as const)
  test(`with {${setting}}, the mover waits ${expected} ms for connections`, () => {
    const fleet = parseFleet(`mover: {${setting}}`);
    assert.ok(fleet.kind === 'valid');
    assert.equal(fleet.value.mover.connectionsMs, expected);
  });

const mistakes = [
  ['waitForConnections: 30', /expected a duration/],
  ['machines: {maxUnavailable: 0}', /from 1 on/],
  ['machines: {maxUnavailable: 0%}', /from 1 on/],
  ['windows: [{from: "9", to: "10:00"}]', /expected a time/],
  ['windows: [{from: "09:00", to: "10:00", timeZone: Berlin}]', /time zone/],
  ['windows: [{from: "09:00", to: "10:00", timeZone: BST}]', /time zone/],
  ['freezes: [{from: 2026-12-24, to: 2026-01-02}]', /ends before/],
  ['freezes: [{from: 2026-02-30, to: 2026-03-05}]', /expected a date/],
] as const;
for (const [setting, message] of mistakes)
  test(`mover rejects ${setting}`, () => {
    const { kind, problems } = parseFleet(`mover: {${setting}}`);
    assert.equal(kind, 'invalid');
    assert.match(problems[0]?.message ?? '', message);
  });

const early = 'windows: [{from: "02:30", to: "04:00", timeZone: Europe/Berlin}]';
const spans = [
  ['', '2026-01-05T07:30', 5, '2026-01-05T12:30'],
  [berlin, '2026-01-05T16:00', 0, '2026-01-12T08:00'],
  [berlin, '2026-01-05T07:30', 8, '2026-01-05T16:00'],
  [berlin, '2026-03-23T15:00', 2, '2026-03-30T08:00'],
  [night, '2026-01-04T00:00', 5, '2026-01-11T23:00'],
  [freeze, '2026-12-23T23:00', 2, '2026-12-27T01:00'],
  [`${early}, ${freeze}`, '2026-12-23T02:00', 2, '2026-12-27T02:30'],
  // The clock skips 02:30 in March, and shows it twice in October.
  [early, '2026-03-28T12:00', 0, '2026-03-29T01:00'],
  [early, '2026-10-24T12:00', 1, '2026-10-25T02:00'],
] as const;
for (const [setting, from, hours, expected] of spans)
  test(`with {${setting}}, ${hours} open hours from ${from} end at ${expected}`, () => {
    const fleet = parseFleet(`mover: {${setting}}`);
    assert.ok(fleet.kind === 'valid');
    assert.equal(afterOpenMs(fleet.value.mover, Date.parse(`${from}Z`), hours * 3_600_000), Date.parse(`${expected}Z`));
  });

test('the time for billions of pods is computed without a walk through all its windows', () => {
  const fleet = parseFleet(`mover: {${berlin}}`);
  assert.ok(fleet.kind === 'valid');
  // All windows would give 21 times as much.
  assert.ok(afterOpenMs(fleet.value.mover, 0, 1e13) < 2e13);
});
