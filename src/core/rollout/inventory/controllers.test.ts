import assert from 'node:assert/strict';
import { test } from 'node:test';
import { byteText, toByteString } from '../../formats/manifest/index.ts';
import { readWorkloads } from '../../workload/manifests/index.ts';
import { fromManifests } from './index.ts';

const object = (kind: string, name: string, controller?: string, more = {}): object => {
  const [owner, ownerName] = controller?.split('/') ?? [];
  const ownerReferences = [
    { kind: 'Other', name: 'other' },
    { kind: owner, name: ownerName, controller: true },
  ];
  const group: Readonly<Record<string, string>> = {
    Pod: 'v1',
    ReplicationController: 'v1',
    Job: 'batch/v1',
    CronJob: 'batch/v1',
  };
  const hash = { labels: { 'pod-template-hash': '5d4f' } };
  const metadata = { namespace: 'shop', name, ...hash, ...(controller === undefined ? {} : { ownerReferences }) };
  return { apiVersion: group[kind] ?? 'apps/v1', kind, metadata, spec: { template: {}, ...more } };
};
const pods = [object('Pod', 'web-5d4f-a', 'ReplicaSet/web-5d4f'), object('Pod', 'web-5d4f-b', 'ReplicaSet/web-5d4f')];
const sets = [
  object('ReplicaSet', 'web-5d4f', 'Deployment/web', { replicas: 2 }),
  object('ReplicaSet', 'web-old', 'Deployment/web', { replicas: 0 }),
];
const deployment = object('Deployment', 'web', undefined, { replicas: 2 });

const rows: readonly (readonly [name: string, objects: readonly object[], workloads: string])[] = [
  ['kubectl get all', [...pods, deployment, ...sets], 'Deployment/web 2'],
  ['Deployments and pods', [...pods, deployment], 'Deployment/web 2'],
  ['only pods', pods, 'Deployment/web 2'],
  ['pods and ReplicaSets', [...pods, ...sets], 'Deployment/web 2'],
  ['those of a Rollout', [...pods, object('ReplicaSet', 'web-5d4f', 'Rollout/web', { replicas: 2 })], 'Rollout/web 2'],
  ['only ReplicaSets', sets, 'Deployment/web 2'],
  ['a pod without an owner', [object('Pod', 'probe')], 'Pod/probe 1 bare-pod'],
  ['pods of a custom kind', [object('Pod', 'k-0', 'Set/k'), object('Pod', 'k-1', 'Set/k')], 'Set/k 2'],
  [
    'Jobs of a CronJob, and their pods',
    [object('CronJob', 'c'), object('Job', 'c-1', 'CronJob/c'), object('Pod', 'c-1-x', 'Job/c-1')],
    'CronJob/c 1',
  ],
  [
    'a Job and a pod that have ended',
    [
      { ...object('Job', 'done'), status: { conditions: [{ type: 'Complete', status: 'True' }] } },
      { ...object('Job', 'runs'), status: { conditions: [{ type: 'Complete', status: 'False' }] } },
      { ...object('Pod', 'once'), status: { phase: 'Succeeded' } },
    ],
    'Job/runs 1 runs-to-end',
  ],
  [
    'the ReplicationControllers of a DeploymentConfig',
    ['d-1', 'd-2'].map((name) => object('ReplicationController', name, 'DeploymentConfig/d')),
    'DeploymentConfig/d 2',
  ],
  ['a StatefulSet of an operator', [object('StatefulSet', 'p', 'Prometheus/p')], 'StatefulSet/p 1'],
];
for (const [name, objects, expected] of rows)
  test(`inventory: ${name}`, () => {
    const text = objects.map((each) => JSON.stringify(each)).join('\n---\n');
    const inventory = fromManifests([{ ...readWorkloads(byteText(toByteString(text))), file: '-' }], {});
    const shown = inventory.workloads.map(({ kind, name: own, pods: count, stuck }) =>
      [`${kind}/${own}`, count, stuck].filter((part) => part !== undefined).join(' '),
    );
    assert.equal(shown.join(', '), expected);
  });
