// Remarks on Gateways of the Gateway API. Their own label decides about their revision, and `mutate` does not change it: an older istiod would
// then send the running pods an empty configuration.
import { type ManifestObject, type ParsedDocument, readValue } from '../../formats/manifest/index.ts';
import { asObject, textAt } from '../../std/json.ts';
import { hasVersion } from '../../std/revision-name.ts';
import {
  ignoresOtherGateways,
  isIstioGateway,
  manualGatewayOf,
  manualGatewayText,
  revisionKey,
  versionOfRevision,
} from '../../workload/index.ts';
import { gatewayOutage } from '../reach/index.ts';
import type { Remark } from './mutator.ts';
import type { RevisionOf } from './mutators/revision-label.ts';

export interface GatewaySetting {
  readonly revisionOf?: RevisionOf | undefined;
  /** For manifests that name no namespace. */
  readonly namespace?: string | undefined;
}

/** Undefined for every other object, and for a Gateway that is on the revision of its namespace. */
export function gatewayRemark(
  document: ParsedDocument,
  object: ManifestObject,
  { revisionOf, namespace: usual }: GatewaySetting,
): Remark | undefined {
  if (object.kind !== 'Gateway' || revisionOf === undefined) return undefined;
  const value = asObject(readValue(document.tape, object.root));
  const metadata = asObject(value['metadata']);
  const assignment = isIstioGateway(value) ? revisionOf(textAt(metadata, 'namespace') || usual) : undefined;
  const label = textAt(asObject(metadata['labels']), revisionKey);
  if (assignment?.kind !== 'assigned' || assignment.revision === label) return undefined;
  return (manualGatewayOf(value) === undefined ? remarkOf : manualRemarkOf)(label, assignment.revision);
}

/** Without a label, the revision of the Gateway is not known here. */
function manualRemarkOf(label: string | undefined, revision: string): Remark | undefined {
  if (!ignoresOtherGateways(versionOfRevision(revision))) return undefined;
  const { message, hint } = manualGatewayText(revision);
  const first = label === undefined ? `label the Gateway with its present revision. If that is not ${revision}: ` : '';
  return { severity: 'warning', code: 'gateway-revision', message, hint: first + hint };
}

function remarkOf(label: string | undefined, revision: string): Remark {
  const code = 'gateway-revision';
  if (label !== undefined && hasVersion(label))
    return {
      severity: 'warning',
      code,
      message: `istiod creates the pods of this Gateway, and its label ${revisionKey} keeps them on ${label}`,
      hint: `set the label to ${revision} before you remove ${label}. ${gatewayOutage}`,
    };
  const decides =
    label === undefined ? 'the label of its namespace, or else the tag default,' : `the revision tag ${label}`;
  return {
    severity: 'note',
    code,
    message: `istiod creates the pods of this Gateway, and ${decides} decides about their revision`,
  };
}
