import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { Worker } from 'node:worker_threads';

const program = `
  const { parentPort, workerData } = require('node:worker_threads');
  import(workerData.url).then(({ selectorsByRevision }) => {
    const peers = Array(5000).fill('{"podSelector": {"matchLabels": ' + workerData.labels + '}}');
    const policy = JSON.parse('{"kind": "NetworkPolicy", "spec": {"ingress": [{"from": [' + peers + ']}]}}');
    parentPort.postMessage(selectorsByRevision(policy).length);
  });`;

for (const labels of [
  '{"1023": "", "2575": "", "istio.io/rev": ""}',
  '{"k8s:1023": "", "any:2575": "", "istio.io/rev": ""}',
  '{"1023": 1, "2575": 1, "a": null, "istio.io/rev": ""}',
])
  test(`5000 selectors fit into 64 MB: ${labels}`, async () => {
    const workerData = { labels, url: import.meta.resolve('./by-revision.ts') };
    const worker = new Worker(program, {
      eval: true,
      execArgv: [],
      workerData,
      resourceLimits: { maxOldGenerationSizeMb: 64 },
    });
    assert.deepEqual(await once(worker, 'message'), [5000]);
  });
