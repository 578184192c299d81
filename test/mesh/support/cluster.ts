// The cluster of this suite: a node, Istio's control planes of two revisions, an image with the suite's programs, and a namespace.
import { globSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { buildAgent } from '../../../scripts/build-agent.ts';
import type { Connection } from '../../../src/adapters/kube/connect.ts';
import { apply, kubectl, newNamespace, nodeUp, runRig } from '../../cluster/kube.ts';
import { put, withLibraries } from '../../rig/root-folder.ts';

export const revisions = ['1-25-2', '1-26-0'] as const;
export type Revision = (typeof revisions)[number];
/** The version of Envoy in each revision's sidecars. */
export const envoys: Readonly<Record<Revision, string>> = { '1-25-2': '1.39.3', '1-26-0': '1.40.0' };
export const namespace = 'shop';

/** Starts the cluster with Istio's own injectors. Takes a minute, or a few seconds if the control planes of a kept rig still run. */
export async function startMesh(): Promise<Connection> {
  const connection = await nodeUp();
  importPrograms();
  for (const revision of revisions) if (!(await isRunning(revision))) runRig('istio', revision, envoys[revision]);
  await newNamespace(namespace);
  return connection;
}

async function isRunning(revision: Revision): Promise<boolean> {
  const url = `http://${runRig('istiod', revision).trim()}:8080/ready`;
  return await fetch(url).then(
    ({ ok }) => ok,
    () => false,
  );
}

export type Agent = 'istio' | 'fairway';

/** Selects the agent of the revisions' sidecars that start from now on. The default is Istio's. */
export function useAgent(agent: Agent, ...of: readonly Revision[]): void {
  const folder = mkdtempSync(join(tmpdir(), 'fairway-agent-'));
  const agentFiles = agent === 'fairway' ? [buildAgent('linux-x64', folder)] : [];
  for (const revision of of) runRig('proxy-image', `rig.test/proxyv2:${revision}`, envoys[revision], ...agentFiles);
  rmSync(folder, { recursive: true });
}

/** Builds `rig.test/programs:1` with Node and the programs of ../pods. */
function importPrograms(): void {
  const root = mkdtempSync(join(tmpdir(), 'fairway-mesh-'));
  withLibraries(root, process.execPath, '/bin/node');
  for (const file of globSync(join(import.meta.dirname, '../pods/*.ts'))) put(root, file, `/${basename(file)}`);
  writeFileSync(join(root, 'package.json'), '{"type":"module"}');
  runRig('image', 'rig.test/programs:1', root, '/bin/node');
  rmSync(root, { recursive: true });
}

export interface Pod {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly labels: Readonly<Record<string, string>>;
    readonly annotations: Readonly<Record<string, string>>;
    readonly deletionTimestamp?: string;
    readonly ownerReferences?: readonly { readonly kind: string; readonly name: string }[];
  };
  readonly spec: { readonly initContainers?: readonly Container[]; readonly containers: readonly Container[] };
  readonly status: {
    readonly podIP?: string;
    readonly containerStatuses?: readonly { readonly name: string; readonly containerID?: string }[];
    readonly ephemeralContainerStatuses?: readonly {
      readonly name: string;
      readonly state?: { readonly terminated?: { readonly exitCode: number } };
    }[];
  };
}

interface Container {
  readonly name: string;
  readonly image: string;
  readonly env?: readonly { readonly name: string; readonly value?: string }[];
}

/** The pods of a workload that are not terminating. */
export function podsOf(app: string, within = namespace): readonly Pod[] {
  const { items } = JSON.parse(kubectl(['-n', within, 'get', 'pods', '-l', `app=${app}`, '-o', 'json'])) as {
    items: readonly Pod[];
  };
  return items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
}

export function proxyOf({ spec }: Pod): Container | undefined {
  return [...(spec.initContainers ?? []), ...spec.containers].find(({ name }) => name === 'istio-proxy');
}

/** Waits until all replicas of these Deployments are new and ready. Old pods may still be terminating. */
export function rolledOut(...names: readonly string[]): void {
  for (const name of names) kubectl(['-n', namespace, 'rollout', 'status', `deployment/${name}`, '--timeout', '300s']);
}

/** The addresses of clients by namespace, because asking kubectl before each command takes long on a busy machine. */
const clientAddresses = new Map<string, string>();

/** For a client that has got another address. */
export function forgetClient(within: string): void {
  clientAddresses.delete(within);
}

/** Sends a command to the client's pod (see ../pods/client.ts). */
export async function client<T>(path: string, within = namespace): Promise<T> {
  const address = clientAddresses.get(within) ?? podsOf('client', within)[0]?.status.podIP ?? '';
  clientAddresses.set(within, address);
  const response = await fetch(`http://${address}:9000${path}`);
  if (!response.ok) throw new Error(`client ${path}: ${await response.text()}`);
  return (await response.json()) as T;
}

/** Restarts the client on a revision and waits until it is ready. */
export async function startClient(revision: Revision): Promise<void> {
  forgetClient(namespace);
  kubectl(['-n', namespace, 'delete', 'pod', 'client', '--ignore-not-found', '--grace-period', '1']);
  apply(clientPod(revision), clientService);
  kubectl(['-n', namespace, 'wait', '--for', 'condition=Ready', 'pod/client', '--timeout', '180s']);
}

/** The Service that applications call. */
const clientService = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'client', namespace },
  spec: {
    selector: { app: 'client' },
    ports: [
      { name: 'tcp-commands', port: 9000 },
      { name: 'http', port: 9001 },
    ],
  },
};

function clientPod(revision: Revision): object {
  const annotations = { 'traffic.sidecar.istio.io/excludeInboundPorts': '9000' };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'client', namespace, labels: { app: 'client', 'istio.io/rev': revision }, annotations },
    spec: { containers: [{ name: 'client', image: 'rig.test/programs:1', args: ['/client.ts'] }] },
  };
}
