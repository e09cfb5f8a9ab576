import type { Uuid } from '@kavka/protocol'

/** A partition's leader in the source. Any error discards the route, and with it the results of its checks. */
export interface Route {
  readonly brokerId: number
  readonly followerIds: readonly number[]
  readonly topicId: Uuid
  /** The leader epoch in the source's metadata. Requests can use a higher one. */
  readonly listedEpoch: number
  leaderEpoch: number
  /** The next check: the end of the last copied epoch, the records that the copy relies on, or the last batch. */
  check: 'epoch' | 'later-records' | 'overlap' | 'passed'
  /** Fetches by topic name have paused since the last comparison, so the source may have recreated the topic. */
  wasInterrupted: boolean
  /** This leader has reported that it compacts the topic. It is asked only about a gap. */
  isCompacted: boolean
  /** The lowest `delete.retention.ms` that the source has reported, and the monotonic time of the last report. */
  retention: { readonly valueMs: number; readonly readMs: number } | null
  /** When the log last had no open transaction. This leader still had the records of all later ones then. */
  transactionFreeMs: number | null
  /** Since this time, the source has returned nothing between the position and its high watermark. */
  emptySinceMs: number | null
}

/** The leader in the source's last fresh metadata, and the time just before that was read. */
export interface ConfirmedLeader {
  readonly topicId: Uuid
  readonly brokerId: number
  readonly epoch: number
  readonly timeMs: number
}
