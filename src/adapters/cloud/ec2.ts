// The instances of one region of EC2. Credentials and endpoint come from the environment, as for AWS's own command.
import {
  CreateTagsCommand,
  EC2Client,
  type Instance,
  ModifyInstanceMetadataOptionsCommand,
  paginateDescribeInstances,
} from '@aws-sdk/client-ec2';
import { type CloudMachine, tagKeys } from '../../core/vm/updates/index.ts';
import type { Cloud } from '../../ports/cloud.ts';
import { httpsAgent } from '../node/https-agent.ts';

const timeouts = { connectionTimeout: 5000, requestTimeout: 30_000, throwOnRequestTimeout: true };

/**
 * @param options.env has HTTPS_PROXY and NO_PROXY
 * @param options.listMs limits all pages together, because `requestTimeout` ends with the headers of an answer
 */
export function ec2Cloud(region: string, { env = {}, pageSize = 1000, listMs = 300_000 } = {}): Cloud {
  const requestHandler = { ...timeouts, httpsAgent: httpsAgent(env) };
  // In the adaptive mode, the client sends fewer requests after EC2 has throttled one.
  const client = new EC2Client({ region, retryMode: 'adaptive', maxAttempts: 5, requestHandler });
  let readingTags = new Set<string | undefined>();
  return {
    list: async () => {
      const instances = await listInstances(client, pageSize, AbortSignal.timeout(listMs));
      readingTags = new Set(instances.filter(readsTags).map((each) => each.InstanceId));
      return instances.map(machineOf);
    },
    setTags: async (id, tags, abortSignal) => {
      // mxagent reads the instance metadata, because thousands of machines would use up the account's quota for DescribeTags.
      const options = { InstanceId: id, InstanceMetadataTags: 'enabled' } as const;
      // With other tags, the machine would begin an update to the revision that its tag had before.
      if (tagKeys.revision in tags && !readingTags.has(id))
        await client.send(new ModifyInstanceMetadataOptionsCommand(options), { abortSignal });
      const list = Object.entries(tags).map(([key, value]) => ({ Key: key, Value: value }));
      await client.send(new CreateTagsCommand({ Resources: [id], Tags: list }), { abortSignal });
    },
  };
}

async function listInstances(
  client: EC2Client,
  pageSize: number,
  abortSignal: AbortSignal,
): Promise<readonly Instance[]> {
  const filters = [
    { Name: 'tag-key', Values: [tagKeys.group] },
    { Name: 'instance-state-name', Values: ['running'] },
  ];
  const instances: Instance[] = [];
  for await (const page of paginateDescribeInstances({ client, pageSize }, { Filters: filters }, { abortSignal }))
    for (const reservation of page.Reservations ?? []) instances.push(...(reservation.Instances ?? []));
  return instances;
}

function readsTags({ MetadataOptions }: Instance): boolean {
  return MetadataOptions?.InstanceMetadataTags === 'enabled';
}

/** Omits a revision that the machine cannot read. The machine then gets an update, which switches the option on. */
function machineOf(instance: Instance): CloudMachine {
  const tags = (instance.Tags ?? []).filter(({ Key }) => Key !== tagKeys.revision || readsTags(instance));
  return {
    id: instance.InstanceId ?? '',
    zone: instance.Placement?.AvailabilityZone ?? '',
    address: instance.PrivateIpAddress ?? instance.Ipv6Address ?? '',
    tags: Object.fromEntries(tags.map((tag) => [tag.Key ?? '', tag.Value ?? ''])),
  };
}
