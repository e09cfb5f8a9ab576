/** Reads a range of one partition in either direction with a bounded buffer. */
import { leaderSource, readRecords } from '@kavka/client'
import type { ConsumerRecord, FetchedRecords, KafkaClient, PartitionSource } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'

export interface OffsetRange extends TopicPartition {
  readonly start: number
  /** Exclusive. */
  readonly end: number
}

export interface ReadOptions {
  readonly isBackward: boolean
  readonly isolation: 'read_uncommitted' | 'read_committed'
  readonly fetchBytes: number
  /** A batch can be much larger than `fetchBytes`. Records beyond this size are dropped and fetched again. */
  readonly bufferBytes: number
  /** The reader awaits this before each fetch. It throws to stop the read. */
  readonly pace: () => Promise<void>
}

/** Long enough for a leader election, and short enough to report an offline partition to a waiting user. */
const READ_TIMEOUT = { timeoutMs: 5_000 } as const
const FIRST_WINDOW = 64
const RECORD_OVERHEAD_BYTES = 64
const BATCH_BYTES_USUAL_MAX = 1_048_576

export function sizeOf({ key, value, headers }: ConsumerRecord): number {
  let bytes = (key?.length ?? 0) + (value?.length ?? 0)
  for (const header of headers) bytes += header.key.length + (header.value?.length ?? 0)
  return bytes
}

function detached(record: ConsumerRecord): ConsumerRecord {
  const copy = (bytes: Buffer | null): Buffer | null => bytes && Buffer.from(bytes)
  const headers = record.headers.map(({ key, value }) => ({ key, value: copy(value) }))
  return { ...record, key: copy(record.key), value: copy(record.value), headers }
}

export class RangeReader {
  readonly range: OffsetRange
  readonly #source: PartitionSource
  readonly #options: ReadOptions
  /** The part of the range that has not been fetched. */
  #start: number
  #end: number
  /** The next record is last. */
  #buffer: ConsumerRecord[] = []
  #window = FIRST_WINDOW

  constructor(kafka: KafkaClient, range: OffsetRange, options: ReadOptions) {
    this.range = range
    const leader = leaderSource(kafka, range, READ_TIMEOUT)
    this.#source = { ...leader, fetch: (...fetch) => options.pace().then(() => leader.fetch(...fetch)) }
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
    return head?.offset ?? Math.min(this.#start, this.range.end)
  }

  get remaining(): number {
    return Math.max(0, this.#options.isBackward ? this.position - this.range.start : this.range.end - this.position)
  }

  take(): ConsumerRecord {
    return this.#buffer.pop()!
  }

  /** After this call, `head` is undefined only if the whole range has been read. */
  async fill(): Promise<void> {
    while (this.#buffer.length === 0 && this.#start < this.#end) {
      if (this.#options.isBackward) await this.#readLastWindow()
      else {
        const { records, nextOffset } = await this.#fetch(this.#start)
        this.#buffer = records.toReversed()
        this.#start = nextOffset
      }
      this.#trim()
    }
  }

  #trim(): void {
    const { bufferBytes, isBackward } = this.#options
    let bytes = 0
    const last = this.#buffer.findLastIndex((record) => (bytes += sizeOf(record) + RECORD_OVERHEAD_BYTES) > bufferBytes)
    if (last > 0) {
      const { offset } = this.#buffer[last]!
      if (isBackward) this.#end = offset
      else this.#start = offset + 1
    }
    // Records are views into the buffer of their batch, so they would keep the whole batch in memory.
    if (last > 0 || bufferBytes < BATCH_BYTES_USUAL_MAX)
      this.#buffer = this.#buffer.slice(Math.max(0, last)).map(detached)
  }

  /**
   * Fetch only reads forward, so this method reads a window of offsets that precedes the end of the range. The window
   * is sized to contain about as many bytes as one fetch.
   */
  async #readLastWindow(): Promise<void> {
    const { fetchBytes } = this.#options
    let start = Math.max(this.#start, this.#end - this.#window)
    let kept: ConsumerRecord[] = []
    let bytes = 0
    for (let offset = start; offset < this.#end;) {
      // The window is extended to the start of its first batch, because that batch has to be decoded anyway.
      const { records, nextOffset } = await this.#fetch(offset, offset === start ? this.#start : offset)
      start = Math.min(start, records[0]?.offset ?? start)
      // The window was too large. Its older part is read again later, which keeps memory bounded.
      if (bytes > 2 * fetchBytes && records.length > 0) [start, kept, bytes] = [offset, [], 0]
      kept = kept.concat(records)
      for (const record of records) bytes += sizeOf(record) + RECORD_OVERHEAD_BYTES
      offset = nextOffset
    }
    this.#window = Math.ceil((this.#end - start) * Math.min(8, fetchBytes / Math.max(1, bytes)))
    this.#buffer = kept
    this.#end = start
  }

  async #fetch(offset: number, keepFrom = offset): Promise<FetchedRecords> {
    const { fetchBytes: bytesMax, isolation } = this.#options
    const { records, nextOffset } = await readRecords(this.#source, offset, { isolation, bytesMax }, keepFrom)
    return {
      records: records.filter((record) => record.offset < this.#end),
      nextOffset: nextOffset > offset ? nextOffset : this.#end,
    }
  }
}
