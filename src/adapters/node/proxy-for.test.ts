import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeProxyEnv, proxyFor } from './proxy-for.ts';

const rows: readonly (readonly [host: string, noProxy: string, usesProxy: boolean])[] = [
  ['api.example', '', true],
  ['localhost', '', false],
  ['127.0.0.2:6443', '', false],
  ['[::1]', '', false],
  ['api.example', '*', false],
  ['api.example', 'other, EXAMPLE', false],
  ['api.example', 'ample', true],
  ['api.example', '*.example', false],
  ['api.example', '.api.example', true],
  ['api.example', 'api.example:443', false],
  ['api.example:6443', 'api.example:443', true],
  ['10.1.2.3', '10.0.0.0/8', false],
  ['10.1.2.3', '10.0.0.0/16,10.0.0.0/99,2.3,::/0', true],
  ['10.1.2.3:6443', '10.1.2.3:6443', false],
  ['[fd00::1]', 'fd00::/8', false],
];
for (const [host, noProxy, usesProxy] of rows)
  test(`${host} is reached ${usesProxy ? 'through the proxy' : 'directly'} with NO_PROXY=${noProxy}`, () => {
    const proxy = proxyFor(new URL(`https://${host}`), { https_proxy: 'proxy:3128', NO_PROXY: noProxy });
    assert.equal(proxy, usesProxy ? 'http://proxy:3128' : undefined);
  });

test('an address without a scheme gets one for Node', () => {
  assert.deepEqual(nodeProxyEnv({ https_proxy: 'proxy:3128', A: 'b' }), { https_proxy: 'http://proxy:3128/', A: 'b' });
});

for (const address of ['http://u:secret/pw#@proxy:3128', 'http://u:secret%zz@proxy', 'http://u:1#secret@proxy'])
  test(`the error for ${address} does not show the password`, () => {
    assert.throws(() => nodeProxyEnv({ HTTPS_PROXY: address }), {
      message: 'HTTPS_PROXY is not the address of a proxy',
    });
  });
