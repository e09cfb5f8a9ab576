import { noneIfFailed, nullIfFailed } from '@kavka/client'
import type { KafkaClient, ListedGroup } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import { logExtents, retainedLag } from './log-extents.ts'
import { storedOffsets } from './stored-offsets.ts'
import type { StoredOffset } from './stored-offsets.ts'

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
  const lags = await lagsOf(client, stored, TIMEOUT.timeoutMs)
  return new Map(groups.map(({ groupId }, index) => [groupId, lags[index]!]))
}

/** Like `totalLags`, for the offsets of each group. */
export async function lagsOf(
  client: KafkaClient,
  stored: readonly (readonly StoredOffset[])[],
  timeoutMs: number,
): Promise<readonly (number | null)[]> {
  const partitions = [...new Map(stored.flat().map((one) => [topicPartitionName(one), one])).values()]
  const extents = partitions.length === 0 ? null : await logExtents(client, partitions, timeoutMs).catch(nullIfFailed)
  return stored.map((offsets) => totalOf(offsets.map((one) => retainedLag(one, extents?.get(topicPartitionName(one))))))
}

function totalOf(lags: readonly (number | null)[]): number | null {
  return lags.length === 0 || lags.includes(null) ? null : lags.reduce<number>((sum, lag) => sum + lag!, 0)
}
