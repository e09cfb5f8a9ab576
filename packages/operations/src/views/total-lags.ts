import { noneIfFailed } from '@kavka/client'
import type { KafkaClient, ListedGroup } from '@kavka/client'
import { lagsOf } from '../admin/log-extents.ts'
import { storedOffsets } from '../admin/stored-offsets.ts'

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
