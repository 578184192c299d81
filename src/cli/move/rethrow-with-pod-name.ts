// Names the pod for which a webhook has failed. The webhook may be down, but istiod also fails for single pods with invalid annotations.
import { isWebhookFailure } from '../../apps/mover/new-pod.ts';
import type { Pod } from '../../core/sidecar/handover/index.ts';
import { TransientError } from '../../core/std/errors.ts';

export function rethrowWithPodName({ metadata: { name } }: Pod): (cause: unknown) => never {
  return (cause) => {
    if (!isWebhookFailure(cause)) throw cause;
    const hint = `check that the webhook runs. If it fails only for ${name}, correct that pod's annotations, or choose other pods with -l`;
    throw new TransientError(`${name}: ${cause.message}`, { cause, hint });
  };
}
