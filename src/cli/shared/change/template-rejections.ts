// Tries by dry run whether a revision accepts the injection templates that workloads name. A template that changes istio-proxy
// names the list of containers that it is in, and that differs between classic and native sidecars.
import type { Problem } from '../../../core/std/errors.ts';
import { listNames } from '../../../core/std/list-names.ts';
import { type Labels, templatesKey } from '../../../core/workload/index.ts';
import type { ApiServer } from '../../../ports/cluster.ts';
import { dryRunSidecar, dryRunWith } from '../dry-run-pod.ts';
import { mapConcurrently } from '../map-concurrently.ts';
import { enforcesPodSecurity, podSecurityLevel } from '../pod-security.ts';
import { isUnlabelled, passingFailure, type Trials } from './trials.ts';

export interface TemplateUser {
  readonly workload: string;
  readonly namespace: string;
  /** See `customInjectionOf`. */
  readonly customInjection?: Labels | undefined;
  /** Its next revision; not a tag. */
  readonly to: string;
  /** Its present revision, if that is known. */
  readonly from?: string | undefined;
}

export interface TemplateRejections {
  readonly workloads: readonly string[];
  /** Errors for these workloads, and warnings for those that could not be tried. */
  readonly problems: readonly Problem[];
}

/** A missing template, or one for the other kind of sidecar. Other errors count only if the present revision accepts the pod, because the dry-run pod lacks the workload's volumes and annotations. */
const ownFailure = /Duplicate value: "istio-proxy"|\]\.image: Required value|requested template/;
const podSecurity = 'violates PodSecurity';

export async function readTemplateRejections(
  cluster: ApiServer,
  users: readonly TemplateUser[],
  trials: Trials,
): Promise<TemplateRejections> {
  const custom = users.filter(({ customInjection }) => customInjection !== undefined);
  const groups = Map.groupBy(custom, ({ customInjection, from, to, namespace }) =>
    JSON.stringify([customInjection, from, to, podSecurityLevel(trials.labels.get(namespace) ?? {})]),
  );
  const results = await mapConcurrently([...groups.values()], async (group) => {
    const workloads = [...new Set(group.map(({ workload }) => workload))];
    const user = group[0] as TemplateUser;
    const found = await compare(user, (to) => tryTemplates(cluster, { ...user, to }, trials));
    if (found.kind === 'created') return { workloads: [], problems: [] };
    const problems = [problemOf(found, user, listNames(workloads))];
    return { workloads: found.kind === 'rejected' ? workloads : [], problems };
  });
  return { workloads: results.flatMap((each) => each.workloads), problems: results.flatMap((each) => each.problems) };
}

type Found = { readonly kind: 'created' | 'untried' } | { readonly kind: 'rejected'; readonly message: string };

/** A rejection that the next revision has not caused counts as `created`. */
async function compare({ from, to }: TemplateUser, tryWith: (revision: string) => Promise<Found>): Promise<Found> {
  const found = await tryWith(to);
  if (found.kind !== 'rejected' || ownFailure.test(found.message)) return found;
  if (from === undefined || from === to) return { kind: 'created' };
  const { kind } = await tryWith(from);
  if (kind === 'created') return found;
  return { kind: kind === 'rejected' ? 'created' : 'untried' };
}

/** Other errors, such as those of a busy server, say nothing about the template. */
function isOfTemplate(message: string): boolean {
  return ownFailure.test(message) || / denied the request| is invalid/.test(message) || message.includes(podSecurity);
}

/** Uses the first namespace in which the revision injects a pod without these templates. Only the Pod Security of the workload's namespace counts. */
async function tryTemplates(cluster: ApiServer, user: TemplateUser, trials: Trials): Promise<Found> {
  const [own, others] = [user.namespace, trials.namespacesFor(user.to)];
  // The injector that the label of its own namespace names may hang.
  for (const namespace of new Set(isUnlabelled(trials, own) ? [own, ...others] : [...others, own])) {
    if (typeof (await dryRunSidecar(cluster, namespace, user.to)) !== 'object') continue;
    const sidecar = await dryRunSidecar(cluster, namespace, user.to, user.customInjection);
    if (typeof sidecar === 'string' && !isOfTemplate(sidecar)) continue;
    if (typeof sidecar === 'string' && namespace !== own && sidecar.includes(podSecurity)) continue;
    if (typeof sidecar === 'string') return { kind: 'rejected', message: sidecar };
    const isUnchecked = sidecar !== undefined && namespace !== own && enforcesPodSecurity(trials.labels.get(own) ?? {});
    const message = isUnchecked ? await dryRunWith(cluster, own, sidecar) : undefined;
    if (message?.includes(podSecurity) === true) return { kind: 'rejected', message };
    // The API server checks quotas after Pod Security.
    if (message === undefined || !passingFailure.test(message) || message.includes('exceeded quota'))
      return { kind: 'created' };
  }
  return { kind: 'untried' };
}

function problemOf(found: Found, { customInjection, to }: TemplateUser, names: string): Problem {
  const [code, templates] = ['template-rejected', customInjection?.[templatesKey]] as const;
  if (found.kind !== 'rejected') {
    const message = `it is not known whether ${to} accepts the templates ${templates} of ${names}, because no dry run has shown it`;
    const hint = `repeat the command, or run \`fairway doctor --namespace\` with a namespace that has no revision label, and in which you may create pods`;
    return { code, severity: 'warning', message, hint };
  }
  const message = `${to} rejects the new pods of ${names}, which have the templates ${templates}: ${found.message}`;
  if (!ownFailure.test(found.message))
    return { code, severity: 'error', message, hint: `first correct the templates or values of ${to}` };
  const hint = `first correct the templates of ${to}. They must change istio-proxy in \`initContainers\` for native sidecars, else in \`containers\` (always for gateways). Pods can choose the kind by an annotation`;
  return { code, severity: 'error', message, hint };
}
