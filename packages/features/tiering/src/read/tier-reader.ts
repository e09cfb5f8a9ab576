/** Serves reads of one partition from the bucket. A read never waits; it starts a download and is repeated later. */
import { success } from '@kavka/kernel'
import type { Clock, Result } from '@kavka/kernel'
import type { TierPartition } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { Offset } from '@kavka/protocol'
import type { BatchWorkers, LogReadOutcome, LogReadRequest, TimestampedOffset } from '@kavka/storage'
import { isLost, isOutage } from '../bucket/bucket.ts'
import type { Outcome, TierError } from '../bucket/bucket.ts'
import { findBlock } from '../manifest/manifest-search.ts'
import type { LocatedBlock } from '../manifest/manifest-search.ts'
import type { StoredPartition } from '../manifest/stored-partition.ts'
import { readBlock, searchBlock } from './block-content.ts'
import type { BlockContent } from './block-content.ts'
import type { PartitionBlocks } from './partition-blocks.ts'

/** With 100 ms of latency, eight requests in flight read about 150 MB/s. */
const READ_AHEAD_BLOCKS = 8
const RETRY_MS = 1_000
/** Further reads of the partition start their download when one of these has ended. */
const PENDING_OFFSETS_MAX = 256

export interface TierReaderDependencies {
  readonly stored: StoredPartition
  readonly blocks: PartitionBlocks
  readonly clock: Clock
  readonly batchWorkers: BatchWorkers
  readonly state: () => TierPartition | null
  /** Read-ahead ends at this offset. */
  readonly localStartOffset: () => number
  /** Called when a read may have a new outcome. */
  readonly downloaded: (error: TierError | null) => void
}

export class TierReader {
  readonly #dependencies: TierReaderDependencies
  readonly #pending = new Set<number>()
  /** By the offset of the read. An entry stays during the retry, so that every fetch gets the error. */
  readonly #failures = new Map<number, { readonly error: TierError; readonly retryMs: number }>()
  /** The messages of the reads that found a missing or corrupt object, by offset, until such a read succeeds. */
  readonly #losses = new Map<number, string>()
  /** This version of the manifest has no records at or after the offset. */
  #exhausted = { manifestVersion: -1, offset: 0 }

  constructor(dependencies: TierReaderDependencies) {
    this.#dependencies = dependencies
  }

  /** Returns downloaded records, or starts a download. Null if the bucket has no records from the start offset on. */
  read(request: LogReadRequest): LogReadOutcome | null {
    const { blocks, state, clock } = this.#dependencies
    const { startOffset } = request
    const block = blocks.at(startOffset)
    if (block?.content != null) {
      const read = readBlock(block.content, request)
      const isFinished = read.nextOffset >= block.endOffset
      const outcome = read.sizeBytes === 0 ? read : { ...read, memory: block.users.share() }
      blocks.used(block, isFinished ? 'finished' : 'wanted')
      if (isFinished) void this.#readAhead(block.endOffset)
      return outcome
    }
    const exhausted = this.#exhausted
    if (exhausted.manifestVersion === state()?.manifestVersion && startOffset >= exhausted.offset) return null
    const failed = this.#failures.get(startOffset)
    if (clock.monotonicMs() >= (failed?.retryMs ?? 0)) void this.#load(startOffset)
    // An outage is only latency to a client.
    if (failed === undefined || isOutage(failed.error))
      return { kind: 'read', records: [], sizeBytes: 0, nextOffset: startOffset, isLoading: true }
    return { kind: 'failed', errorCode: errorCodeOf(failed.error), message: failed.error.message }
  }

  /** The error of a read that found a missing or corrupt object. The call repeats that read, to notice a repair. */
  knownLoss(): string | null {
    const { state, clock } = this.#dependencies
    const [first] = this.#losses
    if (first === undefined) return null
    const [failedOffset, message] = first
    // The block can reach beyond a start offset that has risen since.
    const offset = Math.max(failedOffset, state()?.startOffset ?? 0)
    this.#losses.delete(failedOffset)
    this.#losses.set(offset, message)
    if (clock.monotonicMs() >= (this.#failures.get(offset)?.retryMs ?? 0)) void this.#load(offset)
    return message
  }

  /** Waits for the batches from the one that contains `offset` to the end of its block. Null if there are none. */
  async batchesFrom(offset: number): Outcome<Buffer | null> {
    const found = await this.#withBlock(offset, -Infinity)
    if (!found.ok) return found
    if (found.value === null) return success(null)
    const range = { startOffset: offset as Offset, endOffsetMax: Infinity as Offset, bytesMax: Infinity }
    return success(readBlock(found.value.content, { ...range, minimum: 'none' }).records[0] ?? null)
  }

  /** Finds the first record below `endOffset` that has at least this timestamp. */
  async offsetForTimestamp(fromMs: number, endOffset: number): Outcome<TimestampedOffset | null> {
    const { state, batchWorkers } = this.#dependencies
    for (let offsetMin = state()?.startOffset ?? 0; offsetMin < endOffset;) {
      const found = await this.#withBlock(offsetMin, fromMs)
      if (!found.ok) return found
      if (found.value === null) break
      const record = await searchBlock(found.value.content, { fromMs, offsetMin }, batchWorkers)
      if (record !== null) return success(record)
      offsetMin = found.value.endOffset
    }
    return success(null)
  }

  async #withBlock(offset: number, timestampMs: number): Outcome<{ content: BlockContent; endOffset: number } | null> {
    const { blocks, state } = this.#dependencies
    const before = state()
    const located = await this.#locate(before, offset, timestampMs)
    if (located.ok && located.value === null) return success(null)
    const block = located.ok ? blocks.load(located.value!) : null
    // The callers keep the batches, so this share is never released and the buffer is not reused.
    block?.users.share()
    const content = block === null ? (located as Result<never, TierError>) : await block.loaded
    if (!content.ok) {
      if (this.#isReplaced(before, content.error)) return this.#withBlock(offset, timestampMs)
      this.#noteLoss(block === null ? offset : block.endOffset - 1, content.error)
      return content
    }
    blocks.used(block!, 'finished')
    return success({ content: content.value, endOffset: block!.endOffset })
  }

  async #load(offset: number): Promise<void> {
    if (this.#pending.has(offset) || this.#pending.size >= PENDING_OFFSETS_MAX) return
    const { state, clock, downloaded } = this.#dependencies
    const before = state()
    this.#pending.add(offset)
    const loaded = await this.#loadAt(before, offset)
    this.#pending.delete(offset)
    this.#failures.delete(offset)
    if (loaded.ok) this.#losses.delete(offset)
    if (loaded.ok || this.#isReplaced(before, loaded.error)) return downloaded(null)
    this.#noteLoss(offset, loaded.error)
    if (this.#failures.size >= PENDING_OFFSETS_MAX) this.#failures.delete(this.#failures.keys().next().value!)
    this.#failures.set(offset, { error: loaded.error, retryMs: clock.monotonicMs() + RETRY_MS })
    downloaded(loaded.error)
  }

  #noteLoss(offset: number, error: TierError): void {
    if (isLost(error) && this.#losses.size < PENDING_OFFSETS_MAX) this.#losses.set(offset, error.message)
  }

  async #loadAt(state: TierPartition | null, offset: number): Outcome<unknown> {
    const { blocks } = this.#dependencies
    const known = blocks.at(offset)
    if (known !== null) return known.loaded
    const located = await this.#locate(state, offset)
    if (!located.ok) return located
    if (located.value === null) {
      this.#exhausted = { manifestVersion: state?.manifestVersion ?? -1, offset }
      return located
    }
    const block = blocks.load(located.value)
    block.fromOffset = Math.min(block.fromOffset, offset)
    return block.loaded
  }

  /** A failure is ignored, because the read that needs the block downloads it again and reports the error. */
  async #readAhead(fromOffset: number): Promise<void> {
    const { blocks, state, localStartOffset } = this.#dependencies
    for (let count = 0, offset = fromOffset; count < READ_AHEAD_BLOCKS && offset < localStartOffset(); count++) {
      let block = blocks.at(offset)
      if (block === null) {
        const located = await this.#locate(state(), offset)
        block = located.ok && located.value !== null ? blocks.loadAhead(located.value) : null
      }
      if (block === null) return
      offset = block.endOffset
    }
  }

  async #locate(state: TierPartition | null, offset: number, timestampMs?: number): Outcome<LocatedBlock | null> {
    const { stored } = this.#dependencies
    const manifest = await stored.manifest(state)
    return manifest.ok ? findBlock(manifest.value.nodes, stored.readPage, offset, timestampMs) : manifest
  }

  /** The leader deletes the objects of a manifest as soon as a newer one is committed. */
  #isReplaced(before: TierPartition | null, error: TierError): boolean {
    return error.kind === 'not-found' && this.#dependencies.state()?.manifestVersion !== before?.manifestVersion
  }
}

export function errorCodeOf({ kind }: TierError): number {
  return kind === 'corrupt' ? ErrorCode.CORRUPT_MESSAGE : ErrorCode.KAFKA_STORAGE_ERROR
}
