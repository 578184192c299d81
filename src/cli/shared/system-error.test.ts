import assert from 'node:assert/strict';
import { openSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { TransientError, UsageError } from '../../core/std/errors.ts';
import { describeSystemError, systemFailure } from './system-error.ts';

function caught(run: () => unknown): unknown {
  try {
    return run();
  } catch (error) {
    return error;
  }
}

test('an error of a system call becomes a message with the path', () => {
  const missing = describeSystemError(caught(() => openSync('/nowhere/at/all', 'r')));
  assert.deepEqual(missing, { message: 'cannot open /nowhere/at/all: no such file or directory (ENOENT)', code: 2 });
  const folder = describeSystemError(caught(() => readFileSync('/')));
  assert.deepEqual(folder, { message: 'cannot read: it is a folder', code: 2 });
});

test('the message of a network error begins with the system call', () => {
  const error = new Error('listen EADDRINUSE: address already in use :::80');
  const described = describeSystemError(Object.assign(error, { code: 'EADDRINUSE', syscall: 'listen' }));
  assert.equal(described?.message, 'cannot listen: address already in use :::80 (EADDRINUSE)');
});

test('a full disk has exit code 69', () => {
  const full = Object.assign(new Error('ENOSPC: no space left on device, write'), { code: 'ENOSPC', syscall: 'write' });
  assert.deepEqual(describeSystemError(full), { message: 'cannot write: no space left on device (ENOSPC)', code: 69 });
});

test('the message names the failed action, and the class says whether the user can solve it', () => {
  const missing = systemFailure(
    caught(() => openSync('/nowhere/at/all', 'r')),
    'write a.lock',
  );
  assert.ok(missing instanceof UsageError);
  assert.equal(missing.message, 'cannot write a.lock: no such file or directory (ENOENT)');
  const full = Object.assign(new Error('ENOSPC: no space left on device, write'), { code: 'ENOSPC', syscall: 'write' });
  assert.ok(systemFailure(full, 'write a.lock') instanceof TransientError);
  const bug = new Error('x');
  assert.equal(systemFailure(bug, 'write a.lock'), bug);
});

test('other errors are not errors of system calls', () => {
  assert.equal(describeSystemError(new Error('x')), undefined);
  assert.equal(describeSystemError(Object.assign(new Error('x'), { code: 'ERR_INVALID_ARG_TYPE' })), undefined);
  assert.equal(describeSystemError('x'), undefined);
});
