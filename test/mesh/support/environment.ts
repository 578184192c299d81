// When and with which versions a measurement ran, for the page that it writes.

import { availableParallelism, cpus } from 'node:os';
import { kubectl } from '../../cluster/kube.ts';
import { goMod } from '../../rig/build.ts';
import { envoys, revisions } from './cluster.ts';

export interface Environment {
  readonly date: string;
  /** Names and versions of the components, and the machine. */
  readonly versions: string;
}

export function environmentOf(): Environment {
  const [date = ''] = new Date().toISOString().split('T');
  const { serverVersion } = JSON.parse(kubectl(['version', '-o', 'json'])) as { serverVersion: { gitVersion: string } };
  const istio = /istio\.io\/istio (v\S+)/.exec(goMod())?.[1];
  const machine = `${cpus()[0]?.model}, ${availableParallelism()} cores`;
  const [older, newer] = revisions;
  const versions = `Kubernetes ${serverVersion.gitVersion}, Istio ${istio}, Envoy ${envoys[older]} to ${envoys[newer]}, Node ${process.version}, ${machine}`;
  return { date, versions };
}
