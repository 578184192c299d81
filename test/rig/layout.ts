// The rig's folders, ports and addresses. All of them are on this machine: on the loopback interface or on the rig's
// bridge.
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';

const home = import.meta.dirname;
const { env } = process;
const isRoot = process.getuid?.() === 0;
const runBase = isRoot ? '/run/fairway' : join(env['XDG_RUNTIME_DIR'] ?? tmpdir(), 'fairway');
const run = env['RIG_RUN'] ?? join(runBase, 'rig');

export const layout = {
  goModule: join(home, '..'),
  /** Builds and downloads; safe to delete. */
  cache: join(env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'fairway', 'rig'),
  /** Process ids, logs, keys, sockets of the running cluster; `down` removes it. */
  run,
  /**
   * containerd's images and snapshots; `down` removes it. It is not below /run, because some file systems there do not
   * support overlays.
   */
  data: env['RIG_DATA'] ?? '/var/tmp/fairway-rig',
  pids: join(run, 'pid'),
  logs: join(run, 'log'),
  kubeconfig: join(run, 'kubeconfig'),
  containerdSocket: join(run, 'containerd.sock'),
} as const;

/** Below 100; different for each rig on a machine. */
const number = Number(env['RIG_NUMBER'] ?? 0);

export const network = {
  bridge: `fairway${number}`,
  /** The address of the bridge and the node, and of the API server if there is a bridge. */
  host: `10.245.${number}.1`,
  pods: `10.245.${number}.0/24`,
  firstPod: `10.245.${number}.40`,
  /** The prefix of the istiods' addresses, which start at .10. Without a bridge it is `loopback`. */
  prefix: `10.245.${number}`,
  loopback: `127.100.${number}`,
  services: `10.${97 + number}.0.0/16`,
  apiPort: Number(env['RIG_API_PORT'] ?? 26_443),
  /** etcd's peer port is the next one. */
  etcdPort: Number(env['RIG_ETCD_PORT'] ?? 23_790),
} as const;

export const nodeName = 'rig';
