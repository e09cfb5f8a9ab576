/**
 * The most recent verified file reads of all logs. Readers that are close to each other share one read and one
 * verification. The cache holds the verified bytes themselves, so later corruption of the file cannot reach a reader.
 *
 * Every large read leaves an entry with its offsets. The entry keeps the bytes only if readers of the log have recently
 * overlapped. A single reader therefore cycles through a few buffers, which stay in the CPU cache.
 */
import { assert } from '@kavka/kernel'
import type { Scheduler, TimerHandle } from '@kavka/kernel'
import { batchBaseOffset, batchLastOffset, batchSizeBytes } from '@kavka/protocol'
import type { Offset } from '@kavka/protocol'
import type { LogReadOutcome, LogReadRequest } from '../../partition-log.ts'
import { SharedMemory } from './read-memory.ts'

export interface ReadCacheOptions {
  /** `kavka.read.cache.bytes` */
  readonly bytesMax: number
  /** Smaller reads are not cached, which bounds the number of entries. */
  readonly readBytesMin: number
}

export interface CachedLog {
  /** Changes whenever stored batches are removed or replaced, except at the start of the log. */
  readonly contentVersion: number
}

type SuccessfulRead = LogReadOutcome & { readonly kind: 'read' }

interface Entry {
  readonly log: CachedLog
  readonly version: number
  readonly startOffset: number
  readonly nextOffset: number
  /** True if the read stopped at the end of the readable records, and not at its size limit. */
  readonly isAtEnd: boolean
  /** The size of the underlying buffer. It counts even if the bytes are not kept. */
  readonly costBytes: number
  readonly expiresMs: number
  readonly kept: { readonly records: Buffer; readonly memory: SharedMemory } | null
  /** True if a second read has asked for a part of the range. */
  isShared: boolean
}

/** Bounds the time for which an idle node holds memory, and for which a read does not notice a corrupt file. */
export const KEPT_MS = 5_000
/** One read may use at most this share of the cache. */
const READ_SHARE_MAX = 1 / 8

export class ReadCache {
  readonly #options: ReadCacheOptions
  readonly #scheduler: Scheduler
  /** Oldest first. */
  readonly #entries: Entry[] = []
  readonly #byLog = new Map<CachedLog, Entry[]>()
  #costBytes = 0
  #timer: TimerHandle | null = null
  #servedBytesTotal = 0

  constructor(options: ReadCacheOptions, dependencies: { readonly scheduler: Scheduler }) {
    this.#options = options
    this.#scheduler = dependencies.scheduler
  }

  get servedBytesTotal(): number {
    return this.#servedBytesTotal
  }

  /** Returns null on a miss. Like a read at the end of a segment, a hit can be shorter than the request allows. */
  read(log: CachedLog, request: LogReadRequest): SuccessfulRead | null {
    const { startOffset, endOffsetMax, bytesMax } = request
    for (const entry of this.#entriesOf(log)) {
      if (startOffset < entry.startOffset || startOffset >= entry.nextOffset) continue
      entry.isShared = true
      // A reader must not be held to the much smaller reads of another reader.
      if (entry.kept === null || entry.kept.records.length * 2 < bytesMax) continue
      // More records have become readable. A fetch that waits for `fetch.min.bytes` must see them.
      if (entry.isAtEnd && endOffsetMax > entry.nextOffset) continue
      const { start, end, nextOffset } = select(entry.kept.records, request)
      if (end === start) return { kind: 'read', records: [], sizeBytes: 0, nextOffset }
      this.#servedBytesTotal += end - start
      const records = [entry.kept.records.subarray(start, end)]
      return { kind: 'read', records, sizeBytes: end - start, nextOffset, memory: entry.kept.memory.share() }
    }
    return null
  }

  /** Records a file read. The caller must use the returned outcome, whose memory may be shared with the cache. */
  add(log: CachedLog, { startOffset, endOffsetMax }: LogReadRequest, read: SuccessfulRead): SuccessfulRead {
    const { bytesMax, readBytesMin } = this.#options
    const [records] = read.records
    if (records === undefined || read.memory === undefined) return read
    const costBytes = records.buffer.byteLength
    if (records.length < readBytesMin || costBytes > bytesMax * READ_SHARE_MAX) return read
    const hasSeveralReaders = this.#entriesOf(log).some(({ isShared }) => isShared)
    const kept = hasSeveralReaders ? { records, memory: new SharedMemory(read.memory) } : null
    const { nextOffset } = read
    this.#insert({
      log,
      version: log.contentVersion,
      startOffset,
      nextOffset,
      isAtEnd: nextOffset >= endOffsetMax,
      costBytes,
      expiresMs: this.#scheduler.monotonicMs() + KEPT_MS,
      kept,
      isShared: false,
    })
    return kept === null ? read : { ...read, memory: kept.memory.share() }
  }

  clear(): void {
    while (this.#entries.length > 0) this.#evictOldest()
    this.#timer?.cancel()
    this.#timer = null
  }

  #entriesOf(log: CachedLog): readonly Entry[] {
    return this.#byLog.get(log)?.filter(({ version }) => version === log.contentVersion) ?? []
  }

  #insert(entry: Entry): void {
    this.#costBytes += entry.costBytes
    while (this.#costBytes > this.#options.bytesMax) this.#evictOldest()
    this.#entries.push(entry)
    const ofLog = this.#byLog.get(entry.log)
    if (ofLog === undefined) this.#byLog.set(entry.log, [entry])
    else ofLog.push(entry)
    this.#timer ??= this.#scheduler.after(KEPT_MS, () => this.#expire())
  }

  #expire(): void {
    const nowMs = this.#scheduler.monotonicMs()
    while ((this.#entries[0]?.expiresMs ?? Infinity) <= nowMs) this.#evictOldest()
    const oldest = this.#entries[0]
    this.#timer = oldest === undefined ? null : this.#scheduler.after(oldest.expiresMs - nowMs, () => this.#expire())
  }

  #evictOldest(): void {
    const entry = this.#entries.shift()!
    const ofLog = this.#byLog.get(entry.log)!
    assert(ofLog.shift() === entry, 'the entries of a log are in the order of all entries')
    if (ofLog.length === 0) this.#byLog.delete(entry.log)
    this.#costBytes -= entry.costBytes
    entry.kept?.memory.giveBack()
  }
}

/** Selects the batches that a file read would return. `records` contain the start offset. */
function select(records: Buffer, request: LogReadRequest): { start: number; end: number; nextOffset: Offset } {
  const { startOffset, endOffsetMax, bytesMax, minimum } = request
  let start = 0
  while (batchLastOffset(records, start) < startOffset) start += batchSizeBytes(records, start)
  let end = start
  let nextOffset = startOffset
  while (end < records.length && batchBaseOffset(records, end) < endOffsetMax) {
    const sizeBytes = batchSizeBytes(records, end)
    if (end + sizeBytes - start > bytesMax && (end > start || minimum === 'none')) break
    nextOffset = (batchLastOffset(records, end) + 1) as Offset
    end += sizeBytes
  }
  return { start, end, nextOffset }
}
