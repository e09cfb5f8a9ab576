import { noneIfFailed } from '@kavka/client'
import type { KafkaClient, ListedGroup } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import { logExtents, retainedLag } from './log-extents.ts'
import { storedOffsets } from './stored-offsets.ts'

/** Lag is a detail of the group list, which must not wait for an offline partition. */
const TIMEOUT = { timeoutMs: 3_000 } as const

/** Returns the lag of each group. It is null if the group has no offsets or the lag of a partition is unknown. */
export async function totalLags(
  client: KafkaClient,
  groups: readonly ListedGroup[],
): Promise<ReadonlyMap<string, number | null>> {
  const stored = await Promise.all(
    groups.map(({ groupId, type }) =>
      storedOffsets(client, groupId, type, { ...TIMEOUT, isComplete: false }).catch(noneIfFailed),
    ),
  )
  const partitions = [...new Map(stored.flat().map((one) => [topicPartitionName(one), one])).values()]
  const extents = new Map(
    partitions.length === 0 ? [] : await logExtents(client, partitions, TIMEOUT.timeoutMs).catch(noneIfFailed),
  )
  return new Map(
    groups.map(({ groupId }, index) => [
      groupId,
      totalOf(stored[index]!.map((one) => retainedLag(one, extents.get(topicPartitionName(one))))),
    ]),
  )
}

function totalOf(lags: readonly (number | null)[]): number | null {
  return lags.length === 0 || lags.includes(null) ? null : lags.reduce<number>((sum, lag) => sum + lag!, 0)
}
