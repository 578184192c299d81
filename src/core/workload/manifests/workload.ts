// One workload of a manifest: its identity, and what the inventory of `plan` needs.
import {
  childOf,
  isMap,
  isTrue,
  locate,
  type ManifestObject,
  noNode,
  numberAt,
  type ParsedDocument,
  readValue,
  startOf,
  stringMap,
  type Tape,
  textAt,
} from '../../formats/manifest/index.ts';
import { type JsonObject, textAt as memberText, nameOf, withoutUndefined } from '../../std/json.ts';
import { pointerSegments } from '../../std/json-pointer.ts';
import {
  controllerReference,
  forwardsHooks,
  isFinished,
  type KindRule,
  type Labels,
  type PodFacts,
  pinnedImage,
  podFacts,
  qualifiedKind,
  type Rejection,
  rejectionsOf,
  type Selector,
  workloadSelector,
} from '../index.ts';

export interface Identity {
  readonly apiVersion: string;
  readonly kind: string;
  /** Undefined if the manifest names none. */
  readonly namespace: string | undefined;
  readonly name: string;
  /** True where `metadata.name` is missing and `name` is `generateName`. */
  readonly generated: boolean;
  /** JSON pointer to the pod template; '' for a pod. */
  readonly template: string;
  /** Offset of the object in the stream; `placeOf` turns it into a line. */
  readonly offset: number;
  readonly document: number;
}

export interface Workload extends Identity {
  readonly labels: Labels;
  /** The object that controls it, if a cluster created it for that. */
  readonly controller: (Pick<Identity, 'kind' | 'name'> & { readonly qualifiedKind?: string }) | undefined;
  /** The pod template, or the pod itself; undefined if there is no template. */
  readonly pod: PodTemplate | undefined;
  /** Undefined for a pod. */
  readonly selector: Selector | undefined;
  /** spec.replicas, or the parallelism of a Job, if it is a number. */
  readonly replicas: number | undefined;
  /** spec.strategy.type or spec.updateStrategy.type. */
  readonly strategy: string | undefined;
  /** spec.updateStrategy.rollingUpdate.partition */
  readonly partition: number | undefined;
  /** spec.paused is true. */
  readonly isPaused: boolean;
  /** A Job or a pod that has ended, in objects that kubectl printed. */
  readonly isFinished: boolean;
}

export interface PodTemplate extends PodFacts {
  /** spec.terminationGracePeriodSeconds, if it is a number. */
  readonly graceSeconds: number | undefined;
  readonly pinnedImage: string | undefined;
  readonly forwardsHooks?: true;
  readonly rejections?: readonly Rejection[];
}

/** `namespace/kind/name`; an unknown namespace is left empty. */
export function workloadKey(workload: Pick<Workload, 'namespace' | 'kind' | 'name'>): string {
  return `${workload.namespace ?? ''}/${workload.kind}/${workload.name}`;
}

/** Changes `shop/ReplicationController/web-3` to `shop/DeploymentConfig/web`, which may be its owner. Returns other keys unchanged. */
export function deploymentConfigKey(key: string): string {
  return key.replace(/\/ReplicationController\/(.+)-\d+$/, '/DeploymentConfig/$1');
}

/** Whether a Rollout uses the pod template of another workload. Argo rejects such a Rollout if its own template has labels or annotations. */
export function hasTemplateElsewhere(kind: string, at: (path: readonly string[]) => unknown): boolean {
  return kind === 'Rollout' && typeof at(['spec', 'workloadRef', 'name']) === 'string';
}

/** `rule` says where the pod template is; without it, it is ''. */
export function readIdentity({ tape, number }: ParsedDocument, object: ManifestObject, rule?: KindRule): Identity {
  const metadata = childOf(tape, object.root, 'metadata');
  const name = textAt(tape, metadata, 'name');
  return {
    apiVersion: object.apiVersion ?? '',
    kind: object.kind ?? '',
    // The API server treats an empty namespace as a missing one.
    namespace: textAt(tape, metadata, 'namespace') || undefined,
    name: name ?? textAt(tape, metadata, 'generateName') ?? '',
    generated: name === undefined,
    template: rule?.template ?? '',
    offset: startOf(tape, object.root),
    document: number,
  };
}

export function readWorkload(document: ParsedDocument, object: ManifestObject, rule: KindRule): Workload {
  const { tape } = document;
  const spec = childOf(tape, object.root, 'spec');
  const selector = childOf(tape, spec, 'selector');
  return {
    ...readIdentity(document, object, rule),
    labels: stringMap(tape, locate(tape, object.root, ['metadata', 'labels'])),
    controller: readController(tape, locate(tape, object.root, ['metadata', 'ownerReferences'])),
    pod: readTemplate(tape, locate(tape, object.root, pointerSegments(rule.template))),
    selector: rule.template === '' || selector === noNode ? undefined : workloadSelector(readValue(tape, selector)),
    replicas: numberAt(tape, spec, 'replicas') ?? numberAt(tape, spec, 'parallelism'),
    strategy:
      textAt(tape, childOf(tape, spec, 'updateStrategy'), 'type') ??
      textAt(tape, childOf(tape, spec, 'strategy'), 'type'),
    partition: numberAt(tape, childOf(tape, childOf(tape, spec, 'updateStrategy'), 'rollingUpdate'), 'partition'),
    isPaused: isTrue(tape, childOf(tape, spec, 'paused')),
    isFinished: isFinished(object.kind ?? '', statusOf(tape, object.root)),
  };
}

function statusOf(tape: Tape, root: number): unknown {
  const status = childOf(tape, root, 'status');
  return status === noNode ? undefined : readValue(tape, status);
}

function readController(tape: Tape, ownerReferences: number): Workload['controller'] {
  if (ownerReferences === noNode) return undefined;
  const reference = controllerReference({ ownerReferences: readValue(tape, ownerReferences) } as JsonObject);
  if (reference === undefined) return undefined;
  const kind = memberText(reference, 'kind') ?? '';
  const qualified = qualifiedKind({ apiVersion: memberText(reference, 'apiVersion'), kind });
  return { kind, name: nameOf(reference), ...(qualified && { qualifiedKind: qualified }) };
}

function readTemplate(tape: Tape, template: number): PodTemplate | undefined {
  if (template === noNode || !isMap(tape, template)) return undefined;
  const at = (path: readonly string[]): unknown => {
    const node = locate(tape, template, path);
    return node === noNode ? undefined : readValue(tape, node);
  };
  return {
    ...podFacts(at),
    pinnedImage: pinnedImage(at),
    ...withoutUndefined({ rejections: rejectionsOf(at), forwardsHooks: forwardsHooks(at) || undefined }),
    graceSeconds: numberAt(tape, childOf(tape, template, 'spec'), 'terminationGracePeriodSeconds'),
  };
}
