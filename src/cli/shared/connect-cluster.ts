// Connects to the cluster that a command's flags and KUBECONFIG choose.
import { resolve } from 'node:path';
import { type Connection, type ConnectOptions, connect } from '../../adapters/kube/connect.ts';
import type { ClusterAccess } from './cluster-flags.ts';
import type { Io } from './io.ts';

/** @throws UsageError for an invalid kubeconfig, TransientError if there is none */
export function connectCluster(
  { kubeconfig: file, context }: ClusterAccess,
  io: Io,
  log: ConnectOptions['log'] = () => {},
): Promise<Connection> {
  const kubeconfig = file === undefined ? undefined : resolve(io.cwd, file);
  const { env } = io;
  return connect({ kubeconfig, kubeconfigs: env['KUBECONFIG'], context, env, nowMs: () => performance.now(), log });
}
