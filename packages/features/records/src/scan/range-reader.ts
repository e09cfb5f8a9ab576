/** Reads a range of one partition in either direction with a bounded buffer. */
import { ClientError, detached, leaderSource, memoryOf, readRecordQueue } from '@kavka/client'
import type { ConsumerRecord, KafkaClient, PartitionSource, RecordQueue } from '@kavka/client'
import { batchBaseOffset, batchMagic, batchRecordCount, topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'

export interface OffsetRange extends TopicPartition {
  readonly start: number
  /** Exclusive. */
  readonly end: number
}

export interface ReadOptions {
  readonly isBackward: boolean
  readonly isolation: 'read_uncommitted' | 'read_committed'
  readonly isWhole?: boolean
  /**
   * For a forward read to the end of the log. Compaction can remove a record because of a successor that was written
   * after the range was chosen. The range then grows to include all such successors, so that no key is missing.
   */
  readonly includesSuccessors?: boolean
  /** Reports records that a forward read lacks: deleted ones, or successors that it does not include. */
  readonly onMissed?: (partition: TopicPartition, cause: 'deleted' | 'compacted') => void
  readonly fetchBytes: number
  /** A batch can be much larger than this. Its further records are then dropped and fetched again. */
  readonly bufferBytes: number
  readonly recordBytesMax?: number
  /** The reader awaits this before each fetch. It throws to stop the read. */
  readonly pace: () => Promise<void>
}

/** Long enough for a leader election, and short enough to report an offline partition to a waiting user. */
const READ_TIMEOUT = { timeoutMs: 5_000 } as const
/** The high watermark of a new leader can be behind that of the previous one until its followers have fetched. */
const SHORT_LOG_WAIT_MS = 30_000
const SHORT_LOG_BACKOFF_MS = 250
const FIRST_WINDOW = 64
/** Records are decoded in small steps, so that they are garbage before the collector has to move them. */
const STEP_BYTES = 32_768

export function sizeOf({ key, value, headers }: ConsumerRecord): number {
  let bytes = (key?.length ?? 0) + (value?.length ?? 0)
  for (const header of headers) bytes += header.key.length + (header.value?.length ?? 0)
  return bytes
}

export class RangeReader {
  readonly range: OffsetRange
  readonly #source: PartitionSource
  readonly #options: ReadOptions
  /** The part of the range that has not been decoded. */
  #start: number
  #end: number
  /** The next record is last. */
  #buffer: ConsumerRecord[] = []
  /** The fetched records from `#start` on, in a forward read. */
  #queue: RecordQueue | null = null
  #window = FIRST_WINDOW
  /** The end of the readable records at the last fetch. */
  #visibleEnd = 0
  /** The timestamp of the next record. It stays valid after `dropIfOversized`. */
  timestamp = 0

  constructor(kafka: KafkaClient, range: OffsetRange, options: ReadOptions) {
    this.range = range
    const leader = leaderSource(kafka, range, READ_TIMEOUT)
    this.#source = {
      ...leader,
      fetch: async (offset, read) => {
        await options.pace()
        const data = await leader.fetch(offset, read)
        if (!('restartOffset' in data))
          this.#visibleEnd = options.isolation === 'read_committed' ? data.lastStableOffset : data.highWatermark
        else if (data.restartOffset > offset) options.onMissed?.(range, 'deleted')
        return data
      },
    }
    this.#options = options
    this.#start = range.start
    this.#end = range.end
  }

  get head(): ConsumerRecord | undefined {
    return this.#buffer.at(-1)
  }

  /** The boundary between the offsets that were taken and the rest. */
  get position(): number {
    const { head } = this
    if (this.#options.isBackward) return head === undefined ? this.#end : head.offset + 1
    return head?.offset ?? Math.min(this.#start, this.#end)
  }

  get remaining(): number {
    return Math.max(0, this.#options.isBackward ? this.position - this.range.start : this.#end - this.position)
  }

  take(): ConsumerRecord {
    const record = this.#buffer.pop()!
    this.timestamp = this.head?.timestamp ?? 0
    return record
  }

  /** After this call, `head` is undefined only if the whole range has been read. */
  async fill(): Promise<void> {
    while (this.#buffer.length === 0 && this.#start < this.#end)
      await (this.#options.isBackward ? this.#readLastWindow() : this.#readNext())
    this.timestamp = this.head?.timestamp ?? 0
  }

  /** A single record can exceed the buffer size. A reader that has to wait drops it, and `fill` fetches it again. */
  dropIfOversized(): void {
    const { bufferBytes, isBackward } = this.#options
    if (memoryOf(this.head!) <= bufferBytes) return
    if (isBackward) this.#end = this.position
    else this.#start = this.position
    this.#buffer = []
    this.#queue = null
  }

  async #readNext(): Promise<void> {
    const { bufferBytes } = this.#options
    const queue = this.#queue ?? (await this.#fetch(this.#start))
    if (typeof queue === 'number') return void (this.#start = queue)
    const stepBytes = Math.min(STEP_BYTES, bufferBytes / 4)
    let records = this.#decode(queue, stepBytes)
    const heldBytes = memoryOfAll(records)
    const fits = queue.retainedBytes + heldBytes <= bufferBytes
    if (!fits) records = records.concat(this.#decode(queue, bufferBytes - heldBytes))
    this.#start = queue.position
    // The last record can exceed the buffer size, which only the head may do.
    if (records.length > 1 && memoryOf(records.at(-1)!) > bufferBytes) this.#start = records.pop()!.offset
    this.#queue = fits && queue.count > 0 && this.#start < this.#end ? queue : null
    // Records are views into the buffer of their batch, so they would keep the whole batch in memory.
    const isSmall = fits && (this.#queue !== null || queue.decompressedBytes <= bufferBytes)
    this.#buffer = (isSmall ? records : records.map(detached)).toReversed()
  }

  /**
   * Fetch only reads forward, so this method reads a window of offsets that precedes the end of the range. The window
   * is sized to fill most of the buffer.
   */
  async #readLastWindow(): Promise<void> {
    const { bufferBytes } = this.#options
    let start = Math.max(this.#start, this.#end - this.#window)
    let kept: ConsumerRecord[] = []
    let [bytes, batchBytes] = [0, 0]
    for (let offset = start; offset < this.#end;) {
      const queue = await this.#fetch(offset)
      if (typeof queue === 'number') {
        offset = queue
        continue
      }
      const records = this.#decode(queue, bufferBytes)
      batchBytes += queue.retainedBytes + queue.decompressedBytes
      kept = kept.concat(batchBytes > bufferBytes ? records.map(detached) : records)
      bytes += memoryOfAll(records)
      // If the window was too large, its older part is read again later.
      let dropped = 0
      for (; bytes > bufferBytes && dropped < kept.length - 1; dropped++) bytes -= memoryOf(kept[dropped]!)
      if (dropped > 0) [start, kept] = [kept[dropped]!.offset, kept.slice(dropped)]
      offset = queue.position
    }
    this.#window = Math.ceil((this.#end - start) * Math.min(8, (0.75 * bufferBytes) / Math.max(1, bytes)))
    this.#buffer = kept
    this.#end = start
  }

  #decode(queue: RecordQueue, bytesLeft: number): ConsumerRecord[] {
    const records: ConsumerRecord[] = []
    const { recordBytesMax = Infinity } = this.#options
    queue.takeInto(records, this.#end - queue.position, { bytesLeft, recordBytesMax })
    while (records.length > 0 && records.at(-1)!.offset >= this.#end) records.pop()
    return records
  }

  #noteCompaction(): void {
    if (this.#visibleEnd <= this.#end) return
    if (this.#options.includesSuccessors === true) this.#end = this.#visibleEnd
    else this.#options.onMissed?.(this.range, 'compacted')
  }

  /** Returns the offset at which to continue if the fetch has no records. */
  async #fetch(offset: number): Promise<RecordQueue | number> {
    const { fetchBytes: bytesMax, isolation, isWhole = false } = this.#options
    for (let waitedMs = 0; ; waitedMs += SHORT_LOG_BACKOFF_MS) {
      const { queue, nextOffset } = await readRecordQueue(this.#source, offset, { isolation, bytesMax })
      if (!this.#options.isBackward && hasGaps(queue, offset, this.#end)) this.#noteCompaction()
      if (queue.count > 0) return queue
      if (nextOffset > offset) return nextOffset
      if (!isWhole) return this.#end
      if (nextOffset < offset || waitedMs >= SHORT_LOG_WAIT_MS)
        throw new ClientError(
          `Failed to read ${topicPartitionName(this.range)} from offset ${offset} to ${this.#end}: the log has become shorter. The topic was re-created or truncated, or its new leader is behind`,
        )
      await this.#source.pause(SHORT_LOG_BACKOFF_MS)
    }
  }
}

/** Whether offsets from `start` to `end` lack their records. Only compaction leaves such gaps. */
function hasGaps({ batches }: RecordQueue, start: number, end: number): boolean {
  let next = start
  for (const { bytes, lastOffset } of batches) {
    if (next >= end || batchMagic(bytes, 0) < 2) return false
    if (lastOffset + 1 - Math.min(next, batchBaseOffset(bytes, 0)) > batchRecordCount(bytes, 0)) return true
    next = lastOffset + 1
  }
  return false
}

function memoryOfAll(records: readonly ConsumerRecord[]): number {
  return records.reduce((sum, record) => sum + memoryOf(record), 0)
}
