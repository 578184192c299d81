// The output of `fairway status` as types and as a JSON Schema (schemas/progress.json).
import * as z from 'zod';
import { unreached } from '../rollout/reach/index.ts';

const name = z.string().min(1);
const count = z.int().min(0);

const share = z.strictObject({
  pods: count.describe('Running pods with a proxy.'),
  moved: count.describe('Those whose proxy has the revision of rollouts.yml.'),
  workloads: count.describe('Workloads with such pods, and groups of virtual machines.'),
  movedWorkloads: count.describe('Those that have moved completely.'),
  machines: count.describe('Virtual machines.'),
  movedMachines: count.describe('Those that have the revision of rollouts.yml.'),
});

const remainingShape = {
  cluster: name.optional().describe('The context, if several clusters were read.'),
  namespace: name,
  kind: name,
  name,
  owner: name.optional().describe('The team or person that is responsible for it.'),
  from: z.array(name).readonly().describe('The revisions of the pods that have not moved.'),
  to: name.describe('The revision that rollouts.yml gives to the namespace.'),
  pods: count.describe('Pods or virtual machines that have not moved.'),
};
const remaining = z.strictObject({
  ...remainingShape,
  expectedBy: name.optional().describe('When it is expected to have moved, in RFC 3339. Absent: unknown.'),
  doneBy: name.optional().describe('The promised date of its own rollouts file, if it is not the common one.'),
  movesWith: z.enum(['mover', 'deploy', 'nodes']).optional().describe('What is expected to move it first.'),
});

const straggler = z.strictObject({
  ...remainingShape,
  because: z
    .enum([
      ...unreached,
      'namespace-label',
      'template-rejected',
      'gateway-revision',
      'failing-rollout',
      'proxy-image-missing',
      'proxy-failing',
      'held',
      'move-failed',
      'move-refused',
      'move-unfinished',
      'revision-stopped',
      'machine-stuck',
    ])
    .describe('The first reason that applies.'),
  message: name.optional().describe('The reason and the end of a hold, or what has failed.'),
  remedy: name.describe('What to do about it.'),
});

export const progressSchema = z
  .strictObject({
    version: z.literal(1),
    state: z
      .enum(['finished', 'on-time', 'late', 'unknown'])
      .describe(
        'late: the promised date has passed or is before the expected one, or workloads do not move by themselves. unknown: nothing is late, but a cluster did not answer, or nothing seems to remain while a mover cannot read its virtual machines, or two patterns tie for a namespace with proxies.',
      ),
    doneBy: name
      .optional()
      .describe(
        'The promised date for all workloads but the stragglers, in RFC 3339. Absent if none is left, or if the time of the last edit is not known.',
      ),
    expectedBy: name
      .optional()
      .describe(
        'When they are expected to have moved, in RFC 3339. Absent if none is left, or if nothing limits the time.',
      ),
    revisions: z.record(name, share).describe('By the revision that pods should have.'),
    clusters: z.record(z.string(), share).describe('By context; the current one is "".'),
    buckets: z.record(z.string(), share).describe('By bucket of rollouts.yml.'),
    owners: z.record(z.string(), share).describe('By owner; "" has the workloads without one.'),
    movers: z
      .record(z.string(), z.enum(['running', 'paused', 'not-running']))
      .describe('By context. Empty if mover.pace of fairway.yml is off.'),
    unreachable: z.array(name).readonly().describe('Contexts whose clusters did not answer.'),
    stragglers: z.array(straggler).readonly().describe('Workloads that do not move by themselves.'),
    remaining: z
      .array(remaining)
      .readonly()
      .describe('Workloads that move with their next deploy, when their nodes are replaced, or by the mover.'),
  })
  .meta({ title: 'Progress of an upgrade', description: 'The output of `fairway status -o json`.' });

export type Share = Readonly<z.infer<typeof share>>;
/** A workload with pods that have another revision than they should. */
export type Remaining = Readonly<z.infer<typeof remaining>>;
/** A workload that does not move by itself. */
export type Straggler = Readonly<z.infer<typeof straggler>>;
export type Progress = Readonly<z.infer<typeof progressSchema>>;

export function progressJsonSchema(): unknown {
  return { $id: 'progress.json', ...z.toJSONSchema(progressSchema, { io: 'input' }) };
}
