// Leaves objects alone that SOPS has encrypted.
import type { Remark } from './mutator.ts';
import type { Subject } from './subject.ts';

/** By default, the checksum of SOPS also covers the values that are not encrypted. */
export function leftEncrypted({ at }: Subject): Remark | undefined {
  if (at('workload', ['sops', 'mac']) === undefined) return undefined;
  return {
    severity: 'warning',
    code: 'encrypted',
    message: 'not changed, because SOPS has encrypted it, and may reject a changed file',
    hint: 'run this after the decryption: sops --decrypt FILE | fairway mutate',
  };
}
