import type { TierPartition } from '@kavka/controller'
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { Offset } from '@kavka/protocol'
import type {
  LogReadOutcome,
  LogReadRequest,
  MissingBatches,
  PartitionLog,
  ReplicaBatches,
  TimestampedOffset,
} from '@kavka/storage'

export type Reading = LogReadOutcome | Promise<LogReadOutcome>
/** The error is a protocol error code. */
export type TimestampLookup = Result<TimestampedOffset | null, number>

/** The arguments of `PartitionLog.truncateFullyAndStartAt`. */
export interface LogRestart {
  readonly reason: Parameters<PartitionLog['truncateFullyAndStartAt']>[1]
  readonly keptOffset?: number | undefined
}

/** The records of a replica that has only its local log. A subclass can add older records from elsewhere. */
export class RecordStore {
  protected readonly log: PartitionLog

  constructor(log: PartitionLog) {
    this.log = log
  }

  /** The log start offset that clients see. */
  get startOffset(): Offset {
    return this.log.logStartOffset
  }

  get uploaded(): TierPartition | null {
    return null
  }

  /** Never waits for a download. The outcome then has `isLoading`. */
  read(request: LogReadRequest): Reading {
    return this.log.read(request)
  }

  /** Resolves when a download ends, or after the timeout. */
  async nextDownload(_timeoutMs: number): Promise<void> {}

  async offsetForTimestamp(timestampMs: number): Promise<TimestampLookup> {
    return asLookup(this.log, await this.log.offsetForTimestamp(timestampMs, this.startOffset))
  }

  async offsetOfMaxTimestamp(): Promise<TimestampLookup> {
    return asLookup(this.log, await this.log.offsetOfMaxTimestamp())
  }

  /** Describes unrepaired corruption that a read has found, and names the command that shows more. */
  knownCorruption(): string | null {
    const { corruption } = this.log
    return corruption && `${corruption.message}. Run \`kavka cluster health\``
  }

  /** The last source for the repair of a corrupt local segment. */
  batchesFor(_missing: MissingBatches): Promise<ReplicaBatches> {
    return Promise.resolve({ kind: 'none' })
  }

  /** Called when the replica becomes the leader. */
  elected(): void {}

  /** On a leader: the step before a local deletion, if one is needed. It resolves with a protocol error code. */
  raiseStartOffset(_offset: number, _timeoutMs: number): Promise<number> | null {
    return null
  }

  /** On a follower whose leader's log starts at `offset`. */
  followLogStart(offset: Offset): void {
    this.log.advanceLogStartOffset(offset)
  }

  /** On a follower that must drop its log and restart at the offset. Returns null if it must retry later. */
  planRestart(_offset: Offset): LogRestart | null {
    return { reason: 'out-of-range' }
  }

  /** Starts to load the producer state of the records before an empty local log. */
  loadProducers(): void {}

  /**
   * True while the replica loads that state. A follower must not announce its position yet, and a leader must not
   * append. It could not detect a retried batch, and only an empty log shows that it lacks the state.
   */
  awaitsProducers(): boolean {
    return false
  }
}

function asLookup(log: PartitionLog, found: TimestampedOffset | 'corrupt' | null): TimestampLookup {
  if (found !== 'corrupt') return success(found)
  return failure(log.corruption?.isUnreadable === true ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.CORRUPT_MESSAGE)
}
