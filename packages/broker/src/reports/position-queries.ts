/** Chooses how much a measurement asks the leaders about each partition of a group. */
import type { GroupView } from '@kavka/coordinator'
import type { LagHistory, PartitionMeasurement } from '@kavka/operations'
import type { PositionQuery } from '@kavka/protocol'
import type { Urgency } from './leader-positions.ts'

export type Committed = Pick<
  PartitionMeasurement,
  'topic' | 'partition' | 'offset' | 'isCommitted' | 'commitMs' | 'completed'
>

export interface PendingGroup {
  readonly view: GroupView
  readonly history: LagHistory
  readonly partitions: readonly Committed[]
}

export const UNKNOWN_OFFSET = -1
/** How many of a group's advancing partitions are read in a background measurement. */
const SAMPLE = { min: 4, share: 0.04 } as const
/** A longer list in each query would cost more than the readers that it leaves out. */
const CLIENT_IDS_MAX = 32

export function positionQueries(group: PendingGroup, urgency: Urgency): PositionQuery[] {
  const { view, partitions } = group
  const shareGroup = view.type === 'share' ? view.groupId : null
  const clientIds = [...new Set(Array.from(view.clients(), ({ clientId }) => clientId))]
  const readers =
    shareGroup !== null ? [] : clientIds.length > 0 && clientIds.length <= CLIENT_IDS_MAX ? clientIds : null
  const brief = urgency === 'background' ? briefPartitions(group) : []
  return partitions.map(({ topic, partition, offset }, index) => [
    topic,
    partition,
    offset === UNKNOWN_OFFSET ? null : offset,
    shareGroup,
    brief[index] === true ? 'brief' : readers,
  ])
}

/**
 * The age of the next record takes a log read for each new offset, and leaders cache the result. An offset that has
 * not moved is therefore always measured in full. Of the others, only those that were furthest behind are.
 */
function briefPartitions({ history, partitions }: PendingGroup): readonly boolean[] {
  const moved: { readonly index: number; readonly sinceMs: number; readonly lag: number }[] = []
  partitions.forEach((one, index) => {
    const last = history.progressOf(one)
    if (last === undefined) moved.push({ index, sinceMs: one.commitMs ?? Infinity, lag: 0 })
    else if (last.offset !== one.offset)
      moved.push({ index, sinceMs: last.backlog.target?.sinceMs ?? Infinity, lag: last.endOffset - last.offset })
  })
  moved.sort((a, b) => a.sinceMs - b.sinceMs || b.lag - a.lag)
  const brief = partitions.map(() => false)
  for (const { index } of moved.slice(Math.max(SAMPLE.min, SAMPLE.share * moved.length))) brief[index] = true
  return brief
}
