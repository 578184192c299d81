// The custom resource Mesh. Its schema is generated from the one of progress, so that the API server prunes no field.
import * as z from 'zod';
import type { Wave } from '../rollout/fleet/index.ts';
import type { Machines } from '../rollout/inventory/index.ts';
import type { MoverState, Stop, StuckGroup } from './mover-state.ts';
import { progressSchema } from './schema.ts';

const version = 'v1alpha1';
export const meshResource = { group: 'upgrades.fairway.dev', version, plural: 'meshes', name: 'default' } as const;
/** A cluster has one Mesh. */
export const meshPath = `/apis/${meshResource.group}/${version}/${meshResource.plural}/${meshResource.name}`;

/** What the mover creates if the cluster has no Mesh. */
export const newMesh = {
  apiVersion: `${meshResource.group}/${version}`,
  kind: 'Mesh',
  metadata: { name: meshResource.name },
} as const;

/** The CustomResourceDefinition. */
export function meshDefinition(labels: Readonly<Record<string, string>>): Readonly<Record<string, unknown>> {
  const { group, plural } = meshResource;
  const schema = { openAPIV3Schema: structuralSchema(mesh) };
  const subresources = { status: {} };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}`, labels },
    spec: {
      group,
      scope: 'Cluster',
      names: { kind: newMesh.kind, plural, singular: 'mesh' },
      versions: [{ name: version, served: true, storage: true, subresources, additionalPrinterColumns, schema }],
    },
  };
}

/** Kubernetes rejects these keywords. It prunes unknown fields instead of forbidding them. */
function structuralSchema(schema: z.ZodType): unknown {
  return z.toJSONSchema(schema, {
    target: 'openapi-3.0',
    io: 'input',
    override: ({ jsonSchema }) => {
      delete jsonSchema.readOnly;
      if (jsonSchema.additionalProperties === false) delete jsonSchema.additionalProperties;
    },
  });
}

/** kubectl prints the type `date` as an age, which a time in the future does not have. */
const additionalPrinterColumns = [
  { name: 'Revision', type: 'string', jsonPath: '.status.summary.revisions' },
  { name: 'Moved', type: 'string', jsonPath: '.status.summary.moved' },
  { name: 'State', type: 'string', jsonPath: '.status.state' },
  { name: 'Expected', type: 'string', jsonPath: '.status.expectedBy' },
  { name: 'Promised', type: 'string', jsonPath: '.status.doneBy', priority: 1 },
  { name: 'Late', type: 'integer', jsonPath: '.status.summary.latePods' },
  { name: 'Paused', type: 'boolean', jsonPath: '.spec.paused' },
  { name: 'Seen', type: 'date', jsonPath: '.status.mover.seenAt' },
];

const text = z.string();
const count = z.int().min(0);
const time = text.meta({ format: 'date-time' });
const rule = (expression: string, message: string) => ({ 'x-kubernetes-validations': [{ rule: expression, message }] });

/** With it, the compiler reports each field of a type that its schema lacks. */
type Shape<T> = { readonly [K in keyof T]-?: z.ZodType<T[K]> };

const wave = z.object({ to: text, since: time, namespaces: z.array(text).readonly() } satisfies Shape<Wave>);

const stop = z.object({
  namespace: text,
  kind: text,
  name: text,
  from: text.optional(),
  to: text,
  because: z.enum(['move-failed', 'move-refused']),
  message: text,
  remedy: text,
  cause: z.enum(['namespace-label', 'error']).optional(),
  keptUntil: time.optional(),
} satisfies Shape<Stop>);

const stuckGroup = z.object({ group: text, message: text, remedy: text } satisfies Shape<StuckGroup>);

const machines = z.object({
  namespace: text,
  workload: text,
  revision: text.optional(),
  count,
} satisfies Shape<Omit<Machines, 'unhealthy'>>);

const mover = z.object({
  seenAt: time.describe('When the leader last wrote the status.'),
  waves: z.array(wave).readonly().describe('Since when namespaces have had to move to a revision.'),
  stops: z.array(stop).readonly().describe('Workloads that the mover does not move.'),
  omittedStops: count.optional().describe('How many more there are than fit into the status.'),
  stuckGroups: z.array(stuckGroup).readonly().optional().describe('Groups of virtual machines that need help.'),
  machineWaves: z.array(wave).readonly().optional().describe('When the spread of their updates began.'),
  unregistered: z.array(machines).readonly().optional().describe('Virtual machines without a WorkloadEntry.'),
  updating: z.array(machines).readonly().optional().describe('Virtual machines whose update can still fail.'),
  machineError: text.optional().describe('Why the last pass over the virtual machines has failed.'),
} satisfies Shape<MoverState>);

const condition = z.object({
  type: text,
  status: z.enum(['True', 'False', 'Unknown']),
  reason: text,
  message: text,
  observedGeneration: count,
  lastTransitionTime: time,
});

const summary = z.object({
  revisions: text.describe('The revisions that workloads still have to reach, or all if none has to.'),
  moved: text.describe('Pods and machines that have these revisions, and all that should, such as 812/1040.'),
  latePods: count.describe('Pods and machines of stragglers, and of workloads that miss the promised date.'),
});

const status = z.object({
  ...progressSchema.shape,
  omitted: count.describe('Entries of stragglers, remaining, owners and buckets that did not fit.'),
  summary: summary.describe('The columns of `kubectl get mesh`.'),
  mover: mover.describe('What the next leader needs to continue.'),
  observedGeneration: count.describe('The generation of the spec that the mover has read.'),
  conditions: z
    .array(condition)
    .readonly()
    .meta({ 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['type'] }),
});

export type MeshStatus = Readonly<z.infer<typeof status>>;

export interface Mesh {
  readonly metadata: { readonly generation: number; readonly uid?: string };
  readonly spec?: { readonly paused?: boolean };
  readonly status?: Partial<MeshStatus>;
}

export function isMeshPaused(mesh: Mesh | undefined): boolean {
  return mesh?.spec?.paused === true;
}

/** Whether the Mesh was resumed after the generation that the mover has seen. Earlier failures then no longer count. */
export function isResumed(mesh: Mesh, seenGeneration = mesh.status?.observedGeneration): boolean {
  return !isMeshPaused(mesh) && mesh.metadata.generation !== seenGeneration;
}

const paused = z.boolean().default(false).describe('While it is true, the mover begins no move.');
const hasValidCounts =
  '!has(self.revisions) || self.revisions.all(r, self.revisions[r].moved <= self.revisions[r].pods)';

const mesh = z
  .object({
    spec: z.object({ paused }).default({ paused: false }),
    // Before the first reading of the progress, it has only the mover's state.
    status: status.partial().meta(rule(hasValidCounts, 'a revision cannot have more moved pods than pods')).optional(),
  })
  .meta({
    description: 'How far the upgrade of the mesh is in this cluster.',
    ...rule(`self.metadata.name == '${meshResource.name}'`, `a cluster has one Mesh: name it ${meshResource.name}`),
  });
