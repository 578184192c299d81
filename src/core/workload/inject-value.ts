// Values of `sidecar.istio.io/inject` other than "true" and "false". Istio 1.27 changed what they mean (istio/istio#56737).
import type { Problem } from '../std/errors.ts';
import { isAtLeast } from './istio-version.ts';
import { injectKey } from './labels.ts';
import type { PodFacts } from './pod-facts.ts';

type Metadata = Partial<Pick<PodFacts, 'labels' | 'annotations'>>;

const firstStrictMinor = 27;

/** The value of the pod's label, or else of its annotation, if it is not empty, "true" or "false". */
export function unusualInjectValue({ labels = {}, annotations = {} }: Metadata): string | undefined {
  const value = labels[injectKey] ?? annotations[injectKey] ?? '';
  return ['', 'true', 'false'].includes(value) ? undefined : value;
}

/** Whether an injector of this version follows such a value. Later ones, and those of an unknown version, ignore it. */
export function followsUnusualValues(istioVersion: string | undefined): boolean {
  return istioVersion !== undefined && !isAtLeast(istioVersion, firstStrictMinor);
}

/** What such a value means before Istio 1.27. */
export function meaningOf(value: string): 'true' | 'false' {
  return ['y', 'yes', 'true', 'on'].includes(value.toLowerCase()) ? 'true' : 'false';
}

/** Pods with such a value can gain or lose their sidecar in an upgrade. */
export function injectValueProblem(
  value: string,
): Pick<Problem, 'code' | 'message'> & { readonly severity: 'warning'; readonly hint: string } {
  const meaning = meaningOf(value);
  return {
    code: 'injection-value',
    severity: 'warning',
    message: `${injectKey} is ${JSON.stringify(value.slice(0, 63))}, which means "${meaning}" before Istio 1.${firstStrictMinor}, and is ignored since then`,
    hint: 'write "true" or "false", so that all revisions agree whether its pods get a sidecar',
  };
}
