import { ClientError, describeShareGroupOffsets, fetchCommitted, listOffsets, OffsetTime } from '@kavka/client'
import type { KafkaClient, ListedGroup } from '@kavka/client'
import { offsetsBetween, topicPartitionName } from '@kavka/protocol'

/** Lag is a detail of the group list, which must not wait for an offline partition. */
const TIMEOUT = { timeoutMs: 3_000 } as const

/** Returns the lag of each group. It is null if the group has no offsets or the lag of a partition is unknown. */
export async function totalLags(
  client: KafkaClient,
  groups: readonly ListedGroup[],
): Promise<ReadonlyMap<string, number | null>> {
  const isShare = ({ type }: ListedGroup): boolean => type.toLowerCase() === 'share'
  const [ofConsumers, ofShares] = await Promise.all([
    consumerLags(
      client,
      groups.filter((group) => !isShare(group)),
    ),
    Promise.all(
      groups.filter(isShare).map(async ({ groupId }) => {
        const offsets = await describeShareGroupOffsets(client, groupId, TIMEOUT).catch(emptyIfFailed)
        return [
          groupId,
          totalOf(offsets.filter(({ startOffset }) => startOffset !== null).map(({ lag }) => lag)),
        ] as const
      }),
    ),
  ])
  return new Map([...ofConsumers, ...ofShares])
}

async function consumerLags(client: KafkaClient, groups: readonly ListedGroup[]) {
  const committed = await Promise.all(
    groups.map(({ groupId }) => fetchCommitted(client, groupId, null, TIMEOUT).catch(emptyIfFailed)),
  )
  const queries = new Map(
    committed
      .flat()
      .map(({ topic, partition }) => [
        topicPartitionName({ topic, partition }),
        { topic, partition, time: OffsetTime.LATEST },
      ]),
  )
  const listed =
    queries.size === 0
      ? []
      : await listOffsets(client, [...queries.values()], { ...TIMEOUT, withGaps: true }).catch(emptyIfFailed)
  const ends = new Map(listed.map(({ item, value }) => [topicPartitionName(item), value]))
  return groups.map(({ groupId }, index) => {
    const lags = committed[index]!.map((one) => {
      const end = ends.get(topicPartitionName(one))
      return end == null ? null : offsetsBetween(one.offset, end.offset, end.gaps)
    })
    return [groupId, totalOf(lags)] as const
  })
}

function totalOf(lags: readonly (number | null)[]): number | null {
  return lags.length === 0 || lags.includes(null) ? null : lags.reduce<number>((sum, lag) => sum + lag!, 0)
}

function emptyIfFailed(error: unknown): readonly never[] {
  if (error instanceof ClientError) return []
  throw error
}
