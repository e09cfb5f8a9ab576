/** The APIs whose responses can be much larger than their requests. Only these wait for response memory. */
import type { Lane } from '@kavka/network'
import { ApiKey } from '@kavka/protocol'

/** Reserved for a listing, whose size is unknown until it is encoded. */
export const LISTING_BYTES = 256 * 1024

const listings = [
  ApiKey.Metadata,
  ApiKey.DescribeTopicPartitions,
  ApiKey.DescribeConfigs,
  ApiKey.DescribeLogDirs,
  ApiKey.DescribeAcls,
  ApiKey.DescribeClientQuotas,
  ApiKey.DescribeProducers,
  ApiKey.DescribeTransactions,
  ApiKey.DescribeGroups,
  ApiKey.ConsumerGroupDescribe,
  ApiKey.ShareGroupDescribe,
  ApiKey.StreamsGroupDescribe,
  ApiKey.DescribeShareGroupOffsets,
  ApiKey.OffsetFetch,
  ApiKey.ListGroups,
  ApiKey.ListTransactions,
  ApiKey.ListConfigResources,
  ApiKey.ListPartitionReassignments,
]

/** Fetches use the bulk lane, so slow consumers do not delay Metadata requests. */
const lanes = new Map<number, Lane>([
  [ApiKey.Fetch, 'bulk'],
  [ApiKey.ShareFetch, 'bulk'],
  ...listings.map((apiKey) => [apiKey, 'ordinary'] as const),
])

export function replyLaneOf(frame: Buffer): Lane | undefined {
  return frame.length < 2 ? undefined : lanes.get(frame.readInt16BE(0))
}
