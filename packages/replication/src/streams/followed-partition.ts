/** The state of one partition on the follower side of a stream, and the position that it reports to the leader. */
import { ErrorCode } from '@kavka/protocol'
import type { Partition } from '../partition/partition.ts'
import type { FollowerPosition, LeaderPartitionFrame, PartitionKey } from '../ports.ts'

export interface Followed extends PartitionKey {
  readonly hosted: Partition
  /** When the position must be sent to the leader again. */
  announce: 'now' | 'after-back-off' | 'when-allowed' | 'done'
  hasAcknowledgment: boolean
  /** True while its position is to be sent. The fetcher's queue then holds it, and skips it otherwise. */
  isQueued: boolean
  /** True once the leader has requested the cleaned offset for the announced position. */
  reportsCleaned: boolean
}

/** Only entries without records qualify, so queued entries never retain pooled buffers. */
export function mayTruncate(
  { records, errorCode, divergingEpoch, logStartOffset }: LeaderPartitionFrame,
  hosted: Partition,
): boolean {
  if (records.length > 0) return false
  return (
    errorCode !== ErrorCode.NONE ||
    divergingEpoch !== null ||
    (hosted.hasLog && logStartOffset > hosted.log.logEndOffset)
  )
}

export function positionOf(followed: Followed): FollowerPosition | null {
  const { hosted } = followed
  const { current } = hosted
  if (current.kind !== 'follower' || current.state === null) return null
  const log = hosted.integrity.announcedLog
  const intent = followed.announce === 'now' ? 'restart' : 'acknowledge'
  if (intent === 'acknowledge' && !followed.hasAcknowledgment) return null
  followed.announce = 'done'
  followed.hasAcknowledgment = false
  if (intent === 'restart') followed.reportsCleaned = false
  const from =
    intent === 'restart'
      ? current.state.announce(log)
      : { fetchOffset: log.logEndOffset, lastFetchedEpoch: log.latestEpoch ?? -1 }
  const space = hosted.hasLog ? hosted.log.space : 'available'
  const position: FollowerPosition = {
    topicId: followed.topicId,
    partition: followed.partition,
    currentLeaderEpoch: current.state.leaderEpoch,
    fetchOffset: from.fetchOffset,
    lastFetchedEpoch: from.lastFetchedEpoch,
    durableEndOffset: log.durableEndOffset,
    logStartOffset: hosted.hasLog ? hosted.log.durableLogStartOffset : log.logStartOffset,
    highWatermark: log.highWatermark,
    intent,
    space: space === 'available' ? undefined : space,
  }
  return followed.reportsCleaned
    ? { ...position, cleanedEndOffset: hosted.log.cleaner.cleanedEndOffset ?? 0 }
    : position
}
