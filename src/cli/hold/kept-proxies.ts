// The workloads whose new pods keep their proxy, or a part of it, during a hold.
import type { Hold } from '../../core/rollout/hold/index.ts';
import { pinnedProblems, unreachedHint } from '../../core/rollout/reach/index.ts';
import type { Pod } from '../../core/sidecar/handover/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { asObject, textsAt } from '../../core/std/json.ts';
import {
  controllerKey,
  injectKey,
  namedServicesOf,
  ownerOf,
  pinnedImage,
  proxyRevision,
  type Reader,
  revisionKey,
  revisionName,
} from '../../core/workload/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { selectPods } from '../move/select-pods.ts';
import { dryRunTemplate } from '../shared/dry-run-pod.ts';
import { mapConcurrently } from '../shared/map-concurrently.ts';
import { otherRevision } from './hold-problems.ts';
import { readTemplate } from './read-template.ts';

type Reason = Required<Pick<Problem, 'message' | 'hint'>>;
type Template = NonNullable<Awaited<ReturnType<typeof readTemplate>>>;

/** @param isExplained another error already says why new pods get another revision, so no dry run repeats that */
export async function readKeptProxies(cluster: Cluster, hold: Hold, isExplained: boolean): Promise<readonly Problem[]> {
  const { namespace, revision } = hold;
  const all = await selectPods(cluster, { namespace, workloads: [], selector: undefined, allNamespaces: true });
  const pods = all.filter((pod) => otherRevision(pod, hold) !== undefined);
  const oneOfEach = new Map(pods.map((pod) => [controllerKey(pod.metadata), pod]));
  const found = await mapConcurrently([...oneOfEach], async ([owner, pod]) => {
    const template = await readTemplate(cluster, ownerOf(pod), namespace);
    if (template === undefined) return [];
    const reasons = [
      ...(isExplained ? [] : await readKeptRevision(cluster, template, hold)),
      ...pinnedProblems(pinnedImage(template.at), revision),
      ...keptControlPlane(template.at, pod, hold),
    ];
    return reasons.map(({ message, hint = '' }): Problem => {
      const text = `new pods of ${owner} do not follow the hold: ${message}`;
      return { code: 'hold-ignored', severity: 'error', path: namespace, message: text, hint };
    });
  });
  return found.flat();
}

/** Finds every reason for which Krispr keeps a label. A rejected dry run shows nothing. */
async function readKeptRevision(
  cluster: Cluster,
  { controller, at }: Template,
  hold: Hold,
): Promise<readonly Reason[]> {
  const annotations = await dryRunTemplate(cluster, hold.namespace, controller, asObject(at([])));
  if (typeof annotations === 'string') return [];
  const labels = textsAt(asObject(at(['metadata'])), 'labels');
  const kept = proxyRevision({ labels, annotations });
  if (kept === undefined || revisionName(kept) === hold.revision) return [];
  const hasOwnProxy = (labels[injectKey] ?? annotations[injectKey]) === 'false';
  const hint = hasOwnProxy ? unreachedHint('own-proxy') : `deploy it with the label ${revisionKey}=${hold.revision}`;
  return [{ message: `a dry-run pod with its template has the revision ${revisionName(kept)}`, hint }];
}

function keptControlPlane(template: Reader, pod: Pod, hold: Hold): readonly Reason[] {
  const service = `istiod-${otherRevision(pod, hold)}`;
  if (namedServicesOf(template)?.includes(service) !== true) return [];
  const hint = 'remove that address from the annotations, and deploy it';
  return [{ message: `the annotations of its template name ${service} as control plane or CA`, hint }];
}
