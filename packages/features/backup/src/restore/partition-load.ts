/**
 * Fills one partition from a restore point. The leader appends the batches with their original offsets, and the
 * followers replicate them as usual. The log alone shows the progress, so a new leader continues at its log end offset.
 */
import { assert, assertPresent, Signal, success } from '@kavka/kernel'
import type { TopicFromBackup } from '@kavka/controller'
import {
  batchBaseOffset,
  batchSizeBytes,
  buildEndTransactionMarker,
  setBaseOffsetAndLeaderEpoch,
} from '@kavka/protocol'
import type { LeaderEpoch } from '@kavka/protocol'
import { emptyBatches } from '@kavka/lineage'
import type { PartitionView } from '@kavka/replication'
import { blocksOf, ChunkSuffix, isChunk, manifestName } from '@kavka/tiering'
import type { Chunk, ManifestNode, Outcome, PartitionObjects } from '@kavka/tiering'
import { DONE, problem } from '../backup-context.ts'
import type { BackupContext, Work } from '../backup-context.ts'
import type { StoredBackup } from '../stored/stored-backup.ts'
import { PartitionLosses } from './restore-losses.ts'

const READ_AHEAD_BLOCKS = 8
/** Two steps fill the offset range of a segment. */
const GAP_STEP = 2 ** 30
const REPLICATION_TIMEOUT_MS = 30_000

interface Download {
  readonly name: string
  readonly endOffset: number
  readonly batches: Outcome<Buffer>
}

export class PartitionLoad {
  readonly #context: BackupContext
  readonly #view: PartitionView
  readonly #leaderEpoch: LeaderEpoch
  readonly #source: TopicFromBackup['partitions'][number]
  readonly #offsetGap: number
  readonly #objects: PartitionObjects
  readonly #losses: PartitionLosses
  /** In the order of the manifest. Invariants: at most `READ_AHEAD_BLOCKS`, and none when the log is closed. */
  readonly #downloads: Download[] = []
  /** The lost object whose offsets are not closed yet. Invariant: no offset is skipped without one. */
  #lostKey: string | null = null

  constructor(context: BackupContext, view: PartitionView, topic: TopicFromBackup, stored: StoredBackup) {
    const { partition } = view.topicPartition
    this.#context = context
    this.#view = view
    this.#leaderEpoch = view.leaderEpoch
    this.#source = topic.partitions[partition]!
    this.#offsetGap = topic.offsetGap
    this.#losses = new PartitionLosses(context, topic.restoreId, view.topicPartition)
    this.#objects = stored.objectsOf({ topicId: topic.sourceTopicId, partition })
  }

  /** Returns the log end offset, once the ISR has everything. */
  async run(): Work<number> {
    const { log } = this.#view
    const loaded = log.logEndOffset < this.#source.endOffset ? await this.#loadRecords() : DONE
    const closed = loaded.ok ? await this.#append(Buffer.concat(this.#closingBatches())) : loaded
    const committed = closed.ok ? await this.#committed(log.logEndOffset) : closed
    return committed.ok ? success(log.logEndOffset) : committed
  }

  get #isLeading(): boolean {
    const view = this.#view
    return (
      view.role === 'leader' &&
      view.leaderEpoch === this.#leaderEpoch &&
      view.lineage.access === 'loading' &&
      this.#context.stopped.count === 0
    )
  }

  async #loadRecords(): Work {
    const manifest = await this.#objects.manifest(this.#source)
    if (!manifest.ok) {
      this.#queueFailure(manifestName(this.#source), this.#source.endOffset, manifest)
      return this.#appendDownloads(0)
    }
    const loaded = await this.#loadNodes(manifest.value.nodes)
    return loaded.ok ? this.#appendDownloads(0) : loaded
  }

  async #loadNodes(nodes: readonly ManifestNode[]): Work {
    for (const node of nodes.filter(({ endOffset }) => endOffset > this.#view.log.logEndOffset)) {
      const loaded = await (isChunk(node) ? this.#loadChunk(node) : this.#loadPage(node))
      if (!loaded.ok) return loaded
    }
    return DONE
  }

  async #loadPage({ name, endOffset }: ManifestNode): Work {
    const page = await this.#objects.readPage(name)
    if (page.ok) return this.#loadNodes(page.value.nodes)
    this.#queueFailure(name, endOffset, page)
    return this.#appendDownloads(0)
  }

  #queueFailure(name: string, endOffset: number, failed: Awaited<Outcome<never>>): void {
    this.#downloads.push({ name, endOffset, batches: Promise.resolve(failed) })
  }

  async #loadChunk(chunk: Chunk): Work {
    const { downloads, buffers } = this.#context
    for (const located of blocksOf(chunk).filter(({ block }) => block.endOffset > this.#view.log.logEndOffset)) {
      const { sizeBytes, endOffset } = located.block
      const batches = downloads.throttle(sizeBytes).then(() => this.#objects.records(located, buffers))
      this.#downloads.push({ name: chunk.name + ChunkSuffix.records, endOffset, batches })
      const appended = await this.#appendDownloads(READ_AHEAD_BLOCKS - 1)
      if (!appended.ok) return appended
    }
    return DONE
  }

  async #appendDownloads(remaining: number): Work {
    assert(this.#downloads.length <= READ_AHEAD_BLOCKS, 'the read-ahead is bounded')
    while (this.#downloads.length > remaining) {
      const { name, endOffset, batches } = this.#downloads.shift()!
      const read = await batches
      if (!read.ok && !this.#losses.maySkip(read.error)) return read
      if (!read.ok) this.#lostKey = this.#objects.keyOf(name)
      const appended = await (read.ok && this.#lostKey === null ? this.#append(read.value) : this.#skipTo(endOffset))
      if (read.ok) this.#context.buffers.release(read.value)
      if (!appended.ok) return appended
    }
    return DONE
  }

  /**
   * The lost offsets can include abort markers, so the open transactions are aborted there. A later commit marker of
   * the producer would otherwise commit them. If the markers do not fit, the next block is skipped too.
   */
  async #skipTo(endOffset: number): Work {
    if (!this.#isLeading) return problem('the partition has another leader')
    const startOffset = this.#view.log.logEndOffset
    const key = assertPresent(this.#lostKey, 'only a lost object causes skipped offsets')
    const reported = await this.#losses.report({ key, startOffset, endOffset })
    if (!reported.ok) return reported
    if (!this.#isLeading) return problem('the partition has another leader')
    const markers = this.#abortMarkers(startOffset)
    if (startOffset + markers.length > endOffset) return DONE
    this.#lostKey = null
    return this.#append(
      Buffer.concat([...markers, ...emptyBatches(startOffset + markers.length, endOffset, this.#stamp)]),
    )
  }

  /** The leader stays at most two blocks ahead, so that its followers stay in the ISR. */
  async #append(batches: Buffer): Work {
    if (!this.#isLeading) return problem('the partition has another leader')
    if (batches.length === 0) return DONE
    const { logEndOffset } = this.#view.log
    const { spaceShortage } = this.#view
    if (spaceShortage !== null) return problem(spaceShortage)
    for (let at = 0; at < batches.length; at += batchSizeBytes(batches, at))
      setBaseOffsetAndLeaderEpoch(batches, at, batchBaseOffset(batches, at), this.#leaderEpoch)
    const outcome = this.#view.appendCopied(batches)
    return outcome.kind === 'appended' ? this.#committed(logEndOffset) : problem(outcome.message)
  }

  /** Aborts the transactions that were open at the point, and skips the offsets that the source may have used since. */
  #closingBatches(): Buffer[] {
    assert(this.#downloads.length === 0, 'empty batches replace no downloaded records')
    const { log } = this.#view
    const { endOffset } = this.#source
    const stamp = this.#stamp
    const markersOffset = Math.max(log.logEndOffset, endOffset)
    const markers = this.#abortMarkers(markersOffset)
    const batches = [...emptyBatches(log.logEndOffset, endOffset, stamp), ...markers]
    let offset = markersOffset + markers.length
    // Some clients do not advance past a response without records or markers, and a large gap spans several segments.
    // Each empty batch is therefore followed by a marker, which aborts nothing.
    for (const nextOffset = endOffset + this.#offsetGap; offset < nextOffset; offset += GAP_STEP) {
      const lastOffset = Math.min(nextOffset, offset + GAP_STEP) - 1
      batches.push(
        ...emptyBatches(offset, lastOffset, stamp),
        this.#abort(lastOffset, { producerId: 0, producerEpoch: 0 }),
      )
    }
    return batches
  }

  get #stamp() {
    return { partitionLeaderEpoch: this.#leaderEpoch, timestamp: Math.floor(this.#context.calendar.wallMs()) }
  }

  #abortMarkers(firstOffset: number): Buffer[] {
    const open = this.#view.log.activeProducers.filter((one) => one.currentTransactionStartOffset >= 0)
    return open.map((producer, index) => this.#abort(firstOffset + index, producer))
  }

  #abort(baseOffset: number, { producerId, producerEpoch }: { producerId: number; producerEpoch: number }): Buffer {
    const marker = { outcome: 'abort', baseOffset, producerId, producerEpoch, coordinatorEpoch: 0 } as const
    return buildEndTransactionMarker({ ...this.#stamp, ...marker })
  }

  async #committed(offset: number): Work {
    const { replicas, scheduler, stopped } = this.#context
    const changed = new Signal()
    const notify = (): void => changed.notify()
    const subscriptions = [
      replicas.watch(this.#view.topicPartition, { partitionChanged: notify }),
      stopped.subscribe(notify),
    ]
    const isOver = (): boolean => !this.#isLeading || this.#view.highWatermark >= offset
    const isInTime = await changed.until(isOver, scheduler, REPLICATION_TIMEOUT_MS)
    for (const unsubscribe of subscriptions) unsubscribe()
    if (!this.#isLeading) return problem('the partition has another leader')
    return isInTime ? DONE : problem('its records are not being replicated. Run `kavka cluster health`')
  }
}
