import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import { test } from 'node:test';
import { limitPipelining } from './limit-pipelining.ts';

for (const [answers, isCut] of [
  [['open'], true],
  [['written'], false],
  [['closed', 'closed', 'written'], false],
  [['written', 'written'], true],
] as const)
  test(`a request after answers that are ${answers.join(', ')} ${isCut ? 'closes' : 'keeps'} the connection`, () => {
    let cuts = 0;
    const [request, handle] = [{ socket: { destroy: () => cuts++ } }, limitPipelining(() => {})];
    for (const state of [...answers, 'open']) {
      const response = Object.assign(new EventEmitter(), { writableEnded: state !== 'open' });
      handle(request, response);
      if (state === 'closed') response.emit('close');
    }
    assert.equal(cuts, Number(isCut));
  });
