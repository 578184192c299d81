import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dueAtMs, type HostInput, type HostState, newHost, transition, usualHostPolicy } from './index.ts';

/** Feeds inputs, one each second, and returns the effects of each without its log messages. */
function run(start: HostState, ...inputs: readonly HostInput[]): readonly [HostState, readonly string[]] {
  const lines: string[] = [];
  let state = start;
  for (const [second, input] of inputs.entries()) {
    const [next, effects] = transition(usualHostPolicy, state, input, second * 1000);
    state = next;
    lines.push(
      effects
        .filter((effect) => effect.kind !== 'log')
        .map((effect) => `${effect.kind} ${'revision' in effect ? effect.revision : effect.revisions.join('+')}`)
        .join(', '),
    );
  }
  return [state, lines];
}

const tag = (text?: string): HostInput => ({ kind: 'tag', text });
const fetched = (revision: string): HostInput => ({ kind: 'fetched', revision });
const ready = (revision: string): HostInput => ({ kind: 'ready', revision });
const intercepted = (revision: string): HostInput => ({ kind: 'intercepted', revision });
const exited = (revision: string, because = 'exit code 1'): HostInput => ({ kind: 'exited', revision, because });
const drained = (revision: string): HostInput => ({ kind: 'drained', revision });
const tick: HostInput = { kind: 'tick' };
const downloaded: HostInput = { kind: 'downloaded', revision: '1-26-0' };
const onOld: HostState = { ...newHost, serving: '1-25-2', requested: '1-25-2' };
const toNew = [tag('1-26-0'), fetched('1-26-0'), tick, ready('1-26-0'), ready('1-26-0'), intercepted('1-26-0')];

test('a new machine starts its first proxy, which counts as serving only when it is ready', () => {
  const [state, effects] = run(newHost, tag('1-25-2'), fetched('1-25-2'), tick, ready('1-25-2'), intercepted('1-25-2'));
  assert.deepEqual(effects, ['fetch 1-25-2', '', 'start 1-25-2', 'intercept 1-25-2', 'keep 1-25-2']);
  assert.deepEqual([state.serving, state.phase.at], ['1-25-2', 'idle']);
});

test('a new revision is tested apart, then serves beside the old one, which drains and ends', () => {
  const [state, effects] = run(onOld, ...toNew, drained('1-25-2'));
  assert.deepEqual(effects, [
    'fetch 1-26-0',
    '',
    'test 1-26-0',
    'stop 1-26-0, start 1-26-0',
    'intercept 1-26-0',
    'drain 1-25-2',
    'keep 1-26-0+1-25-2',
  ]);
  assert.equal(state.serving, '1-26-0');
});

test('a version is downloaded, verified and staged; until then a restart or another tag stops no proxy', () => {
  const inputs = [tag('1-26-0'), downloaded, fetched('1-26-0')];
  for (const [index, at] of ['downloading', 'verifying', 'staged'].entries()) {
    const [state] = run(onOld, ...inputs.slice(0, index + 1));
    assert.equal(state.phase.at, at);
    assert.deepEqual(run(state, { kind: 'resume' })[1], ['start 1-25-2, fetch 1-26-0']);
    assert.deepEqual(run(state, tag('1-25-2'), fetched('1-26-0'), tick)[1], ['', '', '']);
  }
});

test('missing, empty and invalid tags change nothing', () => {
  const texts = [undefined, '', '  1-25-2\n', '<html>proxy error</html>', '../../etc', '1-24-5; rm -rf /', 'LATEST'];
  assert.deepEqual(run(onOld, ...texts.map(tag)), [onOld, texts.map(() => '')]);
});

const failures: readonly (readonly [when: string, inputs: readonly HostInput[], effects: string])[] = [
  ['in its test', [...toNew.slice(0, 3), exited('1-26-0')], 'stop 1-26-0'],
  ['beside the old one', [...toNew.slice(0, 4), exited('1-26-0')], 'stop 1-26-0, start 1-25-2'],
  ['in its interception rules', [...toNew.slice(0, 5), exited('1-26-0')], 'stop 1-26-0, start 1-25-2'],
  ['while the old one drains', [...toNew, exited('1-26-0')], 'stop 1-26-0, start 1-25-2'],
  [
    'because its signature is wrong',
    [...toNew.slice(0, 1), { kind: 'fetch-failed', revision: '1-26-0', because: 'signature', isFinal: true }],
    'stop 1-26-0',
  ],
];
for (const [when, inputs, expected] of failures)
  test(`a proxy that fails ${when} is given up, and not tried again before another tag`, () => {
    const [state, effects] = run(onOld, ...inputs);
    assert.equal(effects.at(-1), expected);
    assert.deepEqual([state.serving, state.failed?.revision, state.phase.at], ['1-25-2', '1-26-0', 'idle']);
    assert.deepEqual(run(state, tag('1-26-0'), { kind: 'resume' })[1], ['', 'start 1-25-2']);
    assert.deepEqual(run(state, tag('1-25-2'), tag('1-26-0'))[1], ['', 'fetch 1-26-0']);
  });

test('a proxy that does not get ready is given up after two minutes', () => {
  const [state] = run(onOld, ...toNew.slice(0, 3));
  assert.equal(dueAtMs(usualHostPolicy, state), 122_000);
  const [next, effects] = transition(usualHostPolicy, state, { kind: 'tick' }, 122_000);
  assert.deepEqual([next.failed?.because, effects[0]?.kind], ['it was not ready after 120 s', 'stop']);
});

test('a download is tried again, with longer pauses', () => {
  let state = run(onOld, tag('1-26-0'))[0];
  const pauses: number[] = [];
  for (let i = 0; i < 9; i++) {
    const failure = { kind: 'fetch-failed', revision: '1-26-0', because: 'disk full', isFinal: false } as const;
    if (i % 2 === 0) [state] = run(state, downloaded);
    [state] = transition(usualHostPolicy, state, failure, 0);
    pauses.push((dueAtMs(usualHostPolicy, state) ?? 0) / 1000);
    [state] = transition(usualHostPolicy, state, { kind: 'tick' }, 600_000);
  }
  assert.deepEqual(pauses, [5, 10, 20, 40, 80, 160, 320, 600, 600]);
});

test('a tag that changes back during the drain is followed at once', () => {
  const [state, effects] = run(onOld, ...toNew, tag('1-25-2'), drained('1-25-2'));
  assert.deepEqual(effects.slice(-2), ['keep 1-26-0+1-25-2, fetch 1-25-2', '']);
  assert.deepEqual([state.serving, state.phase.at], ['1-26-0', 'downloading']);
});

test('a tag that changes back while the new proxy joins is followed when that proxy is ready', () => {
  const [, effects] = run(onOld, ...toNew.slice(0, 4), tag('1-25-2'), ...toNew.slice(4));
  assert.deepEqual(effects.slice(-3), ['', 'intercept 1-26-0', 'drain 1-25-2, keep 1-26-0+1-25-2, fetch 1-25-2']);
});

test('the first proxy goes on when the tag changes before it is ready, because it may serve already', () => {
  const first = [tag('1-25-2'), fetched('1-25-2'), tick, tag('1-26-0')];
  const [, effects] = run(newHost, ...first, ready('1-25-2'), intercepted('1-25-2'));
  assert.deepEqual(effects.slice(-3), ['', 'intercept 1-25-2', 'keep 1-25-2, fetch 1-26-0']);
  assert.equal(run(newHost, ...first, exited('1-25-2'))[1].at(-1), 'stop 1-25-2, fetch 1-26-0');
});

test('after a restart during the drain, the new proxy must get ready again', () => {
  const [, effects] = run(onOld, ...toNew, { kind: 'resume' }, ...toNew.slice(4));
  assert.deepEqual(effects.slice(-3), ['start 1-26-0', 'intercept 1-26-0', 'drain 1-25-2']);
});

test('a machine without a proxy reports the failure of its first one, and tries again after two minutes', () => {
  const [failed] = run(newHost, tag('1-25-2'), fetched('1-25-2'), tick, exited('1-25-2'), tag('1-25-2'), tick);
  assert.deepEqual(
    [failed.phase.at, failed.failed?.revision, dueAtMs(usualHostPolicy, failed)],
    ['idle', '1-25-2', 123_000],
  );
  const [retried, effects] = transition(usualHostPolicy, failed, tick, 123_000);
  assert.deepEqual(effects, [{ kind: 'fetch', revision: '1-25-2' }]);
  assert.deepEqual(retried.failed, failed.failed);
  const [served] = run(retried, fetched('1-25-2'), tick, ready('1-25-2'), intercepted('1-25-2'));
  assert.deepEqual([served.serving, served.failed], ['1-25-2', undefined]);
});

test('a proxy whose rules fail never counts as serving, and a tag that has changed meanwhile is followed', () => {
  const [state, effects] = run(onOld, ...toNew.slice(0, 5), tag('1-27-0'), exited('1-26-0'));
  assert.deepEqual([state.serving, effects.at(-1)], ['1-25-2', 'stop 1-26-0, start 1-25-2, fetch 1-27-0']);
  const [first] = run(newHost, ...toNew.slice(0, 4), exited('1-26-0'));
  assert.deepEqual([first.serving, first.failed?.revision], [undefined, '1-26-0']);
});

test('a machine without a proxy does not download a wrong artifact again', () => {
  const refused = { kind: 'fetch-failed', revision: '1-25-2', because: 'a device', isFinal: true } as const;
  assert.equal(dueAtMs(usualHostPolicy, run(newHost, tag('1-25-2'), refused, tag('1-25-2'), tick)[0]), undefined);
});

test('a revision that has failed is tried again if the old proxy does not get ready either', () => {
  const failing = [tag('1-26-0'), fetched('1-26-0'), tick, exited('1-26-0')];
  const [state, effects] = run(onOld, ...failing, { kind: 'unserved' }, ...toNew.slice(1), drained('1-25-2'));
  assert.equal(effects[failing.length], 'fetch 1-26-0');
  assert.deepEqual([state.serving, state.failed], ['1-26-0', undefined]);
  assert.deepEqual(run(onOld, { kind: 'unserved' }), [onOld, ['']]);
});

test('a pin to the serving revision keeps the failure in the state, but a tag does not', () => {
  const failed = { ...onOld, requested: '1-26-0', failed: { revision: '1-26-0', because: 'exit code 1' } };
  const after = (isPin: boolean) => run(failed, { kind: 'tag', text: '1-25-2', isPin })[0].failed;
  assert.deepEqual([after(true), after(false)], [failed.failed, undefined]);
});

test('a tag that has changed during the pin ends the failure after it', () => {
  const pinned = { ...onOld, failed: { revision: '1-26-0', because: 'exit code 1' } };
  const after = (isPin: boolean) => run(pinned, { kind: 'tag', text: '1-25-2', isPin })[0].failed;
  assert.deepEqual([after(true), after(false)], [pinned.failed, undefined]);
});
