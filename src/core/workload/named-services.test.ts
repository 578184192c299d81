import assert from 'node:assert/strict';
import { test } from 'node:test';
import { namedServicesOf } from './named-services.ts';

const named = (config: string) => namedServicesOf((path) => (path[2] === 'proxy.istio.io/config' ? config : undefined));

test('only the first settings of an annotation are read, so that a tenant cannot block the mover', () => {
  const address = 'discoveryAddress: istiod-1-25-2.istio-system.svc:15012\n';
  const comment = `#${'CA_ADDR:#'.repeat(22)}\n`;
  assert.deepEqual(named(address + comment.repeat(1250)), ['istiod-1-25-2']);
  assert.equal(named(comment.repeat(1250) + address), undefined);
});
