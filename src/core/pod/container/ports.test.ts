import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Container } from '../lifecycle/index.ts';
import { portNumber } from './ports.ts';

test('a port is found by its name, also in a container with an invalid variable', () => {
  const spec = { env: [{ name: 'PORT', value: 8080 }], ports: [{ name: 'http', containerPort: 80 }] };
  const numbers = ['http', 'grpc', '81'].map((port) => portNumber(spec as unknown as Container, port));
  assert.deepEqual(numbers, [80, undefined, 81]);
});
