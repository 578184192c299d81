import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Snapshot } from '../../core/admission/injectors/index.ts';
import { injectorOf } from '../testing/mesh-objects.ts';
import { templateUsers } from './next-sidecars.ts';

test('the templates of an idle CronJob are compared with those of the revision in its label', () => {
  const snapshot = {
    configurations: ['a', 'b', 'c'].map(injectorOf),
    namespaces: [{ name: 'shop', labels: {} }],
    workloads: [{ namespace: 'shop', podLabels: { 'istio.io/rev': 'b' }, customInjection: {} }],
    rules: { revisionOf: () => 'c' },
    proxies: [],
  };
  assert.partialDeepStrictEqual(templateUsers(snapshot as unknown as Snapshot), [{ from: 'b', to: 'c' }]);
});
