/**
 * The records of a partition as clients see them: the local log, preceded by the records that only the bucket has.
 * Replication sees only the local log, so a follower copies nothing from below its leader's local start offset.
 */
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { BATCH_HEADER_BYTES, batchSizeBytes, ErrorCode } from '@kavka/protocol'
import type { Offset } from '@kavka/protocol'
import type { LogReadOutcome, LogReadRequest, TimestampedOffset } from '@kavka/storage'
import type { PartitionView, RecordSource } from '../api.ts'
import type { PartitionTier, TierOf } from '../tier-port.ts'

type Reading = LogReadOutcome | Promise<LogReadOutcome>
/** The error is a protocol error code. */
export type TimestampLookup = Result<TimestampedOffset | null, number>

const OUT_OF_RANGE: LogReadOutcome = { kind: 'offset-out-of-range' }
const DOWNLOAD_WAIT_MS = 1_000
const DOWNLOAD_WAITS_MAX = 30

export class PartitionRecords implements RecordSource {
  readonly #partition: PartitionView
  readonly #tierOf: TierOf | undefined

  constructor(partition: PartitionView, tierOf: TierOf | undefined) {
    this.#partition = partition
    this.#tierOf = tierOf
  }

  get tier(): PartitionTier | null {
    return this.#partition.log.config.remoteStorageEnable === true ? (this.#tierOf?.(this.#partition) ?? null) : null
  }

  /** A follower may learn of the first upload later than of the local deletion that followed it. */
  get startOffset(): Offset {
    const { tier } = this
    const { log, role } = this.#partition
    if (tier === null) return log.logStartOffset
    return (tier.state?.startOffset ?? (role === 'leader' ? log.logStartOffset : 0)) as Offset
  }

  /** True if a follower must not announce its position yet. It then loads the producer state from the bucket. */
  awaitsProducers(): boolean {
    const { tier } = this
    if (tier === null || this.#partition.log.tiering?.lacksProducers !== true) return false
    // A restore keeps no producers of its source, and its leader uploads nothing until the followers have the records.
    if (this.#partition.log.logEndOffset <= (this.#partition.backupOrigin?.endOffset ?? -1)) return false
    tier.loadProducers()
    return true
  }

  /** A reader at such an offset is below the log start offset, but has missed no record, so it must not be reset. */
  isInDeletedGap(offset: number): boolean {
    const { backupOrigin, linkOrigin } = this.#partition
    const { startOffset } = this
    if (offset >= startOffset) return false
    return (
      (backupOrigin != null && backupOrigin.endOffset <= offset && startOffset <= backupOrigin.nextOffset) ||
      (linkOrigin != null && linkOrigin.cutOffset <= offset && startOffset <= linkOrigin.nextOffset)
    )
  }

  read(request: LogReadRequest & { readonly showsLosses?: boolean | undefined }): Reading {
    const { backupOrigin, linkOrigin, log } = this.#partition
    const hasEmptyBatches = linkOrigin != null || (log.repair?.lostRanges.length ?? 0) > 0
    const isPlain = !hasEmptyBatches && request.startOffset >= (backupOrigin?.nextOffset ?? -Infinity)
    if (!isPlain && this.isInDeletedGap(request.startOffset))
      return this.read({ ...request, startOffset: this.startOffset })
    const reading = this.#read(request)
    // Without compaction, an empty batch shows the link of another cluster that this log has lost records.
    if (request.showsLosses === true && (isPlain || !log.cleaner.isCompacted)) return reading
    return reading instanceof Promise
      ? reading.then((read) => this.#pastEmptyBatches(request, read))
      : this.#pastEmptyBatches(request, reading)
  }

  #read(request: LogReadRequest): Reading {
    const { tier } = this
    const { log } = this.#partition
    if (tier === null) return log.read(request)
    if (request.startOffset < this.startOffset) return OUT_OF_RANGE
    if (request.startOffset < log.logStartOffset) return this.#readTier(tier, request)
    const reading = log.read(request)
    if (!(reading instanceof Promise)) return reading
    // Local retention can pass the offset during the read.
    return reading.then((outcome) =>
      outcome.kind === 'offset-out-of-range' && request.startOffset < log.logStartOffset ? this.read(request) : outcome,
    )
  }

  async readOrWait(request: LogReadRequest): Promise<LogReadOutcome> {
    for (let waits = 0; ; waits++) {
      const outcome = await this.read(request)
      if (outcome.kind !== 'read' || outcome.isLoading !== true) return outcome
      if (waits === DOWNLOAD_WAITS_MAX)
        return { kind: 'failed', errorCode: ErrorCode.REQUEST_TIMED_OUT, message: 'The bucket did not respond' }
      await this.tier?.nextDownload(DOWNLOAD_WAIT_MS)
    }
  }

  knownCorruption(): string | null {
    const { corruption } = this.#partition.log
    if (corruption !== null) return `${corruption.message}. Run \`kavka cluster health\``
    const loss = this.tier?.knownLoss() ?? null
    return loss === null ? null : `${loss}. Run \`kavka bucket check --verify\``
  }

  offsetForTimestamp(timestampMs: number): Promise<TimestampLookup> {
    const { log } = this.#partition
    return this.#withStableLocalStart(async () => {
      const remote = await this.#searchTier(timestampMs)
      if (!remote.ok || remote.value !== null) return remote
      // Like a read, the lookup waits until the leader knows whether the bucket has the offsets before the local log.
      if ((this.tier?.state?.endOffset ?? Infinity) < log.logStartOffset) return failure(ErrorCode.OFFSET_NOT_AVAILABLE)
      // The local log follows the start offset of the tier with a delay.
      return localLookup(await log.offsetForTimestamp(timestampMs, this.startOffset))
    })
  }

  offsetOfMaxTimestamp(): Promise<TimestampLookup> {
    const { log } = this.#partition
    return this.#withStableLocalStart(async () => {
      const local = localLookup(await log.offsetOfMaxTimestamp())
      const remoteMs = this.tier?.state?.maxTimestampMs ?? -1
      if (!local.ok || remoteMs < Math.max(0, local.value?.timestampMs ?? 0)) return local
      const remote = await this.#searchTier(remoteMs)
      return remote.ok && remote.value === null ? local : remote
    })
  }

  /**
   * The cleaner leaves an empty batch in each segment that it empties, and a link or a repair can end a segment with
   * some. kafkajs never advances past such a response, and librdkafka reports an error after several.
   */
  #pastEmptyBatches(request: LogReadRequest, read: LogReadOutcome): Reading {
    if (read.kind !== 'read' || read.sizeBytes === 0 || read.nextOffset >= request.endOffsetMax) return read
    if (read.records.some(hasRecords)) return read
    read.memory?.giveBack()
    // A small fetch reads one batch at a time, so a direct call could overflow the stack.
    return Promise.resolve().then(() => this.read({ ...request, startOffset: read.nextOffset }))
  }

  #readTier(tier: PartitionTier, request: LogReadRequest): Reading {
    const { log } = this.#partition
    const { startOffset } = request
    const endOffset = tier.state?.endOffset ?? 0
    const remote = startOffset < endOffset ? tier.read(request) : null
    if (remote !== null) return remote
    // The metadata has yet to show the upload.
    if (endOffset < log.logStartOffset)
      return { kind: 'read', records: [], sizeBytes: 0, nextOffset: startOffset, isLoading: true }
    // Neither tier has these offsets, so they are skipped like a gap in a compacted log.
    return this.read({ ...request, startOffset: log.logStartOffset })
  }

  async #searchTier(timestampMs: number): Promise<TimestampLookup> {
    const { tier } = this
    const { logStartOffset } = this.#partition.log
    const isInRange = tier !== null && this.startOffset < logStartOffset
    if (!isInRange || (tier.state?.maxTimestampMs ?? -1) < timestampMs) return success(null)
    return tier.offsetForTimestamp(timestampMs, logStartOffset)
  }

  /** Records that leave the local log between the searches of the two tiers would be missed by both. */
  async #withStableLocalStart(search: () => Promise<TimestampLookup>): Promise<TimestampLookup> {
    const { log } = this.#partition
    const { logStartOffset } = log
    const found = await search()
    const isStable = this.tier === null || log.logStartOffset === logStartOffset
    return isStable || !found.ok ? found : this.#withStableLocalStart(search)
  }
}

function hasRecords(batches: Buffer): boolean {
  for (let at = 0; at < batches.length; at += BATCH_HEADER_BYTES)
    if (batchSizeBytes(batches, at) > BATCH_HEADER_BYTES) return true
  return false
}

function localLookup(found: TimestampedOffset | 'corrupt' | null): TimestampLookup {
  return found === 'corrupt' ? failure(ErrorCode.CORRUPT_MESSAGE) : success(found)
}
