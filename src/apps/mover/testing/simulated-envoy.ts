// An Envoy in a simulated pod: the answers of its admin port, and the status of its container.
import type { ContainerStatus } from '../../../core/sidecar/handover/index.ts';
import type { Faults } from './faults.ts';

export interface Envoy {
  isOpen: boolean;
  readonly isDraining: boolean;
  readonly address: string;
  readonly startedMs: number;
}

const bootMs = 1000;

export function envoyAnswer(
  { address, startedMs, isOpen, isDraining }: Envoy,
  path: string,
  faults: Faults,
  nowMs: number,
): string {
  if (path === '/server_info')
    return JSON.stringify({ node: { metadata: { PROXY_CONFIG: { discoveryAddress: address } } } });
  const { active = 0, pooledUntilMs = 0 } = faults;
  const [host, total] = ['inbound|80||::10.0.0.1:80', Math.floor(Math.min(nowMs, pooledUntilMs) / 10_000)];
  if (path.startsWith('/clusters')) return `${host}::rq_active::${active}\n${host}::rq_total::${total}\n`;
  if (!path.startsWith('/stats') || nowMs - startedMs < bootMs) return '';
  const isNew = address === 'istiod-new:15012';
  const clusters = faults.isRejected === true && isNew ? 'rejected' : 'success';
  const rejected = faults.lacksListener === true && isNew ? 'listener_manager.lds.update_rejected: 1\n' : '';
  const ready = `${rejected}cluster_manager.cds.update_${clusters}: 1\nlistener_manager.lds.update_success: 1\nlistener_manager.workers_started: 1\nserver.live: ${isDraining ? 0 : 1}\nserver.state: 0\n`;
  return isOpen ? ready : `${ready}listener_manager.listener_stopped: 3\n`;
}

export function running(name: string, start: number, image = ''): ContainerStatus {
  return { name, image, containerID: `${name}-${start}`, ready: true, state: { running: {} } };
}

export function unpulled(name: string, reason = 'ErrImagePull'): ContainerStatus {
  return { name, state: { waiting: { reason } } };
}
