// `fairway admission take-over` and `give-back`: patch the webhook configurations of istiod's injector.

import {
  type Configuration,
  findUncovered,
  injectorsOf,
  isAlias,
  isSwitchedOff,
  restored,
} from '../../../core/admission/injectors/index.ts';
import {
  giveBack,
  injectConfigurationName,
  type SwitchResult,
  takeOver,
} from '../../../core/admission/install/index.ts';
import { TransientError, UsageError } from '../../../core/std/errors.ts';
import { shellFlag } from '../../../core/std/shell-flag.ts';
import { revisionKey, revisionTagKey } from '../../../core/workload/index.ts';
import type { Cluster } from '../../../ports/cluster.ts';
import type { ClusterAccess } from '../../shared/cluster-flags.ts';
import { connectCluster } from '../../shared/connect-cluster.ts';
import type { Io } from '../../shared/io.ts';
import { list } from '../../shared/list-objects.ts';
import { writeLine } from '../../shared/print.ts';
import { requireAnswer, requireReachable } from './answer.ts';
import { requireSameSidecars } from './same-sidecars.ts';
import { requireTemplates } from './templates.ts';

const collection = '/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations';
/** The patch makes Fairway the field manager of the selectors. */
const upgradeNote =
  'note: to upgrade this istiod with Helm 4 or by server-side apply, add --force-conflicts, and then run take-over again';

/** @throws UsageError if Fairway does not inject all pods that istiod's injector does: these would start without a sidecar */
export async function switchInjector(
  what: 'take-over' | 'give-back',
  revision: string,
  flags: ClusterAccess & { readonly force?: boolean },
  io: Io,
): Promise<void> {
  const cluster = await connectCluster(flags, io);
  try {
    const all = await list<Configuration>(cluster, collection);
    const istiods = all.filter((each) => (what === 'give-back' ? isRestored : isIstiods)(each, revision));
    if (istiods.length === 0) throw noIstiod(revision);
    if (what === 'take-over') await requireSafe(cluster, revision, { all, istiods }, flags.force === true);
    const switched = what === 'take-over' ? takeOver : giveBack;
    for (const configuration of istiods) await change(cluster, configuration, switched(configuration), io);
    if (what === 'take-over') return writeLine(io.stderr, upgradeNote);
    warnOfUncovered([...all, ...istiods.map(restored)], revision, io);
    warnOfOwn(all, revision, flags, io);
  } finally {
    cluster.close();
  }
}

async function requireSafe(
  cluster: Cluster,
  revision: string,
  { all, istiods }: Readonly<Record<'all' | 'istiods', readonly Configuration[]>>,
  isForced: boolean,
): Promise<void> {
  const own = ownOf(all, revision);
  const config = await requireTemplates(cluster, revision);
  if (!isForced) await requireSameSidecars(cluster, revision, { istiods, own, config });
  if (!isForced && (own?.webhooks ?? []).length === 0) await requireReachable(cluster, all);
  requireOwn(all, istiods, revision);
  await requireAnswer(cluster, all, revision);
}

/** The configurations of revision tags are left out: they select pods by other labels. */
function isIstiods(configuration: Configuration, revision: string): boolean {
  return configuration.metadata.labels?.[revisionKey] === revision && !isAlias(configuration);
}

/** What `give-back` restores. `take-over default` also switches the tag `default` off, and that stays off when `kubectl apply` moves it. */
function isRestored(configuration: Configuration, revision: string): boolean {
  const { metadata, webhooks = [] } = configuration;
  const isNamed = [revisionTagKey, revisionKey].some((key) => metadata.labels?.[key] === revision);
  return isIstiods(configuration, revision) || (isNamed && webhooks.some(isSwitchedOff));
}

function ownOf(all: readonly Configuration[], revision: string): Configuration | undefined {
  return all.find(({ metadata }) => metadata.name === injectConfigurationName(revision));
}

function noIstiod(revision: string): UsageError {
  return new UsageError(`istiod has no webhook configuration for revision ${revision}`, {
    hint: '`kubectl get mutatingwebhookconfigurations -L istio.io/rev` lists them',
  });
}

/** Fairway's configuration must exist, have a CA bundle, and select every pod that istiod's configuration selects. */
function requireOwn(all: readonly Configuration[], istiods: readonly Configuration[], revision: string): void {
  const name = injectConfigurationName(revision);
  const own = ownOf(all, revision);
  const webhooks = own?.webhooks ?? [];
  const isTrusted = ({ clientConfig }: (typeof webhooks)[number]): boolean => (clientConfig?.caBundle ?? '') !== '';
  if (webhooks.length === 0 || !webhooks.every(isTrusted))
    throw new UsageError(`${name} is not ready, so pods of ${revision} would start without a sidecar`, {
      hint:
        own === undefined
          ? `install it first: fairway admission manifests --inject ${revision}, or the value \`inject\` of the Helm chart`
          : 'the server completes it a few seconds after its roll-out: kubectl -n fairway-system rollout status deployment/fairway-admission',
    });
  const others = all.filter((each) => !istiods.includes(each));
  const uncovered = findUncovered(injectorsOf(istiods), injectorsOf(others));
  if (uncovered === undefined) return;
  throw new UsageError(
    `${name} selects fewer pods than istiod's injector: ${uncovered} would start without a sidecar`,
    {
      hint: `install it with --default-revision ${revision}, and with --every-namespace if istiod injects pods without a label`,
    },
  );
}

async function change(cluster: Cluster, { metadata }: Configuration, wanted: SwitchResult, io: Io): Promise<void> {
  if (wanted.kind === 'unchanged') return writeLine(io.stdout, `${metadata.name}: nothing to do`);
  if (wanted.kind === 'lost')
    throw new UsageError(`${metadata.name} does not contain the saved selectors of ${wanted.webhook}`, {
      hint: "delete the configuration and install istiod's chart again",
    });
  const answer = await cluster.send({
    method: 'PATCH',
    path: `${collection}/${metadata.name}`,
    body: wanted.patch,
    contentType: 'application/json-patch+json',
  });
  if (answer.status !== 200)
    throw new TransientError(`cannot change ${metadata.name}: HTTP ${answer.status}`, {
      hint: 'it may have been changed at the same time: try again',
    });
  writeLine(io.stdout, `${metadata.name}: changed`);
}

/** API servers call Fairway's injector before istiod's, so switching istiod's on does not end an outage of the server. */
function warnOfOwn(all: readonly Configuration[], revision: string, flags: ClusterAccess, io: Io): void {
  const name = injectConfigurationName(revision);
  if ((ownOf(all, revision)?.webhooks ?? []).length === 0) return;
  const access = shellFlag('kubeconfig', flags.kubeconfig) + shellFlag('context', flags.context);
  writeLine(io.stderr, `warning: ${name} still injects pods of ${revision}, and rejects them while its server is down`);
  writeLine(io.stderr, `  hint: kubectl delete mutatingwebhookconfiguration ${name}${access}`);
  writeLine(
    io.stderr,
    "note: istiod rejects some pods that Fairway's injector accepts; after the deletion, `fairway doctor` lists them",
  );
}

/** istiod's injector can select fewer pods than Fairway's, for example if it has never been the default one. */
function warnOfUncovered(all: readonly Configuration[], revision: string, io: Io): void {
  const own = ownOf(all, revision);
  const uncovered = own && findUncovered(injectorsOf([own]), injectorsOf(all.filter((each) => each !== own)));
  if (uncovered === undefined) return;
  const name = injectConfigurationName(revision);
  writeLine(io.stderr, `warning: without ${name}, ${uncovered} would start without a sidecar`);
  const ways =
    "run `istioctl tag set default` (for pods without labels, with --auto-inject-namespaces), or change Fairway's default revision and wait for its roll-out";
  writeLine(io.stderr, `  hint: before a deletion or a \`helm rollback\`, ${ways}`);
}
