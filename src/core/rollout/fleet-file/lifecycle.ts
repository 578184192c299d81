// The schemas of `lifecycle` and `shutdownGuard` in fairway.yml.
import * as z from 'zod';

const duration = z
  .string()
  .regex(/^(?:\d+(?:\.\d*)?(?:ms|s|m|h))+$/, 'expected a duration such as 5s or 1m30s')
  .meta({ examples: ['5s', '1m30s'] });
/** API servers reject every pod with an invalid hook. */
const httpGet = z.strictObject({
  host: z.string().optional(),
  port: z.union([
    z.int().min(1).max(65_535),
    z
      .string()
      .regex(
        /^(?=.{1,15}$)(?=.*[a-z])[a-z\d]+(?:-[a-z\d]+)*$/,
        'expected a number without quotes, or the name of a port',
      ),
  ]),
  path: z.string().optional(),
  scheme: z.enum(['HTTP', 'HTTPS']).optional(),
  httpHeaders: z
    .array(
      z.strictObject({ name: z.string().regex(/^[-A-Za-z\d]+$/, 'expected the name of a header'), value: z.string() }),
    )
    .optional(),
});
/** The kubelet cannot run `tcpSocket` as a hook. Before 1.33, Kubernetes rejects a sleep of 0 seconds. */
const handler = z
  .strictObject({
    exec: z.strictObject({ command: z.array(z.string()).min(1) }).optional(),
    httpGet: httpGet.optional(),
    sleep: z.strictObject({ seconds: z.int().min(1) }).optional(),
  })
  .refine((hook) => Object.keys(hook).length === 1, {
    message: 'expected one of exec, httpGet and sleep',
    when: ({ issues }) => issues.length === 0,
  })
  .describe('A lifecycle handler of Kubernetes.');

export const lifecycle = z.strictObject({
  hold: z
    .boolean()
    .optional()
    .describe(
      'true: the application starts after the proxy is ready. The annotation proxy.istio.io/config of a pod overrides it. Default: false.',
    ),
  postStart: handler.optional(),
  preStop: handler.optional(),
  lifecycleMode: z
    .enum(['merge', 'replace'])
    .optional()
    .describe(
      'merge: these hooks override the generated ones of the same name. replace: only these hooks are used. Default: merge.',
    ),
  terminationDrainDuration: duration.optional().describe('Time for which the proxy drains after SIGTERM.'),
  drainDuration: duration.optional().describe('Time for which a draining Envoy accepts new connections.'),
  exitOnZero: z
    .enum(['off', 'connections', 'requests'])
    .optional()
    .describe(
      'The proxy stops when it has no active connections, or no active requests. With requests, idle connections do not delay the stop; this needs Fairway’s agent in the image. Default: the setting in Istio’s configuration.',
    ),
  exitOnZeroActiveConnections: z
    .boolean()
    .optional()
    .describe('Older name. true: exitOnZero: connections; false: exitOnZero: off.'),
  minimumDrainDuration: duration.optional().describe('With exitOnZero: shortest time for which the proxy drains.'),
});

export const shutdownGuard = z.strictObject({
  buckets: z
    .array(z.string().min(1))
    .optional()
    .describe('Keys of rollouts.yml whose workloads get the hook. Default: all.'),
  seconds: z
    .union([z.literal('auto'), z.int().min(1).max(600)])
    .optional()
    .describe(
      'Time for which the application waits before it stops. auto: the time until its readiness probe fails. Default: 5.',
    ),
});
