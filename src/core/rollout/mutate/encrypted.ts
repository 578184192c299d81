// Leaves objects alone that SOPS has encrypted.

import { locate, type ManifestObject, noNode, type ParsedDocument } from '../../formats/manifest/index.ts';
import type { Remark } from './mutator.ts';

/** By default, the checksum of SOPS also covers the values that are not encrypted. A List has one for all items. */
export function leftEncrypted({ tape }: ParsedDocument, { root }: Pick<ManifestObject, 'root'>): Remark | undefined {
  if ([0, root].every((node) => locate(tape, node, ['sops', 'mac']) === noNode)) return undefined;
  return {
    severity: 'warning',
    code: 'encrypted',
    message: 'not changed, because SOPS has encrypted it, and may reject a changed file',
    hint: 'run this after the decryption: sops --decrypt FILE',
  };
}
