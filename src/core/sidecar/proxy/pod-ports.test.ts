import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parsePodPorts } from './pod-ports.ts';

const rows: readonly (readonly [text: string, tcp: readonly number[] | RegExp])[] = [
  ['', []],
  ['[]', []],
  ['[{"containerPort":8080},{"containerPort":15020},{"containerPort":15021}]', [8080]],
  [
    '[{"name":"web","containerPort":8080,"protocol":"TCP"},{"containerPort":53,"protocol":"UDP"},{"containerPort":81}]',
    [81, 8080],
  ],
  ['[{"containerPort":80},{"containerPort":80}]', [80]],
  ['{"containerPort":80}', /not a JSON list/],
  ['[80', /not a JSON list/],
  ['[80]', /has an entry without a port: 80/],
  ['[null]', /has an entry without a port: null/],
  ['[{"containerPort":"80"}]', /has an entry without a port/],
  ['[{"containerPort":0}]', /has an entry without a port/],
  ['[{"containerPort":65536}]', /has an entry without a port/],
];
for (const [text, expected] of rows) {
  test(`the application's ports: ${text || '(empty)'}`, () => {
    const found = parsePodPorts(text);
    if (expected instanceof RegExp) assert.match(found.kind === 'invalid' ? found.problem : 'valid', expected);
    else assert.deepEqual(found, { kind: 'ports', tcp: expected });
  });
}
