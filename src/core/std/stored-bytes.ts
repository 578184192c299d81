// Estimates how large a custom resource is in etcd.

/** The most bytes of this JSON after the API server has encoded it again. Go writes `<`, `>` and `&` as six bytes, and no character needs more. */
export function storedBytes(json: string): number {
  const plain = json.replace(/[<>&\u0080-\uffff]+/g, '').length;
  return plain + 6 * (json.length - plain);
}
