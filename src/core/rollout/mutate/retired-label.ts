// Warns of Namespaces and Gateways whose own label names a retired revision. `mutate` does not change these labels.
import { type ManifestObject, type ParsedDocument, readValue } from '../../formats/manifest/index.ts';
import { asObject, objectAt } from '../../std/json.ts';
import { isIstioGateway, requestedByNamespace, revisionKey, textMap } from '../../workload/index.ts';
import type { Remark } from './mutator.ts';

export interface RetiredSetting {
  readonly isRetired?: ((revision: string) => boolean) | undefined;
}

export function retiredLabel(
  { tape }: ParsedDocument,
  { kind, root }: ManifestObject,
  { isRetired }: RetiredSetting,
): Remark | undefined {
  if (isRetired === undefined || (kind !== 'Namespace' && kind !== 'Gateway')) return undefined;
  const value = asObject(readValue(tape, root));
  if (kind === 'Gateway' && !isIstioGateway(value)) return undefined;
  const labels = textMap(objectAt(value, 'metadata')['labels']);
  const revision = kind === 'Namespace' ? requestedByNamespace(labels) : labels[revisionKey];
  if (revision === undefined || revision !== labels[revisionKey] || !isRetired(revision)) return undefined;
  const message = `its label ${revisionKey} names the retired revision ${revision}`;
  return { severity: 'warning', code: 'revision-in-use', message, hint: 'change the label yourself' };
}
