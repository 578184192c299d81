import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UsageError } from '../core/std/errors.ts';
import { reportError } from './report-error.ts';
import type { Io } from './shared/io.ts';

for (const [context, shown] of [
  ['east', 'east'],
  ['east,west', 'CONTEXT'],
])
  test(`with --context ${context}, a hint gives kubectl the context ${shown}`, () => {
    const lines: string[] = [];
    const io = { stderr: { write: (text: string) => lines.push(text) } } as unknown as Io;
    reportError(new UsageError('no pods', { hint: 'run kubectl get pods' }), io, { context });
    assert.equal(lines.at(-1), `  hint: run kubectl --context ${shown} get pods\n`);
  });
