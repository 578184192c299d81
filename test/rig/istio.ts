// Starts istiod for a revision as a process with its own address: on the bridge, where pods, network namespaces and the
// API server can reach it, or on the loopback interface if there is no bridge. Its manifests are applied without the
// objects that would create pods.
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { goSource, goTools } from './build.ts';
import { layout, network } from './layout.ts';
import { ownsBridge } from './node.ts';
import { importProxyImage, type ProxyParts } from './proxy-image.ts';
import { say, sh } from './shell.ts';
import { runningPid, start, stop, waitFor } from './supervise.ts';

export interface Mesh extends Pick<ProxyParts, 'envoy'> {
  readonly revision: string;
  /** Values for `istioctl --set`, each `path=value`. */
  readonly settings: readonly string[];
  /** Environment variables of istiod, each `NAME=value`. */
  readonly environment: readonly string[];
}

const folders = join(layout.run, 'istio');
const namespace = 'istio-system';
const serverSide = ['apply', '--server-side', '--force-conflicts', '-f', '-'];
/** Objects that would run istiod as pods, its Service, and a webhook that the tests do not need. */
const omittedKinds =
  /^kind: (?:Deployment|HorizontalPodAutoscaler|PodDisruptionBudget|Service|ValidatingWebhookConfiguration)$/m;

/**
 * Turns off filters that only Istio's build of Envoy has. Upstream's Envoy would reject a configuration that contains
 * them.
 */
const forUpstreamEnvoy = {
  setting: 'values.telemetry.enabled=false',
  environment: {
    PILOT_ENABLE_METADATA_EXCHANGE: 'false',
    PILOT_DISABLE_MX_ALPN: 'true',
    PILOT_ENABLE_ALPN_FILTER: 'false',
  },
} as const;

/** Starts or restarts istiod, and waits until its webhook can be called. */
export async function startIstio(mesh: Mesh): Promise<void> {
  if (runningPid('apiserver') === undefined) throw new Error('the cluster is not running: npm run rig -- up');
  const { revision } = mesh;
  process.env['PATH'] = `${goTools('istio')}:${process.env['PATH']}`;
  mkdirSync(join(folders, revision), { recursive: true });
  const address = allocateAddress(revision);
  applyManifests(mesh);
  if (ownsBridge()) createService(revision, address);
  await stop(nameOf(revision));
  startIstiod(mesh, address);
  await waitFor(nameOf(revision), () => isOk(`http://${address}:8080/ready`));
  await waitFor(nameOf(revision), () => hasCaBundle(revision));
  if (existsSync(layout.containerdSocket)) importProxyImage(`rig.test/proxyv2:${revision}`, mesh);
  say(`istiod of ${revision} listens at ${address}; label pods with istio.io/rev=${revision}`);
}

/** The address of an istiod; undefined if it was never started. */
export function istiodAddress(revision: string): string | undefined {
  const file = join(folders, revision, 'address');
  return existsSync(file) ? readFileSync(file, 'utf8') : undefined;
}

/** A revision keeps its address. On the bridge it has to be added to the interface. */
function allocateAddress(revision: string): string {
  const before = istiodAddress(revision);
  const used = readdirSync(folders).filter((name) => istiodAddress(name) !== undefined).length;
  const address = before ?? `${ownsBridge() ? network.prefix : network.loopback}.${10 + used}`;
  writeFileSync(join(folders, revision, 'address'), address);
  if (ownsBridge()) sh('ip', ['addr', 'replace', `${address}/32`, 'dev', network.bridge]);
  return address;
}

function applyManifests({ revision, settings }: Mesh): void {
  const common = ['profile=minimal', forUpstreamEnvoy.setting, 'values.global.hub=rig.test'];
  const image = [`values.global.tag=${revision}`, 'values.global.imagePullPolicy=IfNotPresent'];
  const charts = join(goSource('istio.io/istio'), 'manifests');
  const values = [...common, ...image, ...settings].flatMap((setting) => ['--set', setting]);
  const manifests = sh('istioctl', ['manifest', 'generate', '--revision', revision, '--manifests', charts, ...values]);
  const documents = manifests.split(/^---$/m).filter((each) => each.trim() !== '' && !omittedKinds.test(each));
  apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
  kubectl(serverSide, documents.join('---\n'));
  kubectl(['wait', '--for', 'condition=established', '--timeout', '180s', 'crd', '--all']);
}

/**
 * Creates a Service with the process as its endpoint. It is headless, so that its name resolves to the process's
 * address.
 */
function createService(revision: string, address: string): void {
  const service = objectName('istiod', revision);
  const ports = { 'grpc-xds': 15010, 'https-dns': 15012, 'https-webhook': 15017, 'http-monitoring': 15014 };
  const endpointPorts = Object.entries(ports).map(([name, port]) => ({ name, port, protocol: 'TCP' }));
  const servicePorts = endpointPorts.map((each) => ({
    ...each,
    port: each.port === 15017 ? 443 : each.port,
    targetPort: each.port,
  }));
  const labels = { app: 'istiod', 'istio.io/rev': revision };
  apply(
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: service, namespace, labels },
      spec: { clusterIP: 'None', ports: servicePorts },
    },
    {
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: { name: `${service}-rig`, namespace, labels: { 'kubernetes.io/service-name': service } },
      addressType: 'IPv4',
      ports: endpointPorts,
      endpoints: [{ addresses: [address], conditions: { ready: true } }],
    },
  );
}

function startIstiod({ revision, environment }: Mesh, address: string): void {
  const ports = { monitoringAddr: 15014, httpAddr: 8080, httpsAddr: 15017, grpcAddr: 15010, secureGRPCAddr: 15012 };
  const listen = Object.entries(ports).flatMap(([flag, port]) => [`--${flag}`, `${address}:${port}`]);
  const env = {
    GOGC: '100', // Go's default, because benchmarks compare with istiod
    REVISION: revision,
    POD_NAME: `${nameOf(revision)}-7c9d5b6f4-x2k8p`, // as in a Deployment; WorkloadEntries name their istiod by it
    POD_NAMESPACE: namespace,
    CLUSTER_ID: 'Kubernetes',
    JWT_POLICY: 'third-party-jwt',
    PILOT_CERT_PROVIDER: 'istiod',
    ISTIOD_ADDR: `${objectName('istiod', revision)}.${namespace}.svc:15012`,
    INJECTION_WEBHOOK_CONFIG_NAME: objectName('istio-sidecar-injector', revision),
    VALIDATION_WEBHOOK_CONFIG_NAME: '',
    PILOT_AUTO_SEND_UNHEALTHY_ENDPOINTS: 'false', // as up to Istio 1.30, which removes the endpoints of unready pods
    ...forUpstreamEnvoy.environment,
    ...Object.fromEntries(environment.map((pair) => pair.split(/=(.*)/s).slice(0, 2))),
  };
  const command = ['pilot-discovery', 'discovery', '--kubeconfig', layout.kubeconfig, ...listen, '--ctrlz_port', '0'];
  start(nameOf(revision), command, { env, cwd: join(folders, revision) }); // istiod reads files in its working directory
}

function hasCaBundle(revision: string): boolean {
  const bundles = 'jsonpath={.items[*].webhooks[*].clientConfig.caBundle}';
  const selector = `istio.io/rev=${revision}`;
  return kubectl(['get', 'mutatingwebhookconfigurations', '-l', selector, '-o', bundles]) !== '';
}

async function isOk(url: string): Promise<boolean> {
  try {
    return (await fetch(url)).ok;
  } catch {
    return false;
  }
}

function nameOf(revision: string): string {
  return `istiod-${revision}`;
}

/** The name of a revision's object in Istio's charts. */
function objectName(base: string, revision: string): string {
  return revision === 'default' ? base : `${base}-${revision}`;
}

function apply(...objects: readonly object[]): void {
  kubectl(serverSide, objects.map((each) => JSON.stringify(each)).join('\n'));
}

function kubectl(args: readonly string[], input = ''): string {
  return sh('kubectl', ['--kubeconfig', layout.kubeconfig, ...args], { input });
}
