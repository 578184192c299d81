// Estimates how large a custom resource is in etcd.
import { encodeUtf8 } from './utf8.ts';

/** The most bytes of this JSON after the API server has encoded it again. Go writes some characters as six bytes, such as `\u003c`. */
export function storedBytes(json: string): number {
  const plain = json.replace(/[<>&\u2028\u2029]+/g, '');
  return encodeUtf8(plain).length + 6 * (json.length - plain.length);
}
