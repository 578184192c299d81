import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sharedMessages, terminationMessage } from './termination-message.ts';

const file = 'File' as const;
const fallback = 'FallbackToLogsOnError' as const;
const messages: readonly (readonly [
  id: string,
  what: string,
  policy: typeof file | typeof fallback,
  exitCode: number,
  content: string | undefined,
  log: string,
  message: string,
])[] = [
  ['EE4', 'the file is the message', file, 0, 'DONE', 'log', 'DONE'],
  ['EE5', 'the file can have any path', file, 0, 'DONE', '', 'DONE'],
  ['EE6', 'a failure without a file shows the log', fallback, 1, '', 'end of the log', 'end of the log'],
  ['EE7', 'a success without a file shows nothing', fallback, 0, '', 'end of the log', ''],
  ['EE8', 'the file takes precedence over the log', fallback, 1, 'OK', 'end of the log', 'OK'],
];

for (const [id, what, policy, exitCode, content, log, message] of messages) {
  test(`${id}: termination message: ${what}`, () => {
    const container = { name: 'a', terminationMessagePolicy: policy, terminationMessagePath: '/own/path' };
    assert.equal(terminationMessage(container, { exitCode, file: content, log }), message);
  });
}

test('a termination message has at most 4096 bytes of the file, or 80 lines and 2048 bytes of the log', () => {
  const failed = (content: string, log: string) =>
    terminationMessage({ name: 'a', terminationMessagePolicy: fallback }, { exitCode: 1, file: content, log });
  assert.equal(failed('é'.repeat(5000), '').length, 2048);
  assert.match(failed(`start${'x'.repeat(5000)}end`, ''), /^x+end$/);
  assert.equal(failed('', 'x\n'.repeat(200)), 'x\n'.repeat(80));
  assert.equal(failed('', 'y'.repeat(5000)).length, 2048);
});

test('SM-X/X8: the messages of a pod share 12 KiB', () => {
  const shared = sharedMessages(['a'.repeat(9000), 'b', 'c'.repeat(9000)]);
  assert.deepEqual(
    shared.map(({ length }) => length),
    [4096, 1, 4096],
  );
});
