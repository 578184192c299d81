// Opens the places that --machines names, as one cloud: the limit of a group applies to all of them together.
import { resolve } from 'node:path';
import { TransientError, UsageError } from '../../core/std/errors.ts';
import { type Tags, tagKeys } from '../../core/vm/updates/index.ts';
import type { Cloud } from '../../ports/cloud.ts';
import type { Io } from '../shared/io.ts';
import { requireCluster } from './require-cluster.ts';

type Context = Pick<Io, 'env' | 'cwd'>;

const writeTimeoutMs = 60_000;

/**
 * Lists no machine whose tag names another cluster. With several places, the IDs of machines begin with their place.
 * @throws UsageError for an invalid place, or without a cluster
 */
export async function openClouds(places: readonly string[], io: Context, cluster?: string): Promise<Cloud> {
  requireCluster(cluster);
  const clouds = await Promise.all(
    Array.from(new Set(places), async (place) => ({
      place,
      prefix: places.length > 1 ? `${place}:` : '',
      cloud: await openCloud(place, io),
    })),
  );
  return {
    list: async () => {
      const lists = clouds.map(async ({ place, prefix, cloud }) => {
        const machines = await cloud.list().catch((cause: unknown) => failToList(place, cause));
        return machines.map((each) => ({ ...each, id: prefix + each.id }));
      });
      return (await Promise.all(lists)).flat().filter(({ tags }) => (tags[tagKeys.cluster] || cluster) === cluster);
    },
    setTags: async (id, tags, signal) => {
      const found = clouds.find(({ prefix }) => id.startsWith(prefix));
      if (found !== undefined) await setTagsInTime(found.cloud, id.slice(found.prefix.length), tags, signal);
    },
  };
}

/** @throws an error with the name TimeoutError if the time is over, whatever the cloud's client calls it. A TransientError means that nothing was written. */
async function setTagsInTime(cloud: Cloud, id: string, tags: Tags, signal: AbortSignal): Promise<void> {
  const limited = AbortSignal.any([signal, AbortSignal.timeout(writeTimeoutMs)]);
  await cloud.setTags(id, tags, limited).catch((error: unknown) => {
    if (!(error instanceof TransientError)) limited.throwIfAborted();
    throw error;
  });
}

async function openCloud(place: string, { env, cwd }: Context): Promise<Cloud> {
  const [, kind, name = ''] = /^(\w+):(.+)$/.exec(place) ?? [];
  if (kind === 'ec2') return (await import('../../adapters/cloud/ec2.ts')).ec2Cloud(name, { env });
  if (kind === 'gce') return (await import('../../adapters/cloud/gce.ts')).gceCloud(name, env);
  if (kind === 'folder') return (await import('../../adapters/cloud/folder.ts')).folderCloud(resolve(cwd, name));
  throw new UsageError(`--machines ${place} names no cloud`, { hint: 'write ec2:REGION, gce:PROJECT or folder:PATH' });
}

function failToList(place: string, cause: unknown): never {
  const message = `cannot list the machines of ${place}: ${cause instanceof Error ? cause.message : String(cause)}`;
  throw new TransientError(message, { cause, hint: 'check the name, the credentials and their rights' });
}
