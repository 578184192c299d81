// A pod's annotations can name its control plane or its CA. The pod then needs that istiod, whichever revision its proxy has.
import { detachText } from '../std/detach.ts';
import { defaultRevision, labelText } from './labels.ts';
import type { Reader } from './own-proxy.ts';

/** YAML allows quotes, a comment, the sign of a block, an anchor or a tag before a value. */
const beforeValue = /(?:[\s"']|#[^\n]{0,200}\n|[>|&!]\S{0,40}\s){1,80}/.source;
const setting = new RegExp(`\\b(?:discovery_?address|CA_ADDR)["']? ?:${beforeValue}([a-z0-9-]{1,63})[.:]`, 'gi');
const mostServices = 4;

/** The Service of a revision's istiod, as Istio's chart calls it. */
export function istiodService(revision: string): string {
  return revision === defaultRevision ? 'istiod' : `istiod-${revision}`;
}

/** The Services that the annotations name as discoveryAddress or CA_ADDR, such as `istiod-1-25-2`. Undefined if there are none. */
export function namedServicesOf(at: Reader): readonly string[] | undefined {
  const read = (key: string) => labelText(at(['metadata', 'annotations', key]) ?? '');
  const [config, address] = [read('proxy.istio.io/config'), read('sidecar.istio.io/discoveryAddress')];
  if (config === '' && address === '') return undefined;
  const matches = `{discoveryAddress: ${address}}\n${config}`.matchAll(setting).take(mostServices);
  const names = Array.from(matches, ([, name = '']) => detachText(name));
  return names.length === 0 ? undefined : names;
}
