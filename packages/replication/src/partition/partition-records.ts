/** The records of a partition as clients see them: those of its store, without gaps and empty batches. */
import { BATCH_HEADER_BYTES, batchSizeBytes, ErrorCode } from '@kavka/protocol'
import type { Offset } from '@kavka/protocol'
import type { LogReadOutcome, LogReadRequest } from '@kavka/storage'
import type { PartitionView, RecordSource } from '../api.ts'
import type { Reading } from '../record-store.ts'

const DOWNLOAD_WAIT_MS = 1_000
const DOWNLOAD_WAITS_MAX = 30

export class PartitionRecords implements RecordSource {
  readonly #partition: PartitionView

  constructor(partition: PartitionView) {
    this.#partition = partition
  }

  get startOffset(): Offset {
    return this.#partition.store.startOffset
  }

  /** A reader at such an offset is below the log start offset, but has missed no record, so it must not be reset. */
  isInDeletedGap(offset: number): boolean {
    const { startOffset } = this
    if (offset >= startOffset) return false
    return this.#partition.lineage.gaps.some((gap) => gap.endOffset <= offset && startOffset <= gap.nextOffset)
  }

  read(request: LogReadRequest & { readonly showsLosses?: boolean | undefined }): Reading {
    const { lineage, log, store } = this.#partition
    const isPlain = request.startOffset >= lineage.fillerEndOffset && (log.repair?.lostRanges.length ?? 0) === 0
    if (!isPlain && this.isInDeletedGap(request.startOffset))
      return this.read({ ...request, startOffset: this.startOffset })
    const reading = store.read(request)
    // Without compaction, an empty batch shows the link of another cluster that this log has lost records.
    if (request.showsLosses === true && (isPlain || !log.cleaner.isCompacted)) return reading
    return reading instanceof Promise
      ? reading.then((read) => this.#pastEmptyBatches(request, read))
      : this.#pastEmptyBatches(request, reading)
  }

  async readOrWait(request: LogReadRequest): Promise<LogReadOutcome> {
    for (let waits = 0; ; waits++) {
      const outcome = await this.read(request)
      if (outcome.kind !== 'read' || outcome.isLoading !== true) return outcome
      if (waits === DOWNLOAD_WAITS_MAX)
        return { kind: 'failed', errorCode: ErrorCode.REQUEST_TIMED_OUT, message: 'The bucket did not respond' }
      await this.#partition.store.nextDownload(DOWNLOAD_WAIT_MS)
    }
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
}

function hasRecords(batches: Buffer): boolean {
  for (let at = 0; at < batches.length; at += BATCH_HEADER_BYTES)
    if (batchSizeBytes(batches, at) > BATCH_HEADER_BYTES) return true
  return false
}
