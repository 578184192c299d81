// The messages and hints for pods that do not move because of the cluster or the rules.
import { describeHold, type Hold, releaseCommand } from '../../core/rollout/hold/index.ts';
import { unreachedHint } from '../../core/rollout/reach/index.ts';
import type { Refusal } from '../../core/sidecar/handover/index.ts';

/** The mover's role lacks a right, or its own policy rejects a request. */
const deniedToMover =
  /User "system:serviceaccount:[^":]*:fairway-mover" cannot|ValidatingAdmissionPolicy 'fairway-mover'/;

/** Adds a hint to the API server's reason for rejecting a dry run. Quotas count new pods of dry runs too. */
export function withWayOut(because: string): Refusal {
  if (/^Pod "[^"]*" is invalid/.test(because))
    return {
      because,
      hint: "check this field in the workload and in the revision's injection template; if new pods are valid, restart the pod instead",
    };
  if (/admission webhook "[^"]*(?:sidecar-injector\.istio\.io|inject\.fairway\.dev)" denied/.test(because))
    return {
      because,
      hint: 'correct this in the workload, and deploy. Do not restart the pod before: the injector would reject its successor',
    };
  if (deniedToMover.test(because))
    return {
      // If two ways are refused, only the hint of the first one is shown.
      because: `${because} (the rights depend on fairway.yml, so apply the mover's manifests again)`,
      hint: 'run `fairway mover manifests`, or upgrade the chart',
    };
  if (!because.includes('exceeded quota'))
    return { because, hint: "ask the cluster's administrator to allow the request, or restart the pod instead" };
  return {
    because,
    hint: 'a dry run creates a new pod; give the quota room for one more pod until the move has ended',
  };
}

export const ofGateway: Refusal = {
  because: 'it belongs to a Gateway, whose pods istiod creates',
  hint: unreachedHint('gateway'),
};

export function held(hold: Hold): Refusal {
  const hint = `leave out --to and --back to follow the hold, or end it: ${releaseCommand(hold.namespace)}`;
  return { because: describeHold(hold), hint };
}

export function retired(revision: string): Refusal {
  return { because: `fairway.yml marks the revision ${revision} as retired`, hint: 'choose another with --to' };
}

export function injectionOff(namespace: string): Refusal {
  return {
    because: `the label istio-injection of namespace ${namespace} switches injection off`,
    hint: 'restart the pod, which removes its proxy, or change that label',
  };
}

export function notServed(revision: string | undefined): Refusal {
  if (revision === undefined) return { because: 'a new pod would get no proxy', hint: 'name the revision with --to' };
  return { because: `no injector serves the revision ${revision}`, hint: '`fairway doctor` lists the injectors' };
}

export function unanswered(reason: string): Refusal {
  return {
    because: `its proxy did not answer: ${reason}`,
    hint: 'try again; if `kubectl port-forward` does not work for this pod either, restart it instead',
  };
}
