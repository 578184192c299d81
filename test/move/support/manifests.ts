// The Kubernetes objects of workloads and of their client.
import type { Traffic, Workload } from './workloads.ts';
import { traffics } from './workloads.ts';

const image = 'rig.test/programs:1';

export interface KubeObject {
  readonly metadata: { readonly name: string; readonly [key: string]: unknown };
  readonly [key: string]: unknown;
}

export function serviceOf({ name, traffic }: Workload): KubeObject {
  const ports = [{ name: traffics[traffic].port, port: 80, targetPort: 8080 }];
  return { ...typed('v1', 'Service', name), spec: { selector: { app: name }, ports } };
}

/** Lets the proxies of callers close idle connections before a moved proxy ends (docs/reference/move.md, "Idle connections"). */
export function idleTimeoutOf(service: string, namespace: string): KubeObject {
  return {
    ...typed('networking.istio.io/v1', 'DestinationRule', service),
    metadata: { name: service, namespace },
    spec: { host: service, trafficPolicy: { connectionPool: { http: { idleTimeout: '2s' } } } },
  };
}

export const typed = (apiVersion: string, kind: string, name: string): KubeObject => ({
  apiVersion,
  kind,
  metadata: { name },
});

export function objectOf(workload: Workload, labels: Labels): KubeObject {
  const { name, kind, replicas } = workload;
  const template = podOf(workload, labels);
  const selector = { matchLabels: { app: name } };
  switch (kind) {
    case 'Pod':
      return { ...typed('v1', kind, name), ...template, metadata: { ...template.metadata, name } };
    case 'Job': {
      const spec = { ...template.spec, restartPolicy: 'Never' };
      return { ...typed('batch/v1', kind, name), spec: { template: { ...template, spec } } };
    }
    default: {
      const more = { ...(kind === 'StatefulSet' ? { serviceName: name } : {}), ...(replicas ? { replicas } : {}) };
      return { ...typed('apps/v1', kind, name), spec: { selector, template, ...more } };
    }
  }
}

type Labels = Readonly<Record<string, string>>;

function podOf(workload: Workload, labels: Labels): PodTemplate {
  const { name, sidecar, traffic, annotations, preStopSeconds = 0, startMs = 0 } = workload;
  const { env = {}, port }: Traffic = traffics[traffic];
  const probe = port === 'http' ? { httpGet: { path: '/ready', port: 8080 } } : { tcpSocket: { port: 8080 } };
  return {
    metadata: {
      labels: { ...labels, app: name },
      annotations: { ...small, 'sidecar.istio.io/nativeSidecar': String(sidecar === 'native'), ...annotations },
    },
    spec: {
      ...(workload.migratesConnections && migrating),
      containers: [
        {
          name: 'app',
          image,
          args: ['/app.ts'],
          env: Object.entries({ ...env, ...workload.env, ON_TERM: 'close', START_MS: String(startMs) }).map(
            ([key, value]) => ({
              name: key,
              value,
            }),
          ),
          lifecycle: { preStop: { sleep: { seconds: preStopSeconds } } },
          readinessProbe: {
            ...probe,
            periodSeconds: 1,
            timeoutSeconds: 10,
            failureThreshold: 2,
            ...workload.readiness,
          },
          livenessProbe: { ...probe, timeoutSeconds: 10 },
        },
      ],
    },
  };
}

const migrating = { securityContext: { sysctls: [{ name: 'net.ipv4.tcp_migrate_req', value: '1' }] } };

interface PodTemplate {
  readonly metadata: object;
  readonly spec: object;
}

/** So that all pods fit on a node with two cores. */
export const small = { 'sidecar.istio.io/proxyCPU': '20m' };

/** Its port for commands bypasses the proxy. */
export function clientPod(labels: Labels, migratesConnections = false): KubeObject {
  const annotations = { ...small, 'traffic.sidecar.istio.io/excludeInboundPorts': '9000' };
  return {
    ...typed('v1', 'Pod', 'client'),
    metadata: { name: 'client', labels: { ...labels, app: 'client' }, annotations },
    spec: { ...(migratesConnections && migrating), containers: [{ name: 'app', image, args: ['/client.ts'] }] },
  };
}
