// An upgrade in which every field has a value.
import type { MeshStatusInput, Stop } from '../index.ts';

const share = { pods: 10, moved: 5, workloads: 3, movedWorkloads: 1, machines: 0, movedMachines: 0 };
const workload = { namespace: 'shop', kind: 'Deployment', to: '1-26-0' };

export const remainingWorkload = {
  ...workload,
  name: 'cart',
  cluster: 'eu',
  owner: 'sales',
  from: ['1-25-2'],
  pods: 3,
};

export function stopOf(name: string, because: Stop['because'] = 'move-failed'): Stop {
  return { ...workload, name, because, message: 'the bridge is not ready', remedy: 'read its log' };
}

export const failedInThree = ['a', 'b', 'c'].map((namespace) => ({ ...stopOf('web'), namespace }));

export const lateUpgrade: MeshStatusInput = {
  progress: {
    version: 1,
    state: 'late',
    doneBy: '2027-01-12T00:00:00Z',
    expectedBy: '2027-01-09T00:00:00Z',
    revisions: { '1-26-0': share },
    clusters: { '': share },
    buckets: { production: share },
    owners: { sales: share },
    movers: { '': 'running' },
    unreachable: [],
    stragglers: [{ ...remainingWorkload, ...stopOf('web'), from: ['1-25-2'], pods: 2 }],
    remaining: [{ ...remainingWorkload, expectedBy: '2027-01-09T00:00:00Z' }],
  },
  mover: {
    seenAt: '2027-01-05T00:00:00Z',
    waves: [{ to: '1-26-0', since: '2027-01-01T00:00:00Z', namespaces: ['shop'] }],
    stops: [{ ...stopOf('web'), from: '1-25-2', keptUntil: '2027-01-06T00:00:00Z' }],
  },
  isPaused: false,
  generation: 1,
  previous: undefined,
  nowMs: Date.UTC(2027, 0, 5),
};
