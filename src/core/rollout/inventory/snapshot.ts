// A snapshot of a fleet as JSON (schemas/snapshot.json): namespaces, workloads, replicas, owners, current revisions.
// `plan` reads it where it has no access to the clusters.

import * as z from 'zod';
import { issueProblems, type Named, type Parsed, plainValue, readSpecFile } from '../../formats/spec-file/index.ts';
import { withoutUndefined } from '../../std/json.ts';
import { membershipOf, revisionKey } from '../../workload/index.ts';
import { unreached } from '../reach/index.ts';
import { type ClusterInventory, type Inventory } from './inventory.ts';
import { joinInventories } from './join-inventories.ts';

const name = z.string().min(1);

const revisionShape = z.strictObject({
  tags: z.array(name).optional().describe('Revision tags that stand for it.'),
  discoveryAddress: name.optional().describe('host:port of its control plane.'),
  skips: z.array(name).optional().describe('Namespaces that its injector does not select, although another one does.'),
  onlyTags: z.literal(true).optional().describe('Only its tags are left: no injector serves its own name.'),
  differsFrom: z
    .record(name, z.array(name))
    .optional()
    .describe('By another revision: the settings that change for pods that come from it.'),
});

const clusterShape = {
  revisions: z.record(name, revisionShape).optional().describe('The revisions whose injectors are installed.'),
  oldestNode: name.optional().describe('When the oldest node was created, in RFC 3339.'),
  namespaces: z
    .array(
      z.strictObject({
        name,
        labels: z
          .record(z.string(), z.string())
          .optional()
          .describe('A revision or injection label here takes precedence over the label of pods.'),
      }),
    )
    .optional(),
  workloads: z
    .array(
      z.strictObject({
        namespace: name,
        kind: name,
        name,
        replicas: z.int().min(0).optional().describe('The desired number of pods. Default: 1.'),
        owner: name.optional().describe('The team or person that is responsible for it.'),
        revision: name.optional().describe('The current istio.io/rev label of its pods.'),
        injected: name.optional().describe('The revision whose proxy its new pods get now.'),
        templateProxy: name
          .optional()
          .describe('The revision of a proxy that its template contains, unless an injector replaces that proxy.'),
        running: z
          .record(name, z.int().min(0))
          .optional()
          .describe('Its running pods with a proxy, by the revision of the proxy.'),
        renewing: z
          .record(name, z.int().min(0))
          .optional()
          .describe('Pods that `fairway move` has moved, by the revision where they still renew their certificates.'),
        stuck: z
          .enum(unreached)
          .optional()
          .describe(
            'Why it does not move automatically. Not needed for Pods, Jobs and kinds that Krispr does not watch.',
          ),
        controllerKind: name
          .optional()
          .describe('The kind of the object that controls it, such as that of an operator.'),
        pinnedImage: name
          .optional()
          .describe('The proxy image that its template or pods name. `(several)` if no revision fits them all.'),
        forwardsHooks: z
          .literal(true)
          .optional()
          .describe('Its pod template contains a proxy that needs the agent of Istio 1.25 or later.'),
        rejections: z
          .array(z.object({ key: name, minor: z.int() }))
          .optional()
          .describe('Annotations of its pod template that Istio rejects, with the first minor version that does.'),
        lostWith: z
          .record(name, z.array(name))
          .optional()
          .describe(
            'By revision or tag: the objects, such as Services, that no longer apply to its pods if these get it.',
          ),
        outsideMesh: z
          .boolean()
          .optional()
          .describe('Its pods get no sidecar, because of hostNetwork or because injection is switched off.'),
        isWaypoint: z.literal(true).optional().describe('A Gateway of the ambient mode.'),
        graceSeconds: z.int().min(0).optional().describe('terminationGracePeriodSeconds of its pods.'),
      }),
    )
    .optional(),
  machines: z
    .array(
      z.strictObject({
        namespace: name,
        workload: name.describe('WorkloadGroup/NAME, or WorkloadEntry/NAME without a group.'),
        revision: name.optional().describe('The revision of the istiod to which they connected last.'),
        count: z.int().min(1),
        unhealthy: z.int().min(1).optional().describe('How many of them are not healthy.'),
      }),
    )
    .optional()
    .describe('Virtual machines, by workload and revision.'),
};

const snapshotSchema = z
  .strictObject({
    $schema: z.string().optional(),
    version: z.literal(1),
    ...clusterShape,
    clusters: z
      .record(name, z.strictObject(clusterShape))
      .optional()
      .describe('The same for several clusters, by name.'),
  })
  .meta({
    title: 'Fairway snapshot',
    description: 'Namespaces and workloads of a fleet. See docs/reference/snapshot.md.',
  });

type ClusterFile = Omit<z.infer<typeof snapshotSchema>, 'version' | '$schema' | 'clusters'>;

/** One cluster, or several by name. */
export interface Snapshot extends SavedCluster {
  readonly clusters: ReadonlyMap<string, SavedCluster>;
}

/** A snapshot that was written by hand may lack the revisions. */
type SavedCluster = Inventory & Pick<ClusterInventory, 'oldestNode'>;

/** Reads a snapshot's text. */
export function parseSnapshot(text: string, named: Named = {}): Parsed<Snapshot> {
  const { value, problems } = readJson(text, named);
  const checked = problems.length > 0 ? undefined : snapshotSchema.safeParse(value);
  if (checked?.success !== true) {
    if (problems.length > 0) return { kind: 'invalid', problems };
    return { kind: 'invalid', problems: locate(text, checked?.error.issues ?? [], named) };
  }
  const clusters = Object.entries(checked.data.clusters ?? {}).map(([key, file]) => [key, clusterOf(file)] as const);
  return { kind: 'valid', value: { ...clusterOf(checked.data), clusters: new Map(clusters) }, problems: [] };
}

function clusterOf(file: ClusterFile): SavedCluster {
  const { revisions = {}, oldestNode, namespaces = [], workloads = [], machines = [] } = file;
  const inventory = joinInventories([
    {
      namespaces: namespaces.map(({ name: own, labels }) => ({
        name: own,
        labels: new Map(Object.entries(labels ?? {})),
      })),
      workloads: workloads.map(({ replicas = 1, outsideMesh = false, ...rest }) => ({
        ...withoutUndefined(rest),
        pods: replicas,
        outsideMesh: outsideMesh || isOutside(rest),
      })),
      machines,
    },
  ]);
  const installed = Object.entries(revisions).map(([key, facts]) => [key, withoutUndefined(facts)] as const);
  return { ...inventory, ...withoutUndefined({ revisions: file.revisions && new Map(installed), oldestNode }) };
}

/** For snapshots that were written by hand. They contain no other labels than the revision. */
function isOutside(workload: NonNullable<ClusterFile['workloads']>[number]): boolean {
  const { namespace, kind, revision, injected, running } = workload;
  if (kind === 'Gateway' || injected !== undefined || running !== undefined) return false;
  const labels = revision === undefined ? {} : { [revisionKey]: revision };
  return membershipOf({ pod: { labels }, namespace: { name: namespace } }).kind === 'out';
}

/** JSON.parse is fast. If it fails, or a problem needs its line, the text is read again as YAML, which includes JSON. */
function readJson(
  text: string,
  named: Named,
): { readonly value?: unknown; readonly problems: readonly ReturnType<typeof readSpecFile>['problems'][number][] } {
  try {
    return { value: JSON.parse(text), problems: [] };
  } catch {
    const { root, problems } = readSpecFile(text, named);
    return root === undefined ? { problems } : { value: plainValue(root), problems };
  }
}

function locate(
  text: string,
  issues: Parameters<typeof issueProblems>[1],
  named: Named,
): ReturnType<typeof issueProblems> {
  const { root } = readSpecFile(text, named);
  const located = { code: 'snapshot-invalid', schema: snapshotJsonSchema(), ...named };
  return root === undefined ? [] : issueProblems(root, issues, located);
}

/** The format as JSON Schema (2020-12), for schemas/snapshot.json. */
export function snapshotJsonSchema(): object {
  return { $id: 'snapshot.json', ...z.toJSONSchema(snapshotSchema, { io: 'input', reused: 'inline' }) };
}
