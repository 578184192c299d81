import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultConfigText } from '../../../core/sidecar/inject/index.ts';
import type { ApiServer } from '../../../ports/cluster.ts';
import { requireTemplates } from './templates.ts';

const valid = { config: defaultConfigText() };
const cases: readonly (readonly [what: string, revision: string, Readonly<Record<string, object>>, RegExp?])[] = [
  ['both ConfigMaps', 'a', { 'istio-sidecar-injector-a': valid, 'istio-a': {} }],
  ['those of the default revision', 'default', { 'istio-sidecar-injector': valid, istio: {} }],
  ['no templates', 'a', { 'istio-a': {} }, /no ConfigMap istio-system\/istio-sidecar-injector-a/],
  ['no mesh configuration', 'a', { 'istio-sidecar-injector-a': valid }, /no ConfigMap istio-system\/istio-a/],
  ['invalid templates', 'a', { 'istio-sidecar-injector-a': { config: '[' }, 'istio-a': {} }, /cannot use/],
];
for (const [what, revision, configMaps, error] of cases)
  test(`take-over ${error === undefined ? 'continues' : 'fails'} with ${what}`, async () => {
    const send: ApiServer['send'] = async ({ path }) => {
      const data = configMaps[path.replace('/api/v1/namespaces/istio-system/configmaps/', '')];
      return { status: data === undefined ? 404 : 200, body: { data } };
    };
    const checked = requireTemplates({ send }, revision);
    await (error === undefined ? assert.doesNotReject(checked) : assert.rejects(checked, error));
  });
