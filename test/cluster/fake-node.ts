// Replaces the node of one pod: reports its containers as running, and answers for its proxies as Envoy and its agent do.
import { bridgePorts, type Pod } from '../../src/core/sidecar/handover/index.ts';
import type { Cluster } from '../../src/ports/cluster.ts';
import type { PodHttp } from '../../src/ports/pod-http.ts';

const ownAdminPort = 15000;
const startedAt = '2026-01-01T00:00:00Z';

export class FakeNode {
  readonly #cluster: Cluster;
  readonly #path: string;
  /** Admin ports of the proxies that accept no connections. */
  readonly #closed = new Set<number>();
  /** Status ports that were asked to end since the last update. A later bridge can have the same one. */
  readonly #ending = new Set<number>();
  /** Names of bridges. */
  readonly #ended = new Set<string>();
  #ownImage: string | undefined;
  #nowMs = Date.now();

  constructor(cluster: Cluster, path: string) {
    this.#cluster = cluster;
    this.#path = path;
  }

  readonly nowMs = (): number => this.#nowMs;

  /** Time passes only here. */
  readonly sleep = async (): Promise<void> => {
    this.#nowMs += 5000;
    await this.update();
  };

  readonly podHttp: PodHttp = async ({ port, path }) => {
    if (path === '/drain_listeners') this.#closed.add(port);
    if (path === '/quitquitquit') this.#ending.add(port);
    if (path === '/server_info') return { status: 200, body: '{}' };
    return { status: 200, body: path.startsWith('/stats') ? this.#stats(port) : '' };
  };

  #stats(port: number): string {
    const updates = 'cluster_manager.cds.update_success: 1\nlistener_manager.lds.update_success: 1\n';
    const stopped = `listener_manager.listener_stopped: ${this.#closed.has(port) ? 1 : 0}\n`;
    return `${updates}${stopped}listener_manager.workers_started: 1\nserver.state: 0\n`;
  }

  /** Writes the status of the pod's containers. A new image restarts the pod's own proxy. */
  async update(): Promise<void> {
    const { spec } = (await this.#cluster.send({ method: 'GET', path: this.#path })).body as Pod;
    const image = spec.initContainers?.[0]?.image;
    if (image !== this.#ownImage) this.#closed.delete(ownAdminPort);
    this.#ownImage = image;
    for (const each of spec.ephemeralContainers ?? [])
      if (this.#ending.has(bridgePorts(each).status)) this.#ended.add(each.name);
    this.#ending.clear();
    const running = { running: { startedAt } };
    const ended = { terminated: { exitCode: 0, startedAt, finishedAt: startedAt } };
    const status = {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: 'True' }],
      containerStatuses: spec.containers.map((each) => statusOf(each, running)),
      initContainerStatuses: spec.initContainers?.map((each) => statusOf(each, running)),
      ephemeralContainerStatuses: spec.ephemeralContainers?.map((each) =>
        statusOf(each, this.#ended.has(each.name) ? ended : running),
      ),
    };
    const contentType = 'application/merge-patch+json';
    const path = `${this.#path}/status`;
    const response = await this.#cluster.send({ method: 'PATCH', path, body: { status }, contentType });
    if (response.status !== 200) throw new Error(JSON.stringify(response.body));
  }
}

function statusOf({ name, image }: { readonly name: string; readonly image?: string }, state: object): object {
  const containerID = `test://${name}/${image}`;
  return { name, image, imageID: '', containerID, ready: true, started: true, restartCount: 0, state };
}
