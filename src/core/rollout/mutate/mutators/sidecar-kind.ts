// Warns of a template whose pods do not work with the kind of sidecar of its new revision. Krispr does not help them, because their label is current.
import { isNativeByDefault, keptSidecarKind, nativeSidecarKey, revisionKey } from '../../../workload/index.ts';
import type { Remark } from '../mutator.ts';
import { type Subject, textOf } from '../subject.ts';

/** By reason: whether pods need a native sidecar, what the template has, and what happens with the other kind. */
const reasons = {
  injected: [false, 'its template contains a classic proxy', 'its pods keep the old image and control plane'],
  hook: [false, 'its container istio-proxy has a preStop hook without exec', 'the API server rejects its pods'],
  native: [true, 'its istio-proxy is an init container', 'the API server rejects its pods'],
  job: [true, 'its pods belong to Jobs', 'the proxy keeps them running, so no Job completes'],
} as const;

interface Setting {
  readonly revision: string;
  readonly versionOf: (revision: string) => string | undefined;
  readonly kubernetesMinor: number | undefined;
}

export function sidecarKindRemarks(
  { at }: Pick<Subject, 'at'>,
  { revision, versionOf, kubernetesMinor }: Setting,
): readonly Remark[] {
  const label = textOf(at('template', ['metadata', 'labels', revisionKey])) ?? '';
  if (label === revision) return [];
  const [from, to] = [versionOf(label), versionOf(revision)];
  const reason = keptSidecarKind((path) => at('template', path), { from, to, kubernetesMinor });
  if (reason === undefined) return [];
  const [needsNative, has, result] = reasons[reason];
  if (needsNative === isNativeByDefault(to, kubernetesMinor)) return [];
  // Such a template works on an older istiod only with ENABLE_NATIVE_SIDECARS, which the next one probably has too.
  if (needsNative && (from === undefined || !isNativeByDefault(from, kubernetesMinor))) return [];
  const message = `${has}; if ${revision} injects ${needsNative ? 'classic' : 'native'} sidecars, ${result}`;
  const hint = `${reason === 'injected' ? 'inject it after this step, or ' : ''}annotate the template with ${nativeSidecarKey}: "${needsNative}"`;
  return [{ severity: 'warning', code: 'sidecar-kind', message, hint }];
}
