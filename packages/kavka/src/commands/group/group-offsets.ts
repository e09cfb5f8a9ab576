import {
  alterShareGroupOffsets,
  BrokerError,
  commitOffsets,
  describeShareGroup,
  describeShareGroupOffsets,
  fetchCommitted,
  UnsupportedVersionError,
} from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'
import { asUsageError } from '../../session/failures.ts'

type PartitionOffset = TopicPartition & { readonly offset: number; readonly metadata?: string }

/** The committed offsets of a consumer group, or the start offsets of a share group. */
export interface GroupOffsets {
  /** Returns the stored offsets of at least these partitions, or of all partitions for null. */
  read(partitions: readonly TopicPartition[] | null): Promise<readonly PartitionOffset[]>
  write(offsets: readonly PartitionOffset[]): Promise<unknown>
}

/** A group that does not exist is treated as a consumer group. */
export async function groupOffsets(client: KafkaClient, group: string): Promise<GroupOffsets> {
  const requests = await requestsFor(client, group)
  const withGroupName = (error: unknown): never => {
    throw asUsageError(error, group)
  }
  return {
    read: (partitions) => requests.read(partitions).catch(withGroupName),
    write: (offsets) => requests.write(offsets).catch(withGroupName),
  }
}

async function requestsFor(client: KafkaClient, group: string): Promise<GroupOffsets> {
  if (!(await isShareGroup(client, group))) {
    return {
      read: (partitions) => fetchCommitted(client, group, partitions),
      write: (offsets) => commitOffsets(client, group, offsets),
    }
  }
  return {
    read: async () =>
      (await describeShareGroupOffsets(client, group)).flatMap(({ topic, partition, startOffset }) =>
        startOffset === null ? [] : [{ topic, partition, offset: startOffset }],
      ),
    write: (offsets) => alterShareGroupOffsets(client, group, offsets),
  }
}

async function isShareGroup(client: KafkaClient, group: string): Promise<boolean> {
  try {
    await describeShareGroup(client, group)
    return true
  } catch (error) {
    if (error instanceof BrokerError || error instanceof UnsupportedVersionError) return false
    throw error
  }
}
