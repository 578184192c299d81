// The schema of fairway.yml. The parser checks files with it, and `npm run schemas` generates schemas/fairway.json from it. Conditions between
// settings are checked in parse.ts.
import * as z from 'zod';
import { parseRfc3339 } from '../../std/rfc3339.ts';
import { lifecycle, shutdownGuard } from './lifecycle.ts';
import { moverSchema } from './mover.ts';
import { span } from './span.ts';

const action = z.enum(['label', 'leave']);
const name = z.string().min(1);

const revision = z.strictObject({
  proxyImage: name.optional().describe('Image of istio-proxy for this revision.'),
  discoveryAddress: z
    .string()
    .regex(/^\S+:\d+$/, 'expected host:port')
    .optional()
    .describe('host:port of its control plane, as in PROXY_CONFIG.'),
  since: z
    .string()
    .regex(/^\d{4}-\d\d-\d\d(?:T\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d))?$/, {
      error: 'expected a date or a time of RFC 3339, as in 2026-03-02',
      abort: true,
    })
    .refine((text) => parseRfc3339(text.slice(0, 10)) !== undefined, 'there is no such day')
    .optional()
    .describe('Date of its installation, or a time in RFC 3339.'),
  retired: z.boolean().optional().describe('true: no injector serves it, so admission always replaces its label.'),
  remutateAfter: span
    .optional()
    .describe(
      'Overrides the settings of the bucket and the fleet. 0: every new pod gets the revision of rollouts.yml.',
    ),
});

const bucket = z.strictObject({
  mode: z
    .enum(['slots', 'exact'])
    .optional()
    .describe('exact: the lock also remembers names, so that the shares of small buckets are exact. Default: slots.'),
  remutateAfter: span
    .optional()
    .describe('Overrides the setting of the fleet. 0: every new pod gets the revision of rollouts.yml.'),
});

/** The servers get rights for these kinds. So wildcards and the core group, which contains Secrets, are not allowed. */
const kind = z.strictObject({
  apiVersion: z
    .string()
    .regex(/^[a-z\d][-a-z\d.]*(?:\/[a-z][-a-z\d]*)?$/, 'expected GROUP or GROUP/VERSION, as in apps.kruise.io/v1alpha1')
    .describe('As in manifests, or only the group for all of its versions.'),
  kind: z.string().regex(/^[A-Za-z][-A-Za-z\d]*$/, 'expected the name of a kind, as in CloneSet'),
  template: z
    .string()
    .regex(/^(?:\/(?:[^/~]|~[01])*)+$/, 'expected a JSON pointer, as in /spec/template')
    .describe('JSON pointer to the pod template, for example /spec/template.'),
});

const cluster = z.strictObject({
  proxiesPerMinute: moverSchema.shape.proxiesPerMinute.describe('Replaces mover.proxiesPerMinute.'),
  rollouts: name
    // An edit of fairway.yml, for example in a pull request, must not show other files of the machine in an error message, such as the token of
    // the checkout in .git/config.
    .regex(
      /^(?!\/|(?:[^\0]*\/)?\.\.\/)[^\0]+\.ya?ml$/,
      'expected a path relative to fairway.yml, in its folder or below it, that ends with .yml or .yaml',
    )
    .optional()
    .describe(
      'Path of its own rollouts.yml, relative to fairway.yml and without `..`. The lock beside it has the same name with .lock.',
    ),
  exclude: z
    .array(name)
    .optional()
    .describe('Patterns of namespaces that are not in the mesh there, in addition to those of the fleet.'),
});

export const fleetSchema = z
  .strictObject({
    defaultBucket: name
      .optional()
      .describe('Key of rollouts.yml for namespaces that no pattern matches. Default: production.'),
    salt: z.string().optional().describe('Text that changes all slots. Changing it moves namespaces. Default: empty.'),
    revisions: z
      .record(z.string(), revision)
      .optional()
      .describe('All revisions that rollouts.yml may use. Default: any.'),
    buckets: z.record(z.string(), bucket).optional().describe('Settings of buckets, by their key in rollouts.yml.'),
    exclude: z.array(name).optional().describe('Patterns of namespaces that are not in the mesh.'),
    remutateAfter: span
      .optional()
      .describe('Time after its last deploy at which a workload gets the current revision. Default: 14d.'),
    maxNodeLifetime: span
      .optional()
      .describe('Longest lifetime of a node. It is used only for the date in plans. Default: 30d.'),
    ownerLabel: name.optional().describe('Label of workloads and namespaces that contains their owner.'),
    clusters: z.record(z.string(), cluster).optional().describe('Settings of clusters that differ from the fleet.'),
    kinds: z.array(kind).optional().describe('Custom kinds with a pod template.'),
    admission: z
      .strictObject({
        unlabelled: z
          .union([action, z.record(z.string(), action)])
          .optional()
          .describe(
            'Whether admission labels pods without the label: one setting, or one per pattern of namespaces. Default: leave.',
          ),
      })
      .optional(),
    lifecycle: lifecycle.optional().describe('How proxies start and stop.'),
    mutators: z.strictObject({ 'shutdown-guard': shutdownGuard.optional() }).optional().describe('Optional mutators.'),
    mover: moverSchema.optional().describe('When and how fast `fairway mover serve` updates virtual machines.'),
    kubernetes: z
      .string()
      .regex(/^1\.\d+$/, 'expected a version such as "1.33"')
      .optional()
      .describe('Oldest Kubernetes version of the fleet, for example "1.29". Default: all features are available.'),
  })
  .meta({ title: 'fairway.yml', description: 'Settings of a fleet. See docs/reference/fleet-file.md.' });

export type FleetFile = z.infer<typeof fleetSchema>;

/** The JSON Schema (2020-12) in schemas/fairway.json, for editors. */
export function fleetJsonSchema(): object {
  return { $id: 'fairway.json', ...z.toJSONSchema(fleetSchema, { io: 'input', reused: 'inline' }) };
}
