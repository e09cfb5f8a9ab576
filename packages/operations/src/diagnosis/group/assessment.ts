/** Decides whether a group is behind on a partition, and words the evidence. The rules then look for the cause. */
import { formatDuration } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import type { LagCause, LagDiagnosis, TopicPartition } from '@kavka/protocol'
import { counted } from '../wording.ts'
import { commitIntervalMsOf } from './lag-history.ts'
import type { GroupEvidence, ObservedPartition } from './lag-history.ts'
import { idleReader, lagMsOf, lagOf, readerAtEnd } from './measurement.ts'
import { BEHIND_MS, measuredWaitMs, toleranceMsOf } from './partition-progress.ts'

export interface AssessedPartition extends ObservedPartition {
  /** 0 if the leader has not reported. */
  readonly lag: number
  readonly behindMs: number
  /** Records wait for longer than the group's commit interval explains. */
  readonly isBehind: boolean
  /** The committed offset advances at its usual interval. */
  readonly isAdvancing: boolean
}

export interface AssessedGroup extends GroupEvidence {
  readonly partitions: readonly AssessedPartition[]
  /** The partitions with lag that the group subscribes to, the furthest behind first. */
  readonly lagging: readonly AssessedPartition[]
  readonly behind: readonly AssessedPartition[]
  /** Null if the ID is not known, or if the viewer may not describe it. */
  transactionalIdOf(producerId: number): string | null
}

export type Rule = (group: AssessedGroup) => LagDiagnosis | null

/** Kafka Streams commits every 30 s, and a Kafka Connect sink every 60 s. */
export const UNKNOWN_INTERVAL_MS = 75_000
export const RHYTHM_SAMPLES_MIN = 2
const PARTITIONS_MAX = 20

export function assess(group: GroupEvidence, transactionalIdOf: AssessedGroup['transactionalIdOf']): AssessedGroup {
  const { nowMs } = group
  const groupIntervalMs = commitIntervalMsOf(group.partitions)
  const partitions = group.partitions.map((one): AssessedPartition => {
    const { rhythm, throttle, advancedMs, runningSinceMs } = one.progress
    const hasRhythm = rhythm.samples >= RHYTHM_SAMPLES_MIN
    const usualMs = toleranceMsOf(hasRhythm ? rhythm.leastMs : groupIntervalMs)
    // A consumer that fetches every record at once probably commits at an interval that has not been observed yet.
    const mayCommitRarely = !hasRhythm && throttle === null && readerAtEnd(one) !== undefined
    const lag = lagOf(one) ?? 0
    const behindMs = lag === 0 ? 0 : behindMsOf(one, nowMs)
    // V8 is many times slower if a spread is followed by further fields.
    return {
      topic: one.topic,
      partition: one.partition,
      offset: one.offset,
      isCommitted: one.isCommitted,
      commitMs: one.commitMs,
      completed: one.completed,
      isSubscribed: one.isSubscribed,
      hasLeader: one.hasLeader,
      position: one.position,
      readers: one.readers,
      throttledClientId: one.throttledClientId,
      progress: one.progress,
      lag,
      behindMs,
      isBehind: behindMs > Math.max(usualMs, mayCommitRarely ? UNKNOWN_INTERVAL_MS : 0),
      isAdvancing: runningSinceMs !== null && nowMs - advancedMs <= usualMs,
    }
  })
  const lagging = partitions
    .filter(({ lag, isSubscribed }) => lag > 0 && isSubscribed)
    .toSorted((a, b) => b.behindMs - a.behindMs)
  return { ...group, partitions, lagging, behind: lagging.filter(({ isBehind }) => isBehind), transactionalIdOf }
}

/** A timestamp that is older than its record, as in a backfill, is ignored. */
export function behindMsOf(partition: ObservedPartition, nowMs: number): number {
  const { progress } = partition
  const ageMs = lagMsOf(partition, nowMs) ?? 0
  const isPlausible = ageMs <= nowMs - progress.backlog.writtenAfterMs + BEHIND_MS / 2
  const measuredMs = measuredWaitMs(progress)
  return isPlausible ? Math.max(ageMs, measuredMs) : measuredMs
}

export function diagnosis(
  cause: LagCause,
  affected: readonly TopicPartition[],
  texts: Pick<LagDiagnosis, 'summary' | 'advice' | 'evidence'>,
): LagDiagnosis {
  const partitions = affected.slice(0, PARTITIONS_MAX).map(({ topic, partition }) => ({ topic, partition }))
  return { cause, ...texts, partitions, transactionalId: null }
}

export function named(partitions: readonly TopicPartition[]): string {
  return `${topicPartitionName(partitions[0]!)}${partitions.length > 1 ? ` (and ${partitions.length - 1} more)` : ''}`
}

/** What was observed about the commits and fetches of one partition. */
export function observations(partition: AssessedPartition, { nowMs, memberCount }: AssessedGroup): string[] {
  const { offset, isCommitted, commitMs, position, lag, progress } = partition
  const { advancedMs, rhythm } = progress
  const name = topicPartitionName(partition)
  const deleted = isCommitted ? (position?.logStartOffset ?? 0) - offset : 0
  const [atEnd, idle] = memberCount === 0 ? [] : [readerAtEnd(partition), idleReader(partition, nowMs - advancedMs)]
  const since = formatDuration(nowMs - advancedMs)
  return [
    isCommitted
      ? `${name} has ${counted(lag, 'record')} after offset ${offset}, which has been its ${commitMs === null ? 'start' : 'committed'} offset for at least ${since}.`
      : `The group has no committed offset for ${name}, which has at least ${counted(lag, 'new record')}.`,
    rhythm.samples >= RHYTHM_SAMPLES_MIN &&
      `Recently, the offset advanced at least every ${formatDuration(Math.max(1_000, rhythm.mostMs))} while records waited.`,
    deleted > 0 &&
      `The log now starts at offset ${offset + deleted}, so the group may have missed up to ${counted(deleted, 'deleted record')}.`,
    atEnd !== undefined && `A client with the ID ${atEnd.clientId} fetches at the end of the partition.`,
    idle !== undefined &&
      `A client with the ID ${idle.clientId} has not fetched the partition for ${formatDuration(idle.idleMs)}.`,
    position?.inFlight != null && `${counted(position.inFlight, 'record')} in flight.`,
  ].filter((fact) => fact !== false)
}
