// What can go wrong in a pod because of its bridge.
import type { Problem } from '../../std/errors.ts';
import { podOwnerKey } from '../../workload/index.ts';
import { newBridgePorts, nextBridgeName } from './bridge-ports.ts';
import { type RollOut, rollOutHint } from './outdated-template.ts';
import { bridgePrefix, hasRunningBridge, isPodReady, type Pod } from './pod.ts';
import { backOffObstacle, lastingObstacle } from './restart-obstacle.ts';

interface Spec {
  readonly ephemeralContainers?: readonly { readonly name: string }[] | undefined;
}

/** @param spec without the ephemeral containers that have ended */
export function bridgeRisks({ ephemeralContainers = [] }: Spec): readonly Problem[] {
  const index = ephemeralContainers.findIndex(({ name }) => name.startsWith(bridgePrefix));
  if (index === -1) return [];
  return [
    {
      code: 'proxy-stops-first',
      severity: 'warning',
      path: `spec.ephemeralContainers[${index}]`,
      message:
        'a second proxy of `fairway move` serves the pod. The kubelet signals it at the same time as the application, so requests may fail at the end of a long shutdown',
      hint: 'run `fairway move` again: it ends the second proxy, or says why that has to stay',
    },
  ];
}

interface Move {
  readonly namespace: string;
  readonly image: string;
  /** Without it, the kubelet's back-off does not count. */
  readonly nowMs?: number | undefined;
  readonly rollOut?: RollOut;
}

/** A warning if the bridge will stay after a move to this image. `obstacle` is a reason outside the pod. */
export function stayingBridge(pod: Pod, move: Move, obstacle?: string): readonly Problem[] {
  const { namespace, image, nowMs, rollOut = {} } = move;
  const path = `${namespace}/${podOwnerKey(pod.metadata)}`;
  const warn = (message: string, hint: string): readonly Problem[] => [
    { code: 'bridge-stays', severity: 'warning', path, message, hint },
  ];
  if (rollOut.obstacle) return warn(`a second proxy would stay, because ${rollOut.obstacle}`, rollOutHint);
  // The warning names the whole workload. Its ready pods must not be deleted during a roll-out.
  const restarted = isPodReady(pod) ? 'the pod' : 'the pods that are not ready';
  const lasting = lastingObstacle(pod, image) ?? obstacle;
  if (lasting !== undefined)
    return warn(
      `a second proxy would stay until the pod is replaced, because ${lasting}`,
      rollOut.isOutdated === true ? rollOutHint : `restart ${restarted} instead: ${noRestart}`,
    );
  // An unfinished move may need no further restart.
  const passing = nowMs === undefined || hasRunningBridge(pod) ? undefined : backOffObstacle(pod, image, nowMs);
  return passing === undefined
    ? []
    : warn(`a second proxy would stay, because ${passing}`, `wait that long if you can: ${noRestart}`);
}

const noRestart = 'the kubelet does not restart a second proxy that crashes';

/** A warning if the kernel may give the status port of the next bridge to an outgoing connection. It does not detect a range that an init container sets. */
export function portRisks(pod: Pod, namespace: string): readonly Problem[] {
  const { status: port } = newBridgePorts(pod, nextBridgeName(pod));
  const includesPort = (sysctl: string): boolean => rangesInclude(sysctlOf(pod, `net.ipv4.${sysctl}`), port);
  if (!includesPort('ip_local_port_range') || includesPort('ip_local_reserved_ports')) return [];
  const message = `net.ipv4.ip_local_port_range includes port ${port}, which the second proxy needs. If a connection has that port, an upgrade fails and a rollback can lose requests`;
  const hint = 'add 15000-15299 to the sysctl net.ipv4.ip_local_reserved_ports of new pods; repeat a move that fails';
  return [
    { code: 'port-in-range', severity: 'warning', path: `${namespace}/${podOwnerKey(pod.metadata)}`, message, hint },
  ];
}

/** Kubernetes also accepts slashes in the name. */
function sysctlOf({ spec }: Pod, name: string): string {
  return spec.securityContext?.sysctls?.find((each) => each.name.replaceAll('/', '.') === name)?.value ?? '';
}

/** @param ranges such as `1024 65535` or `8080,15000-15299` */
function rangesInclude(ranges: string, port: number): boolean {
  return ranges.split(',').some((range) => {
    const [first = 0, last = first] = range.match(/\d+/g)?.map(Number) ?? [];
    return first <= port && port <= last;
  });
}

/** A bridge stays in the pod's spec after its end, and the API server creates no pod with an ephemeral container. */
export function backupRisks({ metadata, spec: { volumes = [] } }: Pod): readonly Problem[] {
  const hasClaim = volumes.some(({ persistentVolumeClaim }) => persistentVolumeClaim !== undefined);
  if (!hasClaim && metadata.annotations?.['backup.velero.io/backup-volumes'] === undefined) return [];
  const message =
    'a backup of a moved pod cannot be restored as it is, so Velero would not restore the files of its volumes';
  const hint = 'remove spec.ephemeralContainers when you restore the pod; the reference of `fairway move` shows how';
  return [{ code: 'restore-fails', severity: 'warning', message, hint }];
}
