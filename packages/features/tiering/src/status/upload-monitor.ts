/**
 * Measures how far uploads are behind. Every figure comes from the local logs and the metadata, and none from the
 * uploads themselves, so the figures keep changing while an upload fails or hangs.
 */
import type { Clock } from '@kavka/kernel'
import { sizeOf } from '../manifest/manifest.ts'
import type { ReplicaTier } from '../replica-tier.ts'
import { segmentsToUpload } from '../upload/retention-rules.ts'

/** The growth is measured over one to two of these periods. */
const RATE_PERIOD_MS = 300_000
/** A longer list is thinned out, which can only shorten a reported wait. */
const DUES_MAX = 64

export type MonitoredReplica = Pick<ReplicaTier, 'view' | 'state' | 'problem'>

export interface ReplicaStatus {
  readonly replica: MonitoredReplica
  /** The closed segments that are not completely uploaded. */
  readonly lagBytes: number
  readonly lagSegments: number
  /** A closed segment has waited for its upload at least this long. */
  readonly waitMs: number
  /** The first of those segments ends after the last stable offset (LSO) because of an open transaction. */
  readonly awaitsTransaction: boolean
  /** The growth of the records that cannot leave the disk. It is negative while the uploads catch up. */
  readonly growthBytesPerSecond: number
}

interface Sample {
  readonly atMs: number
  readonly pendingBytes: number
}

/** The records below `endOffset` were due for upload at `sinceMs`. */
interface Due {
  readonly endOffset: number
  readonly sinceMs: number
}

interface History {
  readonly uploadedOffset: number
  /** Oldest first. */
  readonly dues: readonly Due[]
  readonly older: Sample
  readonly newer: Sample
}

export class UploadMonitor {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #isUploaded: (topic: string) => boolean
  readonly #histories = new WeakMap<MonitoredReplica, History>()

  /** `isUploaded` is false for a topic with `remote.log.copy.disable`, which never lags. */
  constructor(clock: Pick<Clock, 'monotonicMs'>, isUploaded: (topic: string) => boolean) {
    this.#clock = clock
    this.#isUploaded = isUploaded
  }

  /** Call it periodically for each replica. */
  sample(replica: MonitoredReplica): void {
    const { uploadedOffset, closed, pendingBytes } = this.#backlogOf(replica)
    const now = { atMs: this.#clock.monotonicMs(), pendingBytes }
    const before = this.#histories.get(replica)
    // A follower rolls its segments at other offsets, so its leader may still write the end of the last closed one.
    const dueOffset = closed.at(replica.view.role === 'leader' ? -1 : -2)?.endOffset
    const waiting = dueOffset === undefined ? [] : (before?.dues ?? []).filter((one) => one.endOffset > uploadedOffset)
    const dues = waiting.length < DUES_MAX ? waiting : waiting.filter((_, index) => index % 2 === 0)
    if (dueOffset !== undefined && dueOffset !== dues.at(-1)?.endOffset)
      dues.push({ endOffset: dueOffset, sinceMs: now.atMs })
    const hasCaughtUp = before === undefined || (waiting.length === 0 && uploadedOffset > before.uploadedOffset)
    const [older, newer] = hasCaughtUp
      ? [now, now]
      : now.atMs - before.newer.atMs >= RATE_PERIOD_MS
        ? [before.newer, now]
        : [before.older, before.newer]
    this.#histories.set(replica, { uploadedOffset, dues, older, newer })
  }

  statusOf(replica: MonitoredReplica): ReplicaStatus {
    const { uploadedOffset, closed, pendingBytes } = this.#backlogOf(replica)
    const { lastStableOffset, highWatermark } = replica.view.log
    const { dues, older } = this.#histories.get(replica) ?? {}
    const due = closed.length === 0 ? undefined : dues?.find(({ endOffset }) => endOffset > uploadedOffset)
    const nowMs = this.#clock.monotonicMs()
    const elapsedMs = nowMs - (older?.atMs ?? nowMs)
    return {
      replica,
      lagBytes: sizeOf(closed),
      lagSegments: closed.length,
      waitMs: nowMs - (due?.sinceMs ?? nowMs),
      awaitsTransaction: lastStableOffset < Math.min(highWatermark, closed[0]?.endOffset ?? 0),
      growthBytesPerSecond: elapsedMs > 0 ? ((pendingBytes - older!.pendingBytes) * 1_000) / elapsedMs : 0,
    }
  }

  #backlogOf({ view: { log, topicPartition }, state }: MonitoredReplica) {
    const uploadedOffset = Math.max(state?.endOffset ?? 0, log.logStartOffset)
    const segments = this.#isUploaded(topicPartition.topic) ? log.tiering!.segments() : []
    const closed = segmentsToUpload(segments, uploadedOffset)
    return { uploadedOffset, closed, pendingBytes: sizeOf(closed) + sizeOf(segments.slice(-1)) }
  }
}
