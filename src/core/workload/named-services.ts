// A pod's annotations can name its control plane or its CA. The pod then needs that istiod, whichever revision its proxy has.
import { detachText } from '../std/detach.ts';
import { defaultRevision, labelText } from './labels.ts';
import type { Reader } from './own-proxy.ts';

/** YAML allows quotes, a comment, the sign of a block, an anchor or a tag before a value. */
const beforeValue = /(?:[\s"']|#[^\n]{0,200}\n|[>|&!]\S{0,40}\s){1,80}/.source;
const service = new RegExp(`^${beforeValue}([a-z0-9-]{1,63})[.:]`, 'i');
const setting = /\b(?:discovery_?address|CA_ADDR)["']? ?:/gi;
/** Limits the work: a tenant can write thousands of settings, and `service` can scan 16,000 characters after each. */
const mostSettings = 8;

/** The Service of a revision's istiod, as Istio's chart calls it. */
export function istiodService(revision: string): string {
  return revision === defaultRevision ? 'istiod' : `istiod-${revision}`;
}

/** The Services that the annotations name as discoveryAddress or CA_ADDR, such as `istiod-1-25-2`. Undefined if there are none. */
export function namedServicesOf(at: Reader): readonly string[] | undefined {
  const read = (key: string) => labelText(at(['metadata', 'annotations', key]) ?? '');
  const [config, address] = [read('proxy.istio.io/config'), read('sidecar.istio.io/discoveryAddress')];
  if (config === '' && address === '') return undefined;
  const text = `{discoveryAddress: ${address}}\n${config}`;
  const settings = text.matchAll(setting).take(mostSettings).toArray();
  const names = settings.flatMap(({ 0: key, index }) => {
    const name = service.exec(text.slice(index + key.length))?.[1];
    return name === undefined ? [] : [detachText(name)];
  });
  return names.length === 0 ? undefined : names;
}
