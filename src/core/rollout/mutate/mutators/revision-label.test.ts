import assert from 'node:assert/strict';
import { test } from 'node:test';
import { byteText, toByteString } from '../../../formats/manifest/index.ts';
import type { Labels } from '../../../workload/index.ts';
import { mutateStream } from '../stream.ts';
import { type RevisionLabelOptions, revisionLabel } from './revision-label.ts';

const revisionOf: RevisionLabelOptions['revisionOf'] = () => ({ kind: 'assigned', revision: '1-26-0' });

/** The remarks on a workload that is labelled, as `severity code`. */
function remarks(manifest: string, options: Omit<RevisionLabelOptions, 'revisionOf'> = {}): readonly string[] {
  const mutators = [revisionLabel({ revisionOf, ...options })];
  const result = mutateStream(byteText(toByteString(manifest)), { mutators });
  assert.equal(result.changed.length, 1);
  return result.remarks.map(({ severity, code }) => `${severity} ${code}`);
}

const workload = (type: string, { labels = '', metadata = 'name: a', spec = '' } = {}): string => {
  const [apiVersion, kind] = type.split(' ');
  const template = `template: {metadata: {labels: {${labels}}}, spec: {containers: []}}`;
  return `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {${metadata}, namespace: shop}\nspec: {${spec}${template}}\n`;
};

const joining: readonly (readonly [ofNamespace: Labels | undefined, labels: string, joins: boolean])[] = [
  [{ team: 'a' }, '', true],
  [{ team: 'a' }, 'sidecar.istio.io/inject: "true"', false],
  [{ team: 'a' }, 'istio.io/rev: 1-25-2', false],
  [undefined, '', false],
];
for (const [ofNamespace, labels, joins] of joining)
  test(`a workload with {${labels}} in a namespace with ${JSON.stringify(ofNamespace)} ${joins ? 'joins' : 'was in'} the mesh`, () => {
    const manifest = workload('apps/v1 Deployment', { labels });
    const labelsOf = () => ofNamespace;
    assert.deepEqual(remarks(manifest, { labelsOf }), joins ? ['warning joins-mesh'] : []);
    assert.deepEqual(remarks(manifest, { labelsOf, unlabelled: () => 'label' }), []);
  });

const jobs: readonly (readonly [what: string, manifest: string, isNoted: boolean])[] = [
  ['with a name', workload('batch/v1 Job'), true],
  ['with a generated name', workload('batch/v1 Job', { metadata: 'generateName: a-' }), false],
  ['that is deleted after its end', workload('batch/v1 Job', { spec: 'ttlSecondsAfterFinished: 60, ' }), false],
  [
    'of a Helm hook',
    workload('batch/v1 Job', { metadata: 'name: a, annotations: {helm.sh/hook: pre-install}' }),
    false,
  ],
];
for (const [what, manifest, isNoted] of jobs)
  test(`a new label on a Job ${what}: ${isNoted ? 'the cluster may reject it' : 'no remark'}`, () =>
    assert.deepEqual(remarks(manifest), isNoted ? ['note job-immutable'] : []));

for (const [spec, codes] of [
  ['', ['selector-has-revision']],
  ['selector: {}, ', ['selector-has-revision']],
  ['selector: {app: a}, ', []],
] as const)
  test(`a ReplicationController with {${spec}} ${codes.length > 0 ? 'gets no' : 'gets a'} label`, () => {
    const manifest = workload('v1 ReplicationController', { labels: 'app: a', spec });
    const result = mutateStream(byteText(toByteString(manifest)), { mutators: [revisionLabel({ revisionOf })] });
    assert.deepEqual([result.changed.length, result.remarks.map(({ code }) => code)], [1 - codes.length, codes]);
  });

for (const [version, codes] of [
  ['1.24.6', ['warning proxy-too-new']],
  ['1.25.2', []],
] as const)
  test(`an injected proxy that forwards a hook gets ${codes.length} warnings with Istio ${version}`, () => {
    const env = `[{name: ISTIO_KUBE_APP_PROBERS, value: '{"/app-lifecycle/a/prestopz": {"httpGet": {}}}'}]`;
    const manifest = workload('apps/v1 Deployment').replace('[]', `[{name: istio-proxy, image: auto, env: ${env}}]`);
    assert.deepEqual(remarks(manifest, { versionOf: () => version }), codes);
  });
