// The objects that install the mover, in the order in which they must be applied.
import {
  configName,
  containerDefaults,
  type KubeObject,
  memoryOptions,
  podDefaults,
} from '../../../core/admission/install/index.ts';
import { meshDefinition } from '../../../core/progress/index.ts';
import { injectKey } from '../../../core/workload/index.ts';
import { moverRights, type RightsOptions } from './rights.ts';

export interface MoverOptions extends RightsOptions {
  readonly namespace: string;
  readonly image: string;
  readonly accountAnnotations: Readonly<Record<string, string>>;
  readonly cluster?: string | undefined;
  readonly machines?: readonly string[];
  readonly dryRun?: true;
}

const name = 'fairway-mover';
const selector = { 'app.kubernetes.io/name': name };
const labels = { ...selector, 'app.kubernetes.io/part-of': 'fairway' };
const metricsPort = 9090;

export function moverObjects(options: MoverOptions): readonly KubeObject[] {
  const { namespace, accountAnnotations: annotations } = options;
  const account = { name, namespace, labels, ...(Object.keys(annotations).length === 0 ? {} : { annotations }) };
  return [meshDefinition(labels), ...moverRights(account, options), deployment(options)];
}

function deployment(options: MoverOptions): KubeObject {
  const spec = {
    serviceAccountName: name,
    ...podDefaults(selector),
    containers: [container(options)],
  };
  const template = { metadata: { labels: { ...labels, [injectKey]: 'false' } }, spec };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, namespace: options.namespace, labels },
    spec: { replicas: 2, selector: { matchLabels: selector }, template },
  };
}

function container(options: MoverOptions): KubeObject {
  // A pass over a large cluster can delay the answer.
  const probe = { httpGet: { path: '/healthz', port: 'metrics' }, periodSeconds: 10, timeoutSeconds: 5 };
  return {
    name: 'mover',
    image: options.image,
    args: ['mover', 'serve', ...serveFlags(options)],
    env: [{ name: 'NODE_OPTIONS', value: memoryOptions }],
    ports: [{ name: 'metrics', containerPort: metricsPort }],
    livenessProbe: { ...probe, failureThreshold: 6 },
    readinessProbe: probe,
    ...containerDefaults,
  };
}

function serveFlags({ namespace, cluster, machines = [], dryRun }: MoverOptions): readonly string[] {
  return [
    `--config-map=${configName}`,
    `--namespace=${namespace}`,
    `--metrics-port=${metricsPort}`,
    ...(cluster === undefined ? [] : [`--cluster=${cluster}`]),
    ...machines.map((place) => `--machines=${place}`),
    ...(dryRun === true ? ['--dry-run', '--watch'] : []),
  ];
}
