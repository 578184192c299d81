import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import { test } from 'node:test';
import { limitPipelining } from './limit-pipelining.ts';

for (const [answers, isCut] of [
  [['open'], true],
  [['open', 'open'], true],
  [['written'], false],
  [['closed', 'closed', 'written'], false],
  [['written', 'written'], true],
] as const)
  test(`a request after answers that are ${answers.join(', ')} ${isCut ? 'closes' : 'keeps'} the connection`, () => {
    let cuts = 0;
    const socket = { destroyed: false, destroy: () => Object.assign(socket, { destroyed: true }) as unknown };
    const handle = limitPipelining(
      () => {},
      () => cuts++,
    );
    for (const state of [...answers, 'open']) {
      const response = Object.assign(new EventEmitter(), { writableEnded: state !== 'open' });
      handle({ socket }, response);
      if (state === 'closed') response.emit('close');
    }
    assert.deepEqual([socket.destroyed, cuts], [isCut, Number(isCut)]);
  });
