// `fairway admission serve`: connects the server (src/apps/admission) to files, a cluster, a logger and signals.

import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { pino } from 'pino';
import type { Connection } from '../../../adapters/kube/connect.ts';
import { allocateYoung, collectGarbage } from '../../../adapters/node/garbage.ts';
import type { RulePorts } from '../../../apps/admission/follow-rules.ts';
import type { LeaderElector } from '../../../apps/admission/leader-elector.ts';
import { type AuthorityOptions, type OwnAuthority, startAuthority } from '../../../apps/admission/own-authority.ts';
import { tableSchedule } from '../../../apps/admission/policy-tables.ts';
import { type AdmissionSettings, type RunningAdmission, serveAdmission } from '../../../apps/admission/serve.ts';
import { servePolicy } from '../../../apps/admission/serve-policy.ts';
import type { Certificate } from '../../../apps/admission/server.ts';
import { type ConfigMapFiles, configMapFiles } from '../../../apps/shared/config-map.ts';
import { defaultPolicy } from '../../../core/admission/authority/index.ts';
import {
  appName,
  caSecretName,
  firstSeenName,
  injectConfigurationName,
  krisprConfigurationName,
  leaseNames,
} from '../../../core/admission/install/index.ts';
import { parseDurationMs } from '../../../core/std/duration.ts';
import { UsageError } from '../../../core/std/errors.ts';
import type { Log } from '../../../ports/log.ts';
import type { ClusterAccess } from '../../shared/cluster-flags.ts';
import { connectCluster } from '../../shared/connect-cluster.ts';
import { processElector } from '../../shared/elector.ts';
import type { Io } from '../../shared/io.ts';
import { requireRuleFiles } from '../../shared/rollout-files.ts';
import { shortFields } from '../../shared/short-fields.ts';
import { onStopSignal } from '../../shared/stop-signal.ts';
import { systemFailure } from '../../shared/system-error.ts';
import type { Mode } from '../flags.ts';

export interface ServeFlags extends ClusterAccess {
  readonly mode: Mode;
  readonly config: string;
  /** Used instead of `config`. */
  readonly configMap?: string;
  readonly listen: string;
  readonly metrics: string;
  readonly namespace: string;
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly clientCa?: string;
  /** A cluster's name in fairway.yml; `--no-cluster` makes it false. */
  readonly cluster?: string | false;
  readonly inject: readonly string[];
  readonly compat?: 'istio';
  readonly rootLife: string;
  readonly leafLife: string;
  readonly drainDelay: string;
  readonly nowOffset: string;
  readonly logLevel: string;
}

const drainDeadlineMs = 20_000;
const pollMs = 1000;
/** Writes are rare: one for each workload of an unwatched kind. */
const firstSeenIntervalMs = 5000;
/** Also the longest time that an overwritten caBundle stays wrong. */
const authorityIntervalMs = 2000;

/** Runs until SIGTERM or SIGINT, then finishes open requests. */
export async function serve(flags: ServeFlags, io: Io): Promise<void> {
  const serving = endOnSignals();
  const log = logger(flags, io);
  const offsetMs = duration(flags.nowOffset, '--now-offset');
  checkFlags(flags);
  const name = flags.cluster === false ? undefined : flags.cluster;
  const connection = flags.cluster === false ? undefined : await connectTo(flags, io, log);
  let files: ConfigMapFiles | undefined;
  // After a failed start, open connections would keep the process running.
  try {
    files = await filesOf(flags, { connection, io, log });
    const rules = { ...files, clusterName: name, nowMs: () => io.nowMs() + offsetMs, log };
    const wiring = { rules, connection, io, serving };
    if (flags.mode === 'policy' && connection !== undefined) await runPolicy(flags, { ...wiring, connection });
    else await serveWebhooks(flags, wiring);
  } finally {
    files?.stop();
    connection?.close();
  }
}

interface Connected {
  readonly connection: Connection | undefined;
  readonly io: Io;
  readonly log: Log;
}

async function filesOf(flags: ServeFlags, { connection, io, log }: Connected): Promise<ConfigMapFiles> {
  const { namespace, configMap, cluster, config } = flags;
  if (configMap !== undefined && connection !== undefined)
    return configMapFiles({
      cluster: connection,
      namespace,
      name: configMap,
      retryMs: pollMs,
      log,
      isRequired: flags.inject.length === 0,
    });
  const name = cluster === false ? undefined : cluster;
  // Only the first read may use a copy, because a server that injects must also start while `--config` is down.
  const later: Io = { ...io, needsCurrentConfig: true };
  let reads = 0;
  return { ruleFiles: () => requireRuleFiles(config, name, reads++ === 0 ? io : later), stop: () => {} };
}

interface Wiring<T extends Connection | undefined> {
  readonly rules: RulePorts;
  readonly connection: T;
  readonly io: Io;
  /** Called when the server handles signals itself. */
  readonly serving: () => void;
}

/** Failed watches keep the server from becoming ready, so they are logged as warnings. */
async function connectTo(flags: ServeFlags, io: Io, log: Log): Promise<Connection> {
  return connectCluster(flags, io, (message, fields) =>
    message === 'failed' && !isUsual(fields)
      ? log.warn(fields, 'a request to the API server failed')
      : log.debug(fields, message),
  );
}

async function runPolicy(flags: ServeFlags, { rules, connection, io, serving }: Wiring<Connection>): Promise<void> {
  const { log } = rules;
  const elector = electorOf(flags, { cluster: connection, nowMs: io.nowMs, log });
  const settings = { metrics: address(flags.metrics, '--metrics'), pollMs, schedule: tableSchedule };
  const running = await servePolicy(settings, { ...rules, cluster: connection, elector });
  log.info({ metricsPort: running.metricsPort, cluster: connection.address }, 'serving');
  await terminated(serving);
  await running.stop();
}

async function serveWebhooks(
  flags: ServeFlags,
  { rules, connection, io, serving }: Wiring<Connection | undefined>,
): Promise<void> {
  let running: RunningAdmission | undefined;
  const isServed = (name: string): boolean =>
    flags.inject.every(
      (revision) => name !== injectConfigurationName(revision) || running?.canInject(revision) === true,
    );
  const authority =
    flags.tlsCert === undefined && connection !== undefined
      ? startAuthority(authorityOptions(flags, { cluster: connection, nowMs: io.nowMs, log: rules.log, isServed }))
      : undefined;
  try {
    allocateYoung();
    running = await serveAdmission(webhookSettings(flags), {
      ...rules,
      ...certificatePorts(authority, flags, io.cwd),
      cluster: connection,
      inject: { revisions: flags.inject, compat: flags.compat ?? 'fairway' },
      pause: (ms) => setTimeout(ms),
      collectGarbage,
      firstSeenStore: { namespace: flags.namespace, name: firstSeenName, intervalMs: firstSeenIntervalMs },
    });
    rules.log.info({ port: running.port, metricsPort: running.metricsPort, cluster: connection?.address }, 'serving');
    await terminated(serving);
    await running.drain();
  } finally {
    await authority?.stop();
  }
}

function webhookSettings(flags: ServeFlags): AdmissionSettings {
  return {
    listen: address(flags.listen, '--listen'),
    metrics: address(flags.metrics, '--metrics'),
    instance: hostname(),
    pollMs,
    drainDelayMs: duration(flags.drainDelay, '--drain-delay'),
    drainDeadlineMs,
  };
}

function checkFlags({ mode, tlsCert, tlsKey, clientCa, cluster, inject, configMap }: ServeFlags): void {
  if (configMap !== undefined && cluster === false)
    throw new UsageError('--config-map needs a cluster', { hint: 'with --no-cluster, use --config FOLDER' });
  if (mode === 'policy' && ((tlsCert ?? clientCa) !== undefined || inject.length > 0 || cluster === false))
    throw new UsageError('--mode policy excludes --tls-cert, --client-ca, --inject and --no-cluster', {
      hint: 'with a policy, the server maintains tables in the cluster and serves no webhooks',
    });
  if ((tlsCert === undefined) !== (tlsKey === undefined))
    throw new UsageError('--tls-cert and --tls-key need each other', { hint: 'give both, or neither' });
  if (tlsCert === undefined && cluster === false)
    throw new UsageError('--no-cluster needs --tls-cert and --tls-key', {
      hint: 'without a cluster, the server cannot store a certificate of its own',
    });
}

async function readCertificate({ tlsCert = '', tlsKey = '' }: ServeFlags, cwd: string): Promise<Certificate> {
  const read = (path: string): Promise<string> =>
    readFile(resolve(cwd, path), 'utf8').catch((error: unknown) => {
      throw systemFailure(error, `read ${path}`);
    });
  return { cert: await read(tlsCert), key: await read(tlsKey) };
}

function certificatePorts(authority: OwnAuthority | undefined, flags: ServeFlags, cwd: string) {
  const read = authority?.certificate ?? (() => readCertificate(flags, cwd));
  return {
    certificate: withClientCa(read, flags, cwd),
    outdatedConfigurations: authority?.outdatedConfigurations,
  };
}

function withClientCa(read: () => Promise<Certificate>, { clientCa }: ServeFlags, cwd: string) {
  if (clientCa === undefined) return read;
  return async (): Promise<Certificate> => ({
    ...(await read()),
    clientCa: await readFile(resolve(cwd, clientCa), 'utf8'),
  });
}

/** One Lease for everything that only one replica may write. */
function electorOf(flags: ServeFlags, services: Pick<AuthorityOptions, 'cluster' | 'nowMs' | 'log'>): LeaderElector {
  return processElector(services, { namespace: flags.namespace, lease: leaseNames[flags.mode] });
}

function authorityOptions(
  flags: ServeFlags,
  services: Pick<AuthorityOptions, 'cluster' | 'nowMs' | 'log' | 'isServed'>,
): AuthorityOptions {
  const { namespace, inject } = flags;
  const rootLifeMs = duration(flags.rootLife, '--root-life');
  return {
    ...services,
    elector: electorOf(flags, services),
    namespace,
    secret: caSecretName,
    service: appName,
    configurations: [krisprConfigurationName, ...inject.map(injectConfigurationName)],
    policy: {
      rootLifeMs,
      leafLifeMs: duration(flags.leafLife, '--leaf-life'),
      settleMs: Math.min(defaultPolicy.settleMs, rootLifeMs / 8),
    },
    intervalMs: authorityIntervalMs,
  };
}

function logger({ logLevel }: ServeFlags, io: Io): Log {
  const lines = pino({ level: logLevel, base: null, formatters: { log: shortFields } }, io.stderr);
  return {
    debug: (fields, message) => lines.debug(fields, message),
    info: (fields, message) => lines.info(fields, message),
    warn: (fields, message) => lines.warn(fields, message),
    error: (fields, message) => lines.error(fields, message),
  };
}

/** Process 1 of a container ignores signals without a handler. Returns a function after which a signal no longer ends the process. */
function endOnSignals(): () => void {
  const signals = ['SIGTERM', 'SIGINT'] as const;
  const end = (): never => process.exit(0);
  for (const signal of signals) process.once(signal, end);
  return () => {
    for (const signal of signals) process.off(signal, end);
  };
}

/** @param serving is called when signals are handled here */
function terminated(serving: () => void): Promise<void> {
  const { promise, resolve: done } = Promise.withResolvers<void>();
  onStopSignal(done);
  serving();
  return promise;
}

/** Parses "HOST:PORT", or ":PORT" for all addresses. Port 0 means any free port. */
function address(text: string, flag: string): { readonly host?: string; readonly port: number } {
  const found = /^(?:\[([0-9a-fA-F:]+)\]|([^:[\]]*)):(\d{1,5})$/.exec(text);
  const port = Number(found?.[3]);
  if (found === null || port > 65_535)
    throw new UsageError(`${flag} ${text} is not an address`, { hint: 'write HOST:PORT, or :PORT for all addresses' });
  const host = found[1] ?? found[2] ?? '';
  return host === '' ? { port } : { host, port };
}

function duration(text: string, flag: string): number {
  const ms = parseDurationMs(text);
  if (ms === undefined)
    throw new UsageError(`${flag} ${text} is not a duration`, { hint: 'write for example 5s or 1h30m' });
  return ms;
}

/** Many clusters have no Gateway API or no mover, and a quiet watch of Events expires because it gets no bookmarks. */
function isUsual({ resource, status }: Readonly<Record<string, unknown>>): boolean {
  const isOptional = resource === 'gateways' || resource === 'meshes';
  return (isOptional && status === 404) || (resource === 'events' && status === 410);
}
