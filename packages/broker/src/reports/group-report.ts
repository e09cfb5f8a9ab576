/**
 * Builds the report of a measured group for one principal. The totals and the diagnosis cover only the topics that the
 * principal may describe.
 */
import type { GroupCoordinator, GroupView } from '@kavka/coordinator'
import { diagnoseGroup, lagMsOf, lagOf } from '@kavka/operations'
import type { GroupEvidence } from '@kavka/operations'
import type { GroupDetailReport, GroupReport } from '@kavka/protocol'

export interface MeasuredGroup extends GroupEvidence, Pick<GroupReport, 'type' | 'state'> {
  readonly rebalances: ReturnType<GroupCoordinator['rebalancesOf']>
  /** By producer ID, for the transactions that block a group. */
  readonly transactionalIds: ReadonlyMap<number, string>
}

export interface GroupViewer {
  readonly isVisible: (topic: string) => boolean
  readonly mayDescribeTransaction: (transactionalId: string) => boolean
}

export const SEES_EVERYTHING: GroupViewer = { isVisible: () => true, mayDescribeTransaction: () => true }

export function reportWithoutLag(
  { groupId: id, type, state, memberCount }: GroupView,
  topics: readonly string[],
  { isVisible }: GroupViewer,
): GroupReport {
  return {
    id,
    type,
    state,
    memberCount,
    topics: topics.filter(isVisible).map((topic) => ({ topic, lag: null, uncommittedPartitions: 0 })),
    lag: null,
    lagSeconds: null,
    uncommittedPartitions: 0,
    trend: null,
    consumedPerSec: null,
    producedPerSec: null,
    diagnosis: null,
  }
}

export function groupReport(group: MeasuredGroup, { isVisible, mayDescribeTransaction }: GroupViewer): GroupReport {
  const { id, type, state, memberCount, nowMs } = group
  const partitions = group.partitions.filter(({ topic }) => isVisible(topic))
  const topics = new Map<string, GroupReport['topics'][number]>()
  let lagMs: number | null = null
  for (const one of partitions) {
    const { topic, isCommitted, position } = one
    const { lag, uncommittedPartitions = 0 } = topics.get(topic) ?? {}
    const isUncommitted = !isCommitted && (position === null || position.highWatermark > position.logStartOffset)
    topics.set(topic, {
      topic,
      lag: add(lag, lagOf(one)),
      uncommittedPartitions: uncommittedPartitions + Number(isUncommitted),
    })
    const ageMs = lagMsOf(one, nowMs)
    if (ageMs !== null) lagMs = Math.max(lagMs ?? 0, ageMs)
  }
  const totals = [...topics.values()]
  return {
    id,
    type,
    state,
    memberCount,
    topics: totals,
    lag: totals.length === 0 ? null : totals.reduce<number | null>((sum, { lag }) => add(sum, lag), 0),
    lagSeconds: secondsOf(lagMs),
    uncommittedPartitions: totals.reduce((sum, one) => sum + one.uncommittedPartitions!, 0),
    ...group.history.rates(partitions),
    diagnosis: diagnoseGroup({ ...group, partitions }, (producerId) => {
      const transactionalId = group.transactionalIds.get(producerId)
      return transactionalId !== undefined && mayDescribeTransaction(transactionalId) ? transactionalId : null
    }),
  }
}

export function groupDetailReport(group: MeasuredGroup, viewer: GroupViewer): GroupDetailReport {
  return {
    ...groupReport(group, viewer),
    partitions: group.partitions
      .filter(({ topic }) => viewer.isVisible(topic))
      .map((one) => ({
        topic: one.topic,
        partition: one.partition,
        committedOffset: one.isCommitted ? one.offset : null,
        endOffset: one.position?.highWatermark ?? null,
        lag: lagOf(one),
        lagSeconds: secondsOf(lagMsOf(one, group.nowMs)),
        inFlight: one.position?.inFlight ?? null,
      })),
    history: group.history.lags(viewer.isVisible),
    rebalances: group.rebalances.map(({ startedAtMs, durationMs, epoch, reason, description, clientId }) => ({
      startedAtMs,
      durationMs,
      epoch,
      reason,
      description,
      clientId,
    })),
  }
}

function secondsOf(ms: number | null): number | null {
  return ms === null ? null : ms / 1_000
}

/** A sum without the partitions of an unavailable leader would understate the lag. */
function add(sum: number | null | undefined, value: number | null): number | null {
  return sum === null || value === null ? null : (sum ?? 0) + value
}
