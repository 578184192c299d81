// The server's Deployment, Service, PodDisruptionBudget, NetworkPolicy, and the ConfigMaps with its rules and with the
// roots of client certificates.
import { injectKey } from '../../workload/index.ts';
import { appName, clientCaName, configName, type InstallOptions, type KubeObject, ownLabels } from './options.ts';
import { containerDefaults, podDefaults } from './pod-defaults.ts';

const tlsFolder = '/etc/fairway-tls';
const clientCaFolder = '/etc/fairway-client-ca';
const ports = { webhook: 8443, metrics: 9090 } as const;
const selector = { 'app.kubernetes.io/name': appName };

export function serverObjects(options: InstallOptions): readonly KubeObject[] {
  const { namespace, files, clientCa } = options;
  const clientRoots = clientCa === undefined ? [] : [configMap(clientCaName, namespace, { 'ca.crt': clientCa })];
  const services = options.mode === 'webhook' ? [service(options)] : [];
  return [
    configMap(configName, namespace, files),
    ...clientRoots,
    ...services,
    ...(isCritical(options) ? [priorityQuota(options)] : []),
    disruptionBudget(options),
    networkPolicy(options),
    deployment(options),
  ];
}

function configMap(name: string, namespace: string, data: InstallOptions['files']): KubeObject {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace, labels: ownLabels }, data };
}

function service({ namespace }: InstallOptions): KubeObject {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: appName, namespace, labels: ownLabels },
    spec: { selector, ports: [{ name: 'https-webhook', port: 443, targetPort: 'webhook', protocol: 'TCP' }] },
  };
}

/** Without an injector, no pod of its revision can start. On a full cluster, the scheduler then makes room for the server. */
export const priorityClass = 'system-cluster-critical';

function isCritical({ inject }: InstallOptions): boolean {
  return inject.length > 0;
}

/** Some clusters, such as those of GKE, allow the priority class only in namespaces with such a quota. */
function priorityQuota({ namespace }: InstallOptions): KubeObject {
  const scope = { scopeName: 'PriorityClass', operator: 'In', values: [priorityClass] };
  return {
    apiVersion: 'v1',
    kind: 'ResourceQuota',
    metadata: { name: appName, namespace, labels: ownLabels },
    spec: { hard: { pods: '100' }, scopeSelector: { matchExpressions: [scope] } },
  };
}

function disruptionBudget({ namespace }: InstallOptions): KubeObject {
  return {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: appName, namespace, labels: ownLabels },
    spec: { maxUnavailable: 1, selector: { matchLabels: selector }, unhealthyPodEvictionPolicy: 'AlwaysAllow' },
  };
}

/**
 * By default everyone reaches the webhooks. A policy cannot select API servers, and one that excludes them by mistake
 * would stop the creation of pods. The port is open in policy mode too, because replicas with webhooks serve until the switch has ended.
 */
function networkPolicy({ namespace, apiServers }: InstallOptions): KubeObject {
  const from = apiServers.length === 0 ? {} : { from: apiServers.map((cidr) => ({ ipBlock: { cidr } })) };
  const open = (port: number): KubeObject => ({ ports: [{ port, protocol: 'TCP' }] });
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: appName, namespace, labels: ownLabels },
    spec: {
      podSelector: { matchLabels: selector },
      policyTypes: ['Ingress'],
      ingress: [{ ...open(ports.webhook), ...from }, open(ports.metrics)],
    },
  };
}

function deployment(options: InstallOptions): KubeObject {
  const { namespace, replicas } = options;
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: appName, namespace, labels: ownLabels },
    spec: {
      replicas,
      selector: { matchLabels: selector },
      strategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } },
      template: {
        metadata: { labels: { ...ownLabels, [injectKey]: 'false' } },
        spec: podSpec(options),
      },
    },
  };
}

function podSpec(options: InstallOptions): KubeObject {
  const volumes = mounts(options).map(({ volume }) => volume);
  return {
    serviceAccountName: appName,
    ...(isCritical(options) ? { priorityClassName: priorityClass } : {}),
    // Longer than the drain: API servers must stop using the endpoint before the port closes.
    terminationGracePeriodSeconds: 30,
    ...podDefaults(selector),
    containers: [container(options)],
    ...(volumes.length === 0 ? {} : { volumes }),
  };
}

/** Files that the server reads. */
function mounts({ tlsSecret, clientCa }: InstallOptions) {
  const mount = (name: string, mountPath: string, source: KubeObject) => ({
    volume: { name, ...source },
    mount: { name, mountPath, readOnly: true },
  });
  return [
    ...(tlsSecret === undefined ? [] : [mount('tls', tlsFolder, { secret: { secretName: tlsSecret } })]),
    ...(clientCa === undefined ? [] : [mount('client-ca', clientCaFolder, { configMap: { name: clientCaName } })]),
  ];
}

/**
 * Fits into the memory limit below, with room for the owners of 400,000 pods. The second option keeps the young
 * generation small.
 */
export const memoryOptions = '--max-old-space-size=512 --max-semi-space-size=8';

/** V8 optimizes most functions at once, after about 10,000 reviews. With its four threads, that delays answers by 100 ms on two cores. */
export const admissionOptions = `${memoryOptions} --v8-pool-size=1`;

function container(options: InstallOptions): KubeObject {
  const volumeMounts = mounts(options).map(({ mount }) => mount);
  return {
    name: 'admission',
    image: options.image,
    args: serverArguments(options),
    env: [{ name: 'NODE_OPTIONS', value: admissionOptions }],
    ports: [
      ...(options.mode === 'webhook' ? [{ name: 'webhook', containerPort: ports.webhook }] : []),
      { name: 'metrics', containerPort: ports.metrics },
    ],
    ...probes,
    ...containerDefaults,
    ...(volumeMounts.length === 0 ? {} : { volumeMounts }),
  };
}

/** The timeouts are long, because a server under load must stay in its Service. */
const probes = {
  livenessProbe: {
    httpGet: { path: '/healthz', port: 'metrics' },
    periodSeconds: 10,
    timeoutSeconds: 5,
    failureThreshold: 3,
  },
  readinessProbe: {
    httpGet: { path: '/readyz', port: 'metrics' },
    periodSeconds: 2,
    timeoutSeconds: 5,
    failureThreshold: 1,
  },
  // The caches of the largest clusters take a minute to fill, and much longer with very large objects. A restart would begin again.
  startupProbe: { httpGet: { path: '/readyz', port: 'metrics' }, periodSeconds: 1, failureThreshold: 1800 },
};

function serverArguments({ mode, namespace, tlsSecret, clientCa, inject, cluster }: InstallOptions): readonly string[] {
  return [
    'admission',
    'serve',
    // The server reads the ConfigMap itself, because a mounted one shows an edit only after a minute or more.
    `--config-map=${configName}`,
    ...(mode === 'policy' ? ['--mode=policy'] : [`--listen=:${ports.webhook}`]),
    `--metrics=:${ports.metrics}`,
    `--namespace=${namespace}`,
    ...(cluster === undefined ? [] : [`--cluster=${cluster}`]),
    ...(tlsSecret === undefined ? [] : [`--tls-cert=${tlsFolder}/tls.crt`, `--tls-key=${tlsFolder}/tls.key`]),
    ...(clientCa === undefined ? [] : [`--client-ca=${clientCaFolder}/ca.crt`]),
    ...inject.map(({ name }) => `--inject=${name}`),
  ];
}
