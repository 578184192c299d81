// Says which input of an injection template is the same for most pods: everything but the pod, and each of the pod's
// annotations, because most pods have few that a template reads. The rest of a template's output is reused.
import { GoStruct, type SteadyData, type Value } from '../../formats/gotemplate/index.ts';
import { type JsonObject, objectAt, textAt } from '../../std/json.ts';

/** The fields that describe the pod and its owner (see `templateData` in render.ts). */
const podFields = new Set(['TypeMeta', 'DeploymentMeta', 'ObjectMeta', 'Spec']);
const annotationPrefix = 'annotation ';

export const steadyInput: SteadyData = {
  partOf: ([field, member, key]) => {
    if (field === 'ObjectMeta' && member === 'Annotations' && key !== undefined) return annotationPrefix + key;
    return field === undefined || podFields.has(field) ? undefined : field;
  },
  identityOf: (part) => {
    if (!part.startsWith(annotationPrefix)) return (data) => identityOf(fieldOf(data, part));
    const key = part.slice(annotationPrefix.length);
    return (data) => textAt(objectAt((fieldOf(data, 'ObjectMeta') as GoStruct).data as JsonObject, 'annotations'), key);
  },
  lookups: { index: [], isset: [], annotation: ['Annotations'] },
};

function fieldOf(data: Value, name: string): Value {
  return (data as GoStruct).data?.[name] as Value;
}

/** Each pod has its own ProxyConfig, so the text is compared. Values and MeshConfig are shared and never changed. */
function identityOf(value: Value): unknown {
  if (!(value instanceof GoStruct)) return value;
  return Object.isFrozen(value.data) ? value.data : JSON.stringify(value.data);
}
