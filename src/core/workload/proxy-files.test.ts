import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type JsonObject, valueAt } from '../std/json.ts';
import { sidecarKindDependences } from './sidecar-kind.ts';

const [listed, keyed] = ['[{"name":"f","mountPath":"/f"}]', '{"f":{"mountPath":"/f"}}'];

for (const [mounts, source, readOnly, expected] of [
  [listed, 'emptyDir', false, 'files'],
  [keyed, 'emptyDir', false, 'files'],
  [listed, 'emptyDir', true, undefined],
  [listed, undefined, false, 'files'],
  [listed.padStart(40_000), 'emptyDir', false, undefined],
  [listed, 'secret', false, undefined],
  ['{"g":{"mountPath":"/f"}}', 'emptyDir', false, undefined],
] as const)
  test(`a proxy that mounts ${mounts.trim()} in ${mounts.length} characters, and an init container with ${source} f, readOnly ${readOnly}`, () => {
    const initContainers = [{ name: 'copy', volumeMounts: [{ name: 'f', readOnly }] }];
    const pod: JsonObject = {
      metadata: { annotations: { 'sidecar.istio.io/userVolumeMount': mounts } },
      spec: { initContainers, volumes: [{ name: 'f', ...(source && { [source]: {} }) }] },
    };
    assert.equal(sidecarKindDependences((path) => valueAt(pod, path))[0], expected);
  });
