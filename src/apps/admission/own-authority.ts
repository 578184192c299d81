// The server's own certificate authority, kept in one Secret. All replicas read it, and the leader writes it: it
// performs the steps that `src/core/admission/authority` names, and keeps the trusted roots in the webhook
// configurations, also when something else overwrites them.
import { X509Certificate } from 'node:crypto';
import {
  type Authority,
  nextStep,
  type Policy,
  type Step,
  type Validity,
} from '../../core/admission/authority/index.ts';
import { clockSkewMs } from '../../core/std/duration.ts';
import { withoutUndefined } from '../../core/std/json.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { Log } from '../../ports/log.ts';
import { issue, newAuthority } from './authority.ts';
import { type Certificates, readSecret, writeSecret } from './authority-secret.ts';
import { followRollout, updateCaBundles } from './ca-bundles.ts';
import type { LeaderElector } from './leader-elector.ts';
import { startLoop } from './loop.ts';
import type { Certificate } from './server.ts';
import { serverClock } from './server-clock.ts';

export interface OwnAuthority {
  /** The certificate to serve; waits for the first one. */
  readonly certificate: () => Promise<Certificate>;
  /** The number of webhook configurations that the leader could not keep current; 0 on other replicas. */
  readonly outdatedConfigurations: () => number;
  readonly stop: () => Promise<void>;
}

export interface AuthorityOptions {
  readonly cluster: Pick<Cluster, 'send'>;
  readonly elector: LeaderElector;
  readonly namespace: string;
  readonly secret: string;
  readonly service: string;
  /** Names of the webhook configurations that must trust the roots. */
  readonly configurations: readonly string[];
  /** Declared webhooks are added only to configurations that the server can answer. */
  readonly isServed: (configuration: string) => boolean;
  readonly policy: Policy;
  readonly intervalMs: number;
  readonly nowMs: () => number;
  readonly log: Log;
}

/** Runs until stopped. An error is logged, and the next run tries again. */
export function startAuthority(options: AuthorityOptions): OwnAuthority {
  const { cluster, elector, intervalMs, log } = options;
  const secret = { namespace: options.namespace, name: options.secret };
  const first = Promise.withResolvers<void>();
  let leaf: Certificate | undefined;
  const [isSettled, active] = [followRollout(options), new Set<string>()];
  /** Undefined before the first check. */
  let problems: readonly string[] | undefined;
  let areRootsTrusted = false;
  const clockAt = serverClock(options.nowMs, log);
  const warn = (error: unknown): void => log.warn({ error: String(error) }, 'cannot update the certificate authority');
  /** The stored certificate is usually valid for days, so the leader still serves it and keeps its roots trusted. */
  const keep = (stored: Certificates, error: unknown): Certificates => {
    if (stored.leaf === undefined || stored.root === undefined) throw error;
    warn(error);
    return stored;
  };
  const run = async (): Promise<void> => {
    const wereTrusted = areRootsTrusted;
    areRootsTrusted = false; // also if this run fails
    const { certificates: stored, version, dateMs } = await readSecret(cluster, secret);
    const nowMs = clockAt(dateMs);
    let certificates = stored;
    if (await elector.renew()) {
      certificates = await performSteps(stored, wereTrusted, { ...options, nowMs });
      if (certificates !== stored)
        await writeSecret(cluster, secret, { certificates, version }).catch((error: unknown) => {
          certificates = keep(stored, error);
        });
      problems = await writeRoots(certificates, problems, { ...options, active, isSettled: await isSettled() });
      areRootsTrusted = problems.length === 0;
    } else {
      problems = undefined;
      // After a new install, the Secret is valid but the configurations are new, and the old leader's Lease has not expired yet.
      if (leaf === undefined && stored.leaf !== undefined)
        await writeRoots(stored, undefined, { ...options, active, isSettled: false });
    }
    leaf = certificates.leaf ?? leaf;
    if (leaf !== undefined) first.resolve();
  };
  const loop = startLoop(run, { intervalMs }, warn);
  return {
    certificate: async () => {
      await first.promise;
      if (leaf === undefined) throw new Error('no certificate');
      return leaf;
    },
    outdatedConfigurations: () => problems?.length ?? 0,
    stop: async () => {
      await loop.stop();
      await elector.release();
    },
  };
}

/** Resolves to the configurations without these roots. New ones are logged. */
async function writeRoots(
  { previous, root, next }: Certificates,
  known: readonly string[] | undefined,
  options: Parameters<typeof updateCaBundles>[1],
): Promise<readonly string[]> {
  const roots = [previous, root, next].filter((each) => each !== undefined);
  const problems = await updateCaBundles(roots, options);
  if (problems.length > 0 && problems.join() !== known?.join())
    options.log.warn({ problems }, 'API servers may soon reject the certificate for these webhook configurations');
  return problems;
}

async function performSteps(
  current: Certificates,
  areRootsTrusted: boolean,
  options: AuthorityOptions,
): Promise<Certificates> {
  const { policy, nowMs, log } = options;
  let certificates = current;
  let isTrusted = areRootsTrusted;
  for (;;) {
    const step = nextStep(authorityOf(certificates, isTrusted, options), policy, nowMs());
    if (step === undefined) return certificates;
    log.info({ step }, 'updating the certificate authority');
    certificates = await perform(certificates, step, options);
    isTrusted = isTrusted && step !== 'make-next' && step !== 'make-root';
  }
}

async function perform(certificates: Certificates, step: Step, options: AuthorityOptions): Promise<Certificates> {
  const { policy, nowMs } = options;
  const { root, next, previous, leaf } = certificates;
  switch (step) {
    case 'make-root':
      return {
        ...withoutUndefined({ previous, leaf }),
        root: await newAuthority({ nowMs: nowMs(), lifetimeMs: policy.rootLifeMs }),
      };
    case 'make-next':
      return { ...certificates, next: await newAuthority({ nowMs: nowMs(), lifetimeMs: policy.rootLifeMs }) };
    case 'promote-next':
      return withoutUndefined({ root: next, previous: root ?? previous, leaf });
    case 'issue-leaf':
      if (root === undefined) return certificates;
      return {
        ...certificates,
        leaf: await issue(root, dnsNames(options), { nowMs: nowMs(), lifetimeMs: policy.leafLifeMs }),
      };
    case 'drop-previous':
      return withoutUndefined({ root, next, leaf });
  }
}

/** API servers use the first name; other clients in the cluster may use the others. */
function dnsNames({ service, namespace }: AuthorityOptions): readonly string[] {
  return [`${service}.${namespace}.svc`, `${service}.${namespace}.svc.cluster.local`, `${service}.${namespace}`];
}

function authorityOf(certificates: Certificates, areRootsTrusted: boolean, options: AuthorityOptions): Authority {
  const { root, next, previous, leaf } = certificates;
  return {
    ...(root && { root: validity(root) }),
    ...(next && { next: validity(next) }),
    ...(previous && { previous: validity(previous) }),
    ...(leaf && { leaf: leafOf(leaf, certificates, options) }),
    areRootsTrusted,
  };
}

function leafOf(
  leaf: Certificate,
  { root, previous }: Certificates,
  options: AuthorityOptions,
): NonNullable<Authority['leaf']> {
  const parsed = new X509Certificate(leaf.cert);
  const isSignedBy = (signer: Certificate | undefined): boolean =>
    signer !== undefined && parsed.verify(new X509Certificate(signer.cert).publicKey);
  return {
    ...validity(leaf),
    signedBy: isSignedBy(root) ? 'root' : isSignedBy(previous) ? 'previous' : 'unknown',
    hasAllNames: dnsNames(options).every((name) => parsed.checkHost(name) !== undefined),
  };
}

function validity({ cert }: Certificate): Validity {
  const { validFrom, validTo } = new X509Certificate(cert);
  return { fromMs: Date.parse(validFrom) + clockSkewMs, untilMs: Date.parse(validTo) };
}
