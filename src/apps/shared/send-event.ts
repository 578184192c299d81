// Writes a Kubernetes Event. One that cannot be written is dropped, because the log has the same message.
import { escapeControls } from '../../core/std/escape-controls.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import type { Log } from '../../ports/log.ts';

export interface EventSource {
  readonly cluster: ApiServer;
  readonly nowMs: () => number;
  /** This replica's name. */
  readonly instance: string;
  readonly log: Log;
}

interface Event {
  readonly component: 'krispr' | 'mover';
  readonly action: string;
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly message: string;
  /** `kubectl describe` shows only Events with the object's uid. */
  readonly regarding: {
    readonly kind: string;
    readonly namespace: string;
    readonly name: string;
    readonly uid?: string | undefined;
  };
}

/** API servers reject a note of more than 1,024 bytes. */
const maxNoteLength = 1024;

export async function sendEvent(
  { cluster, nowMs, instance, log }: EventSource,
  { component, message, ...fields }: Event,
): Promise<void> {
  const [{ namespace }, reason] = [fields.regarding, fields.reason];
  const body = {
    apiVersion: 'events.k8s.io/v1',
    kind: 'Event',
    metadata: { generateName: `fairway-${component}-`, namespace },
    eventTime: new Date(nowMs()).toISOString().replace('Z', '000Z'),
    reportingController: `fairway.dev/${component}`,
    reportingInstance: instance,
    note: escapeControls(message).slice(0, maxNoteLength),
    ...fields,
  };
  const path = `/apis/events.k8s.io/v1/namespaces/${namespace}/events`;
  try {
    const { status } = await cluster.send({ method: 'POST', path, body });
    if (status >= 300) log.debug({ status, namespace, reason }, 'the API server rejected an Event');
  } catch (error) {
    log.debug({ error: String(error), namespace, reason }, 'cannot send an Event');
  }
}
