import assert from 'node:assert/strict';
import { test } from 'node:test';
import { capture } from '../testing/capture.ts';

const patch = (template: string, name = 'a'): string =>
  `---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {name: ${name}, namespace: shop}\nspec:\n  template: {${template}}\n`;
const base = (template: string): string => `${patch(template)}  selector: {matchLabels: {app: a}}\n`;
const plain = 'metadata: {labels: {app: a}}';
const windows = `${plain}, spec: {os: {name: windows}}`;
const ambient = 'metadata: {labels: {app: a, istio.io/dataplane-mode: ambient}}';

for (const [what, stdin, warns] of [
  ['a base for Windows', base(windows) + patch(plain), true],
  ['a patch for the ambient mode', base(plain) + patch(ambient), true],
  ['a patch that has its label', base(ambient) + patch('metadata: {labels: {istio.io/rev: a-1}}'), true],
  ['a base without a namespace', base(windows).replace(', namespace: shop', '') + patch(plain), true],
  ['a base in another namespace', base(windows).replace('shop', 'bank') + patch(plain), false],
  ['the patch of another workload', base(windows) + patch(plain, 'b'), false],
  ['two complete workloads', base(ambient) + base(plain), false],
  ['a base and a patch for Windows', base(windows) + patch(windows), false],
] as const)
  test(`a merge that gives a skipped workload a sidecar is a warning: ${what}`, async () => {
    const { stderr } = await capture(['mutate', '--revision', 'a-1'], { stdin });
    assert.equal(/warning: .*the merged workload gets a sidecar/.test(stderr), warns, stderr);
  });
