// Replaces istiod's injectors by Fairway's admission server, with one replica that runs as a process of this machine.
import { install } from '../../cluster/install.ts';
import { fairway, kubectl, until } from '../../cluster/kube.ts';
import { setEndpoints, startReplica } from '../../cluster/replica.ts';
import { namespace, type Pod, proxyOf, revisions } from './cluster.ts';
import type { Repository } from './repository.ts';

/** The revisions in fairway.yml of every test. */
export const knownRevisions = `revisions: {${revisions.map((name) => `${name}: {}`).join(', ')}}\n`;

/** @param folder contains rollouts.yml and fairway.yml. `take-over` fails until the API server can call Fairway's webhooks, so it is repeated. */
export async function installFairwayInjectors(folder: string): Promise<void> {
  const served = ['--config', folder, '--inject', ...revisions];
  await install(...served);
  setEndpoints(await startReplica(...served));
  for (const revision of revisions)
    await until(
      `${revision} is taken over`,
      async () => (await fairway('admission', 'take-over', revision, '--force')).status === 0,
    );
}

/** The result of a server-side dry run for a pod with the label of the older revision. */
export function dryRun(): Pod {
  const metadata = { name: 'dry', namespace, labels: { 'istio.io/rev': revisions[0] } };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [{ name: 'a', image: 'a' }] } };
  return JSON.parse(kubectl(['create', '--dry-run=server', '-o', 'json', '-f', '-'], JSON.stringify(pod))) as Pod;
}

/** Writes the setting to fairway.yml and waits until new pods get it. */
export async function setExitOnZero(
  repository: Repository,
  { exitOnZero }: { readonly exitOnZero: boolean },
): Promise<void> {
  repository.write('fairway.yml', `${knownRevisions}lifecycle: {exitOnZeroActiveConnections: ${exitOnZero}}\n`);
  await until(`exit on zero is ${exitOnZero}`, () => {
    const variable = proxyOf(dryRun())?.env?.find(({ name }) => name === 'EXIT_ON_ZERO_ACTIVE_CONNECTIONS');
    return variable?.value === String(exitOnZero);
  });
}
