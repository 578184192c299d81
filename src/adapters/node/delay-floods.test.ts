import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { test } from 'node:test';
import { delayFloods } from './delay-floods.ts';

test('only the requests beyond the limit of another pod wait', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  let [answers, nowMs] = [0, 0];
  const handle = delayFloods(
    () => void answers++,
    () => nowMs,
  );
  const answeredAtOnce = (remoteAddress: string, count: number): number => {
    answers = 0;
    for (let i = 0; i < count; i++)
      handle({ socket: { remoteAddress } } as IncomingMessage, new EventEmitter() as ServerResponse);
    return answers;
  };
  assert.deepEqual(
    [answeredAtOnce('10.0.0.2', 300), answeredAtOnce('10.0.0.1', 1), answeredAtOnce('::ffff:127.0.0.1', 300)],
    [200, 1, 300],
  );
  nowMs = 1000;
  assert.equal(answeredAtOnce('10.0.0.2', 1), 1);
  t.mock.timers.tick(250);
  assert.equal(answers, 51);
});

test('requests that were given up delay no later one', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  let [answers, nowMs] = [0, 0];
  const handle = delayFloods(
    () => void answers++,
    () => nowMs,
  );
  const send = (): boolean => {
    const response = new EventEmitter();
    handle({ socket: { remoteAddress: '10.0.0.1' } } as IncomingMessage, response as ServerResponse);
    return response.emit('close');
  };
  for (let i = 0; i < 2000; i++) send();
  nowMs = 10;
  send();
  assert.equal(answers, 201);
});
