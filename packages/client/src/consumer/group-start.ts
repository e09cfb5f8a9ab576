/**
 * Places the partitions without a committed offset, for a group that must not skip records. Only a group that is new to
 * a topic follows the reset policy. It commits its start for all partitions in one request, including those of other
 * members. A partition without an offset beside one that has an offset is therefore read from its beginning.
 */
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { listOffsets } from '../admin/list-offsets.ts'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import type { ConsumerConfig } from '../config/consumer-keys.ts'
import { BrokerError } from '../errors.ts'
import { fetchCommitted, REBALANCE_CODES } from '../group/committed-offsets.ts'
import type { OffsetToCommit } from '../group/committed-offsets.ts'
import type { AssignedPartition } from './assigned-partition.ts'
import { EARLIEST } from './offset-reset.ts'

/** An offline partition delays the start of the other ones for this long. */
const LOOKUP_MS = 3_000

export interface GroupStartDeps {
  readonly client: KafkaClient
  readonly config: ConsumerConfig
  /** The reset policy: a timestamp or an `OffsetTime`, or null for none. */
  readonly timeOf: (partition: TopicPartition) => number | null
  readonly commit: (offsets: readonly OffsetToCommit[]) => Promise<void>
}

/** Resolves with false if a rebalance has rejected the commit. The caller must then try again. */
export async function placeUncommitted(deps: GroupStartDeps, assigned: readonly AssignedPartition[]): Promise<boolean> {
  const { client, config, timeOf, commit } = deps
  const isOpen = ({ position, start }: AssignedPartition): boolean => position === null && start === 'policy'
  const open = assigned.filter((one) => isOpen(one) && (timeOf(one.partition) ?? EARLIEST) !== EARLIEST)
  if (open.length === 0) return true
  const all = [...Map.groupBy(open, ({ partition }) => partition.topic)].flatMap(([topic, own]) => {
    const known = client.cluster.topic(topic)?.partitions.length ?? 0
    const length = own.reduce((count, { partition }) => Math.max(count, partition.partition + 1), known)
    return Array.from({ length }, (_, partition) => ({ topic, partition }))
  })
  const queries = all.map((one) => ({ ...one, time: timeOf(one)! }))
  const listed = await listOffsets(client, queries, { isolationLevel: config.isolationLevel, timeoutMs: LOOKUP_MS })
  // This comes last, so that a slow lookup cannot overwrite the start that another member has committed meanwhile.
  const committed = await fetchCommitted(client, config.groupId!, all, { requireStable: false })
  const readTopics = new Set(committed.map(({ topic }) => topic))
  // The position of a partition that the application has moved in the meantime is its own to commit.
  const moved = new Set(assigned.filter((one) => !isOpen(one)).map(({ partition }) => topicPartitionName(partition)))
  const starts = listed.flatMap(({ item: { topic, partition }, value }) =>
    value === null || value.offset < 0 || readTopics.has(topic) || moved.has(topicPartitionName({ topic, partition }))
      ? []
      : [{ topic, partition, offset: value.offset, leaderEpoch: -1 }],
  )
  try {
    await commit(starts)
  } catch (error) {
    if (error instanceof BrokerError && REBALANCE_CODES.includes(error.code)) return false
    throw error
  }
  const offsets = new Map([...committed, ...starts].map((one) => [topicPartitionName(one), one]))
  for (const one of open.filter(isOpen)) {
    const found = offsets.get(topicPartitionName(one.partition))
    if (found !== undefined) one.seek(found.offset, found.leaderEpoch)
    else one.start = readTopics.has(one.partition.topic) ? EARLIEST : timeOf(one.partition)!
  }
  return true
}
