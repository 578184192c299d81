import assert from 'node:assert/strict';
import { test } from 'node:test';
import { byteText, toByteString } from '../../formats/manifest/index.ts';
import { readWorkloads } from '../../workload/manifests/index.ts';
import { fromManifests } from './index.ts';

const web = (replicas: number): string =>
  `{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: ${replicas}, selector: {}, template: {spec: {}}}}`;
const patch = '{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {template: {spec: {}}}}';
const budget = (spec: string, name = 'web'): string =>
  `{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: ${name}}, spec: {${spec}}}`;
const [strict, loose] = ['selector: {}, maxUnavailable: 0', 'selector: {}, maxUnavailable: 1'];

const rows: readonly (readonly [name: string, files: Readonly<Record<string, string>>, isStuck: boolean])[] = [
  ['a budget in another folder', { 'apps/a': web(3), 'budgets/a': budget(strict) }, true],
  ['a budget without a number', { a: web(3), b: budget('selector: {}') }, true],
  ['an empty field', { a: web(3), b: budget('selector: {}, minAvailable: 1, maxUnavailable: null') }, false],
  ['a copy of a folder', { 'a/d': web(3), 'a/b': budget(strict), 'b/d': web(3), 'b/b': budget(strict) }, true],
  ['two budgets in one folder', { a: web(3), b: budget(loose, 'b'), c: budget(loose, 'c') }, true],
  ['the budgets of two overlays', { a: web(3), 'dev/a': budget(loose, 'b'), 'prod/a': budget(loose, 'c') }, false],
  ['a patch of a budget', { a: web(3), b: budget(strict), c: budget('unhealthyPodEvictionPolicy: AlwaysAllow') }, true],
  ['a patch of the workload', { 'base/d': web(3), 'base/b': budget(strict), 'prod/d': patch }, true],
  ['two environments', { prod: `${web(3)}\n---\n${budget('selector: {}, minAvailable: 2')}`, staging: web(1) }, false],
];
for (const [name, texts, isStuck] of rows)
  test(`budgets of several files: ${name}`, () => {
    const files = Object.entries(texts).map(([file, text]) => ({
      ...readWorkloads(byteText(toByteString(text))),
      file,
    }));
    const { workloads } = fromManifests(files, { namespace: 'shop' });
    assert.deepEqual(
      workloads.map(({ stuck }) => stuck),
      [isStuck ? 'undisrupted' : undefined],
    );
  });

test('a Rollout that is not listed has the oldest revision of its pods', () => {
  const set = (revision: string, replicas: number): string =>
    `{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: web-${revision}, ownerReferences: [{kind: Rollout, name: web, controller: true}]}, spec: {replicas: ${replicas}, template: {metadata: {labels: {istio.io/rev: ${revision}}}, spec: {}}}}`;
  const text = [set('v1', 0), set('v3', 2), set('v2', 1)].join('\n---\n');
  const file = { ...readWorkloads(byteText(toByteString(text))), file: 'all' };
  const { workloads } = fromManifests([file], { namespace: 'shop' });
  assert.deepEqual(
    workloads.map(({ kind, revision, pods }) => [kind, revision, pods]),
    [['Rollout', 'v2', 3]],
  );
});
