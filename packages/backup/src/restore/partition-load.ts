/**
 * Fills one partition from a restore point. The leader appends the batches with their original offsets, and the
 * followers replicate them as usual. The log alone shows the progress, so a new leader continues at its log end offset.
 */
import { Signal, success } from '@kavka/kernel'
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
import { blocksOf, isChunk, visitNodes } from '@kavka/tiering'
import type { Chunk, Outcome, PartitionObjects } from '@kavka/tiering'
import { DONE, problem } from '../backup-context.ts'
import type { BackupContext, Work } from '../backup-context.ts'
import type { StoredBackup } from '../stored/stored-backup.ts'

const READ_AHEAD_BLOCKS = 8
/** Two steps fill the offset range of a segment. */
const GAP_STEP = 2 ** 30
const REPLICATION_TIMEOUT_MS = 30_000

export class PartitionLoad {
  readonly #context: BackupContext
  readonly #view: PartitionView
  readonly #leaderEpoch: LeaderEpoch
  readonly #source: TopicFromBackup['partitions'][number]
  readonly #offsetGap: number
  readonly #objects: PartitionObjects
  readonly #downloads: Outcome<Buffer>[] = []

  constructor(context: BackupContext, view: PartitionView, topic: TopicFromBackup, stored: StoredBackup) {
    const { partition } = view.topicPartition
    this.#context = context
    this.#view = view
    this.#leaderEpoch = view.leaderEpoch
    this.#source = topic.partitions[partition]!
    this.#offsetGap = topic.offsetGap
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
    if (!manifest.ok) return manifest
    const visited = await visitNodes(
      manifest.value.nodes,
      this.#objects.readPage,
      this.#view.log.logEndOffset,
      async (node) => (isChunk(node) ? this.#loadChunk(node) : DONE),
    )
    return visited.ok ? this.#appendDownloads(0) : visited
  }

  async #loadChunk(chunk: Chunk): Work {
    for (const located of blocksOf(chunk).filter(({ block }) => block.endOffset > this.#view.log.logEndOffset)) {
      const { downloads } = this.#context
      this.#downloads.push(downloads.throttle(located.block.sizeBytes).then(() => this.#objects.records(located)))
      const appended = await this.#appendDownloads(READ_AHEAD_BLOCKS - 1)
      if (!appended.ok) return appended
    }
    return DONE
  }

  async #appendDownloads(remaining: number): Work {
    while (this.#downloads.length > remaining) {
      const read = await this.#downloads.shift()!
      const appended = read.ok ? await this.#append(read.value) : read
      if (!appended.ok) return appended
    }
    return DONE
  }

  /** The leader stays at most two blocks ahead, so that its followers stay in the ISR. */
  async #append(batches: Buffer): Work {
    if (!this.#isLeading) return problem('the partition has another leader')
    if (batches.length === 0) return DONE
    const { logEndOffset } = this.#view.log
    for (let at = 0; at < batches.length; at += batchSizeBytes(batches, at))
      setBaseOffsetAndLeaderEpoch(batches, at, batchBaseOffset(batches, at), this.#leaderEpoch)
    const outcome = this.#view.appendCopied(batches)
    return outcome.kind === 'appended' ? this.#committed(logEndOffset) : problem(outcome.message)
  }

  /** Aborts the transactions that were open at the point, and skips the offsets that the source may have used since. */
  #closingBatches(): Buffer[] {
    const { log } = this.#view
    const { endOffset } = this.#source
    const stamp = { partitionLeaderEpoch: this.#leaderEpoch, timestamp: Math.floor(this.#context.calendar.wallMs()) }
    const batches = emptyBatches(log.logEndOffset, endOffset, stamp)
    const abort = (baseOffset: number, producerId: number, producerEpoch: number): Buffer =>
      buildEndTransactionMarker({
        ...stamp,
        outcome: 'abort',
        baseOffset,
        producerId,
        producerEpoch,
        coordinatorEpoch: 0,
      })
    let offset = Math.max(log.logEndOffset, endOffset)
    for (const { producerId, producerEpoch, currentTransactionStartOffset } of log.activeProducers)
      if (currentTransactionStartOffset >= 0) batches.push(abort(offset++, producerId, producerEpoch))
    // Some clients do not advance past a response without records or markers, and a large gap spans several segments.
    // Each empty batch is therefore followed by a marker, which aborts nothing.
    for (const nextOffset = endOffset + this.#offsetGap; offset < nextOffset; offset += GAP_STEP) {
      const lastOffset = Math.min(nextOffset, offset + GAP_STEP) - 1
      batches.push(...emptyBatches(offset, lastOffset, stamp), abort(lastOffset, 0, 0))
    }
    return batches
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
