// Moves Deployments from one revision to the other under load, by roll-outs, and counts the lost calls. Several cells move at
// the same time, as in a fleet. The caller has set up injector and agent before.
import { kubectl, until } from '../../cluster/kube.ts';
import { type Cell, cellName, profileOf } from './cells.ts';
import { client, namespace, type Revision, revisions, rolledOut } from './cluster.ts';
import { endOfLoad, startLoad, stopLoad } from './load.ts';
import { application, newRepository, type Repository } from './repository.ts';

export interface Loss {
  readonly sent: number;
  /** One line per lost call, with time and reason. */
  readonly lost: readonly string[];
  readonly rollOutSeconds: number;
}

export interface RollOuts {
  readonly cells: readonly Cell[];
  /** Seconds of the mutator `shutdown-guard`; undefined means without it. */
  readonly guardSeconds: number | undefined;
  /** Number of moves, alternately to the newer and the older revision. */
  readonly rounds: number;
  /** Factors for a cell's minimum number of calls and for its calls per second. */
  readonly share?: { readonly least: number; readonly pace: number };
  /** The pods of each cell; 3 by default. */
  readonly replicas?: number;
  readonly onRound?: (losses: readonly Loss[]) => void;
}

interface Report {
  readonly pod: string;
  readonly calls: number;
  readonly failed: readonly string[];
}

const usualReplicas = 3;
const fullLoad = { least: 1, pace: 1 };

/** The losses of each cell, one list per round. The client must already run. */
export async function rollOutUnderLoad(wanted: RollOuts): Promise<readonly (readonly Loss[])[]> {
  const repository = newRepository(wanted.cells.map((cell) => manifestOf(cell, wanted.replicas ?? usualReplicas)));
  const names = wanted.cells.map(cellName);
  try {
    const [from, to] = revisions;
    repository.write('fairway.yml', fleetFile(wanted));
    await move(repository, names, from);
    const rounds: (readonly Loss[])[] = [];
    while (rounds.length < wanted.rounds) {
      const losses = await round(wanted, repository, rounds.length % 2 === 0 ? to : from);
      rounds.push(losses);
      wanted.onRound?.(losses);
    }
    return rounds;
  } finally {
    kubectl(['-n', namespace, 'delete', 'deployment,service', ...names, '--ignore-not-found', '--wait=false']);
    repository.remove();
  }
}

/** The fairway.yml that `fairway mutate` reads. */
function fleetFile({ guardSeconds }: RollOuts): string {
  const guard = guardSeconds === undefined ? '' : `mutators: {shutdown-guard: {seconds: ${guardSeconds}}}\n`;
  return `kubernetes: "1.37"\n${guard}`;
}

async function round(
  { cells, share = fullLoad, replicas = usualReplicas }: RollOuts,
  repository: Repository,
  to: Revision,
): Promise<readonly Loss[]> {
  const reported = (await client<readonly Report[]>('/reports')).length;
  await Promise.all(cells.map((cell) => startCell(cell, share)));
  const rollOutSeconds = await move(repository, cells.map(cellName), to);
  for (const cell of cells) await stopLoad(cellName(cell));
  const reports = (await client<readonly Report[]>('/reports')).slice(reported);
  const losses: Loss[] = [];
  for (const cell of cells) {
    const { sent, lost } = await endOfLoad(cellName(cell));
    const calls = callsOf(cell, reports, replicas);
    losses.push({ sent: sent + calls.made, lost: [...lost, ...calls.lost], rollOutSeconds });
  }
  return losses;
}

async function startCell(cell: Cell, share: Required<RollOuts>['share']): Promise<void> {
  const { kind, path, ...full } = profileOf(cell.application);
  const name = cellName(cell);
  const url = `${kind === 'websocket' ? 'ws' : 'http'}://${name}${path}`;
  const least = Math.round(full.least * share.least);
  await startLoad({ name, kind, url, perSecond: full.perSecond * share.pace, least });
}

/** Moves all Deployments at the same time and waits until no pod of another revision is left. */
async function move(repository: Repository, names: readonly string[], to: Revision): Promise<number> {
  repository.write('rollouts.yml', `production: {${to}: 100}\n`);
  const startedMs = performance.now();
  await repository.deploy();
  rolledOut(...names);
  // Each check starts kubectl, which takes CPU time from the draining pods.
  await until('the old pods are gone', () => revisionsOf(names).every((revision) => revision === to), 500);
  return Math.round((performance.now() - startedMs) / 1000);
}

/** The calls that the application made itself. A pod without a report counts as a lost call. */
function callsOf(
  cell: Cell,
  reports: readonly Report[],
  replicas: number,
): { readonly made: number; readonly lost: readonly string[] } {
  if (cell.application !== 'call-out') return { made: 0, lost: [] };
  const cellReports = reports.filter(({ pod }) => pod.startsWith(`${cellName(cell)}-`));
  const missing = Array.from(
    { length: Math.max(0, replicas - cellReports.length) },
    () => 'a pod did not report its calls; its grace period may have ended',
  );
  return {
    made: cellReports.reduce((sum, { calls }) => sum + calls, 0),
    lost: [...cellReports.flatMap(({ pod, failed }) => failed.map((why) => `${pod}: ${why}`)), ...missing],
  };
}

function manifestOf(cell: Cell, replicas: number): string {
  const { kind, env, graceSeconds } = profileOf(cell.application);
  return application({
    name: cellName(cell),
    replicas,
    annotations: {
      'sidecar.istio.io/nativeSidecar': String(cell.sidecar === 'native'),
      'traffic.sidecar.istio.io/excludeOutboundPorts': '9000', // reports bypass the proxy
      'sidecar.istio.io/proxyCPU': '25m', // so that all pods fit on a node with two cores
    },
    env,
    ...(kind === 'http2' ? { protocol: kind } : {}),
    ...(graceSeconds === undefined ? {} : { graceSeconds }),
  });
}

/** The revision labels of all existing pods. */
function revisionsOf(names: readonly string[]): readonly string[] {
  const path = String.raw`jsonpath={range .items[*]}{.metadata.labels.istio\.io/rev}{"\n"}{end}`;
  return kubectl(['-n', namespace, 'get', 'pods', '-l', `app in (${names.join(', ')})`, '-o', path])
    .split('\n')
    .filter((line) => line !== '');
}
