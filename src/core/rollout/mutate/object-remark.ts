// Remarks on objects that the mutators do not read.
import type { ManifestObject, ParsedDocument } from '../../formats/manifest/index.ts';
import { readIdentity } from '../../workload/manifests/index.ts';
import { joinedObjects } from './duplicates.ts';
import { type GatewaySetting, gatewayRemark } from './gateway.ts';
import { incompleteObject } from './incomplete.ts';
import type { Remark } from './mutator.ts';
import type { Named } from './named.ts';
import { renderedLabel } from './rendered-label.ts';
import { type RetiredSetting, retiredLabel } from './retired-label.ts';

/** A remark with its object and place. */
export interface PlacedRemark extends Remark, Named {
  readonly document: number;
  /** Of the object in the stream. */
  readonly offset: number;
}

/** The first remark on the object. */
export function objectRemark(
  document: ParsedDocument,
  object: ManifestObject,
  setting: GatewaySetting & RetiredSetting,
): PlacedRemark | undefined {
  const remark =
    joinedObjects(document, object) ??
    incompleteObject(document, object) ??
    gatewayRemark(document, object, setting) ??
    retiredLabel(document, object, setting) ??
    renderedLabel(document, object);
  if (remark === undefined) return undefined;
  const { apiVersion, kind, namespace, name, offset } = readIdentity(document, object);
  return { ...remark, apiVersion, kind: kind || 'object', namespace, name, offset, document: document.number };
}
