/** Finds the source's group coordinators whose groups ListGroups omits without an error. */
import { BrokerError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { listed } from '@kavka/operations'
import { coordinatorPartitionFor, GROUP_METADATA_TOPIC } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'

export const OFFLINE_COORDINATOR = `The source has an offline partition of ${GROUP_METADATA_TOPIC}, so groups may be missing`

const PROBE = { timeoutMs: 3_000 }

export async function hasOfflineCoordinator(client: KafkaClient): Promise<boolean> {
  return (await offsetsPartitions(client)).some(({ leaderId }) => leaderId < 0)
}

/**
 * A partition that Kafka has failed to load keeps its leader, and only a request for one of its groups fails. Returns
 * a sentence if there is such a partition.
 */
export async function unloadedCoordinators(client: KafkaClient): Promise<string[]> {
  const partitions = await offsetsPartitions(client)
  const online = partitions.filter(({ leaderId }) => leaderId >= 0).map(({ partitionIndex }) => partitionIndex)
  const results = await attemptEach(online, (partition) => {
    const key = groupIdIn(partition, partitions.length)
    return client.toCoordinator({ type: 'group', key }, 'DescribeGroups', { groups: [key] }, PROBE)
  })
  // The link's principal need not be allowed to describe these groups.
  const failed = results.flatMap(([partition, result]) =>
    result.ok || (result.error instanceof BrokerError && result.error.errorName === 'GROUP_AUTHORIZATION_FAILED')
      ? []
      : `${GROUP_METADATA_TOPIC}-${partition}`,
  )
  return failed.length === 0
    ? []
    : [
        `The source's coordinator of ${listed(failed)} does not serve its groups, so they may be missing. If this persists, check that broker's log, and make another replica the leader`,
      ]
}

export async function offsetsPartitions(client: KafkaClient) {
  return (await client.refresh([GROUP_METADATA_TOPIC])).topics.flatMap(({ partitions }) => partitions)
}

function groupIdIn(partition: number, partitions: number): string {
  for (let index = 0; ; index++) {
    const groupId = `kavka-link-probe-${index}`
    if (coordinatorPartitionFor(groupId, partitions) === partition) return groupId
  }
}
