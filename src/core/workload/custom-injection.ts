// Pods that name other injection templates than Istio's own. Only a dry run shows whether a revision accepts them.
import { detachText } from '../std/detach.ts';
import { type Labels, labelText, templatesKey } from './labels.ts';
import { nativeSidecarKey } from './native-sidecars.ts';
import type { Reader } from './own-proxy.ts';

const stockTemplates: readonly string[] = ['', 'sidecar', 'gateway', 'grpc-agent', 'grpc-simple'];
const longestValue = 300;

/** The annotations that choose the templates and the kind of sidecar. Undefined for all other pods. */
export function customInjectionOf(at: Reader): Labels | undefined {
  const read = (key: string) =>
    detachText(labelText(at(['metadata', 'annotations', key]) ?? '').slice(0, longestValue));
  if (stockTemplates.includes(read(templatesKey))) return undefined;
  const kind = read(nativeSidecarKey);
  return { [templatesKey]: read(templatesKey), ...(kind !== '' && { [nativeSidecarKey]: kind }) };
}
