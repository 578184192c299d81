// What the line of progress says about a step of a handover.
import { proxyName, type Step } from '../../core/sidecar/handover/index.ts';

export function stepText(step: Step): string {
  switch (step.kind) {
    case 'start-bridge':
    case 'forbid-start':
      return 'starting the new proxy';
    case 'drain':
    case 'close':
      return 'handing over';
    case 'restart':
      return 'restarting its own proxy';
    case 'end':
      return step.proxy === proxyName ? 'ending its old proxy' : 'ending the second proxy';
    case 'wait':
      return `waiting until ${step.until}`;
    default:
      return step.kind;
  }
}
