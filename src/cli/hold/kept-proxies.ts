// The workloads whose new pods keep their proxy, or a part of it, during a hold.
import type { Hold } from '../../core/rollout/hold/index.ts';
import { unreachedHint } from '../../core/rollout/reach/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { asObject, textsAt, valueAt } from '../../core/std/json.ts';
import { listNames } from '../../core/std/list-names.ts';
import {
  injectKey,
  istiodService,
  keysOf,
  managedGatewayKey,
  namedServicesOf,
  ownerOf,
  pinnedImage,
  podOwnerKey,
  proxyRevision,
  type Reader,
  revisionKey,
  revisionName,
  versionOfImage,
  versionOfRevision,
  workloadSelector,
} from '../../core/workload/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { selectPods } from '../move/select-pods.ts';
import { dryRunTemplate } from '../shared/dry-run-pod.ts';
import { mapConcurrently } from '../shared/map-concurrently.ts';
import { otherRevision } from './hold-problems.ts';
import { readTemplate } from './read-template.ts';

type Template = NonNullable<Awaited<ReturnType<typeof readTemplate>>>;

/** @param isExplained another error already says why new pods get another revision, so no dry run repeats that */
export async function readKeptProxies(cluster: Cluster, hold: Hold, isExplained: boolean): Promise<readonly Problem[]> {
  const { namespace } = hold;
  const all = await selectPods(cluster, { namespace, workloads: [], selector: undefined, allNamespaces: true });
  // istiod writes the template of a Gateway's pods.
  const pods = all.filter(({ metadata }) => metadata.labels?.[managedGatewayKey] === undefined);
  const found = await mapConcurrently(
    [...Map.groupBy(pods, (pod) => podOwnerKey(pod.metadata))],
    async ([owner, own]) => {
      const template = await readTemplate(cluster, own[0] && ownerOf(own[0]), namespace);
      if (template === undefined) return [];
      const isProven = own.every((pod) => otherRevision(pod, hold) === undefined);
      const kept = isExplained || isProven ? [] : await readKeptRevision(cluster, template, hold);
      return [...kept, ...keptImage(template.at, hold), ...keptControlPlanes(template.at, hold)].map(
        (each): Problem => ({ ...each, path: namespace, message: `new pods of ${owner} ${each.message}` }),
      );
    },
  );
  return found.flat();
}

/** Finds every case in which Krispr keeps a label. */
async function readKeptRevision(cluster: Cluster, template: Template, hold: Hold): Promise<readonly Problem[]> {
  const annotations = await dryRunTemplate(cluster, hold.namespace, template.controller, asObject(template.at([])));
  if (typeof annotations === 'string') {
    const message = `may not follow the hold; a dry-run pod with its template was rejected: ${annotations}`;
    return [{ code: 'hold-ignored', severity: 'warning', message, hint: 'check the revision of its next pod' }];
  }
  const labels = textsAt(asObject(template.at(['metadata'])), 'labels');
  const kept = proxyRevision({ labels, annotations });
  if (kept === undefined || revisionName(kept) === hold.revision) return [];
  const message = `do not follow the hold: a dry-run pod with its template has the revision ${revisionName(kept)}`;
  const hasOwnProxy = (labels[injectKey] ?? annotations[injectKey]) === 'false';
  const hint = hasOwnProxy ? unreachedHint('own-proxy') : labelHint(template, hold);
  return [{ code: 'hold-ignored', severity: 'error', message, hint }];
}

function labelHint({ controller }: Template, { revision }: Hold): string {
  return keysOf(workloadSelector(valueAt(controller, ['spec', 'selector']))).includes(revisionKey)
    ? unreachedHint('selector')
    : `if \`fairway doctor\` finds no obstacle, deploy it with the label ${revisionKey}=${revision}`;
}

/** Also warns of a later patch release, because the hold may be meant to undo that release. */
function keptImage(template: Reader, { revision }: Hold): readonly Problem[] {
  const [image, version] = [pinnedImage(template), versionOfRevision(revision)];
  if (image === undefined || (version !== undefined && versionOfImage(image) === version)) return [];
  const message = `keep the proxy image ${JSON.stringify(image)}, also during the hold`;
  return [{ code: 'proxy-pinned', severity: 'warning', message, hint: unreachedHint('pinned-image') }];
}

function keptControlPlanes(template: Reader, { revision }: Hold): readonly Problem[] {
  const others = new Set(namedServicesOf(template)?.filter((name) => /^istiod\b/.test(name)));
  others.delete(istiodService(revision));
  if (others.size === 0) return [];
  const message = `keep ${listNames([...others])} as control plane or CA, also during the hold`;
  const hint = 'remove that address from the annotations of the template';
  return [{ code: 'proxy-pinned', severity: 'warning', message, hint }];
}
