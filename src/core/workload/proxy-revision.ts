// The revision of the proxy that runs in a pod. The pod's label may differ from it: it can name a revision tag.
import { asList, objectAt, parseObject, textAt } from '../std/json.ts';
import { maxRevisionLength, revisionNameProblem } from '../std/revision-name.ts';
import { defaultRevision, injectionStatusKey, injectKey, type Labels, revisionKey } from './labels.ts';
import { proxyName } from './own-proxy.ts';

/** Annotation with the record of `fairway move`: the proxy that replaced the injected one. */
export const movedProxyKey = 'fairway.dev/moved-proxy';

/** Annotation of the mover. `moving`: its move has begun. `bridged`: the move has ended, but the pod's own proxy still has to restart. */
export const moverKey = 'fairway.dev/mover';

/** Label of the gateways that istiod creates. */
export const managedGatewayKey = 'gateway.istio.io/managed';

interface PodMetadata {
  readonly labels?: Labels | undefined;
  readonly annotations?: Labels | undefined;
}

/**
 * Undefined if the pod has no proxy. No injector adds the proxies of ztunnel and of the gateways that istiod creates. Their templates switch
 * injection off, and write the annotation `istio.io/rev` (charts ztunnel and istio-discovery, files/kube-gateway.yaml).
 */
export function proxyRevision(pod: PodMetadata): string | undefined {
  const { labels = {}, annotations = {} } = pod;
  if (labels[managedGatewayKey] !== undefined) return annotations[revisionKey];
  const injected = revisionIn(annotations[movedProxyKey]) ?? injectedRevision(pod);
  const hasOptedOut = (labels[injectKey] ?? annotations[injectKey]) === 'false';
  return injected ?? (hasOptedOut ? (annotations[revisionKey] ?? unannotatedRevision(labels)) : undefined);
}

/** The revision that a pod leaves in an unfinished move. Its record names the next one before that proxy has started. */
export function revisionBeforeMove({ annotations = {} }: PodMetadata): string | undefined {
  const record = parseObject(annotations[movedProxyKey] ?? '') ?? {};
  if (textAt(record, 'call') === undefined) return undefined;
  return textAt(objectAt(record, 'previous'), 'revision') ?? textAt(objectAt(record, 'from'), 'revision') ?? '';
}

/**
 * The injected revision, if the pod still needs its control plane. A moved pod renews its certificates there, unless it has a separate CA.
 * Until its move has finished, its old proxy may run.
 */
export function neededFirstRevision(pod: PodMetadata): string | undefined {
  const { annotations = {} } = pod;
  const record = parseObject(annotations[movedProxyKey] ?? '') ?? {};
  const hasFinished = textAt(record, 'call') === undefined && annotations[moverKey] === undefined;
  const hasSeparateCa = textAt(objectAt(record, 'from'), 'separateCa') !== undefined;
  return hasFinished && hasSeparateCa ? undefined : injectedRevision(pod);
}

/** ztunnel has no annotation in the default revision, nor have the gateways of an older istioctl. The label alone does not show a proxy: istiod has it too. */
function unannotatedRevision(labels: Labels): string | undefined {
  const isGateway = labels['operator.istio.io/component']?.endsWith('gressGateways') === true;
  return isGateway || labels['app'] === 'ztunnel' ? (labels[revisionKey] ?? defaultRevision) : undefined;
}

/** The revision whose injector added the proxy. '' is the control plane without a revision name. */
export function injectedRevision({ annotations = {} }: PodMetadata): string | undefined {
  const status = parseObject(annotations[injectionStatusKey] ?? '');
  return status && (textAt(status, 'revision') ?? '');
}

/** Reads the injector's annotation. Undefined if the pod has no sidecar. */
export function hasNativeSidecar(pod: PodMetadata): boolean | undefined {
  const status = shortStatus(pod);
  const list = ['initContainers', 'containers'].find((key) => asList(status[key]).includes(proxyName));
  return list === undefined ? undefined : list === 'initContainers';
}

/** Whether Istio's CNI plugin has set the pod's traffic rules, rather than an init container. Undefined if the annotation shows neither. */
export function usesCniPlugin(pod: PodMetadata): boolean | undefined {
  const names = asList(shortStatus(pod)['initContainers']);
  return names.includes('istio-init') ? false : names.includes('istio-validation') || undefined;
}

function shortStatus({ annotations = {} }: PodMetadata) {
  return parseObject(annotations[injectionStatusKey]?.slice(0, maxStatusLength) ?? '') ?? {};
}

/** Limits the time for a hostile pod. Injectors write about 300 characters. */
const maxStatusLength = 8192;

/** The name that labels, rollouts.yml and messages use for a revision, which may be ''. */
export function revisionName(revision: string): string {
  return revision === '' ? defaultRevision : revision;
}

/** As `revisionName`, or else `unknown`: the owner of a pod can write any text into its annotations. */
export function validRevisionName(revision: string): string {
  const name = revisionName(revision);
  return name.length <= maxRevisionLength && revisionNameProblem(name) === undefined ? name : 'unknown';
}

function revisionIn(json: string | undefined): string | undefined {
  return textAt(parseObject(json ?? '') ?? {}, 'revision');
}
