/**
 * Compares the copied records with the source in the background. Each partition has a checkpoint, below which both
 * clusters were equal. The ledger stores the checkpoints, so that the next runner continues at them.
 */
import { ClientClosedError } from '@kavka/client'
import { storedStop } from '@kavka/controller'
import type { LinkedPartition, LinkedTopic, MetadataImage } from '@kavka/controller'
import { Signal } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import type { LinkPartitionProgress, LinkRecord, LinkTopicVerification, Uuid } from '@kavka/protocol'
import { attempt, attemptEach } from '../attempts.ts'
import { CopyRate } from '../copy/copy-rate.ts'
import { partitionsOf, topicsOf } from '../link-metadata.ts'
import type { NamedPartition } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import type { Source } from '../source/source.ts'
import { clusterProgress } from '../status/cluster-progress.ts'
import { Ledger } from '../sync/ledger.ts'
import type { BatchReader } from './log-cursor.ts'
import { storeResults } from './store-results.ts'
import { comparerOf } from './verify-topics.ts'
import type { Comparer } from './verify-topics.ts'

interface Checkpoint {
  readonly topicId: Uuid
  readonly partition: number
  readonly offset: number
  /** The checkpoint counts only while `basisOf` returns this. */
  readonly basis: string
}

const INTERVAL_MS = 10_000
const RETRY_MS = 500
const STORE_INTERVAL_MS = 30_000
const CAUGHT_UP_MS = 10_000
const SLICE_OFFSETS = 100_000
/** A smaller advance is cheaper to compare again than to write to the metadata log. */
const STORED_OFFSETS_MIN = 10_000
const PARTITIONS_AT_ONCE = 4
const PROMOTED_AT_ONCE = 16

export class Verifier {
  readonly #ports: LinkPorts
  readonly #link: LinkRecord
  readonly #source: Source
  readonly #ledger: Ledger<'verified'>
  readonly #rate: CopyRate
  readonly #checkpoints = new Map<string, Checkpoint>()
  /** The end offsets when a round last asked the leaders: the copy's, or the source's until it has caught up. */
  readonly #ends = new Map<string, number>()
  readonly #failures = new Map<string, string>()
  /** The partitions that have differed once. */
  readonly #suspects = new Set<string>()
  readonly #running = new Set<string>()
  #prunedImage: MetadataImage['links'] | null = null
  #promotions = 0
  #roundDueMs = -Infinity
  #storeDueMs = -Infinity
  #isStoring = false
  #isClosed = false

  constructor(ports: LinkPorts, link: LinkRecord, source: Source) {
    this.#ports = ports
    this.#link = link
    this.#source = source
    this.#ledger = new Ledger(ports, link, 'verified')
    this.#rate = new CopyRate(ports.scheduler)
    for (const stored of this.#ledger.entries) this.#checkpoints.set(keyOf(stored), stored)
  }

  /** For the selected topics, or else for all linked ones. */
  report(topics: readonly LinkedTopic[] = this.#linkedTopics()): LinkTopicVerification[] {
    return topics.map((topic) => {
      const partitions = partitionsOf(topic)
      const pending = partitions.map((record) => this.#pendingOffsets(record))
      return {
        topic: topic.name,
        verifiedOffsets: partitions.reduce((sum, record) => sum + this.#nextOffset(record) - startOf(record), 0),
        pendingOffsets: pending.includes(null) ? null : pending.reduce<number>((sum, count) => sum + count!, 0),
        problem: partitions.flatMap((record) => this.#failures.get(keyOf(record)) ?? [])[0] ?? null,
      }
    })
  }

  tick(): void {
    const nowMs = this.#ports.scheduler.monotonicMs()
    this.#prune()
    if (!this.#isStoring && nowMs >= this.#storeDueMs) void this.#store()
    if (this.#link.state === 'active' && nowMs >= this.#roundDueMs) void this.#backgroundRound()
  }

  /** Compares the rest of completely copied topics at full speed. Returns early if a partition stops. */
  async catchUp(topics: readonly LinkedTopic[], timeoutMs: number): Promise<LinkTopicVerification[]> {
    const { scheduler, local } = this.#ports
    const ids = new Set(topics.map(({ topicId }) => topicId))
    const current = (): LinkedTopic[] => this.#linkedTopics().filter(({ topicId }) => ids.has(topicId))
    const isDecided = (): boolean => {
      const partitions = current().flatMap(partitionsOf)
      return partitions.some(isStopped) || partitions.every((record) => this.#pendingOffsets(record) === 0)
    }
    const ended = new Signal()
    await this.#readEnds(current())
    this.#promotions++
    void attempt(async () => {
      while (ended.count === 0 && !this.#isClosed && !isDecided())
        if (!(await this.#round(current(), PROMOTED_AT_ONCE)) && !isDecided()) await local.pause(RETRY_MS)
    }).then(() => ended.notify())
    await ended.until(() => ended.count > 0, scheduler, timeoutMs)
    ended.notify()
    this.#promotions--
    return this.report(current())
  }

  close(): void {
    this.#isClosed = true
  }

  #linkedTopics(): LinkedTopic[] {
    return topicsOf(this.#ports.image(), this.#link).filter(({ state }) => state === 'linked')
  }

  #nextOffset(record: NamedPartition): number {
    const checkpoint = this.#checkpoints.get(keyOf(record))
    return Math.max(startOf(record), checkpoint?.basis === basisOf(this.#ports, record) ? checkpoint.offset : 0)
  }

  #pendingOffsets(record: NamedPartition): number | null {
    // The operator has accepted that this partition differs.
    if (record.history.hasAcceptedDifference) return 0
    const endOffset = this.#ends.get(keyOf(record))
    return endOffset === undefined ? null : Math.max(0, endOffset - this.#nextOffset(record))
  }

  async #backgroundRound(): Promise<void> {
    this.#roundDueMs = Infinity
    const hasMore = await this.#round(this.#linkedTopics(), PARTITIONS_AT_ONCE)
    this.#roundDueMs = this.#ports.scheduler.monotonicMs() + (hasMore ? 0 : INTERVAL_MS)
  }

  /** Compares one slice of each partition. Returns true if the next round should follow at once. */
  async #round(topics: readonly LinkedTopic[], atOnce: number): Promise<boolean> {
    if (topics.length === 0) return false
    const caughtUp = await this.#readEnds(topics)
    const due = caughtUp.filter((record) => !isStopped(record) && this.#pendingOffsets(record) !== 0)
    if (due.length === 0) return false
    const comparer = await attempt(async () => {
      await this.#source.reachFresh()
      return comparerOf(this.#ports, this.#source, [...new Set(due.map(({ topic }) => topic))], () => this.#checkOpen())
    })
    const results = await attemptEach(
      due,
      (record) => (comparer.ok ? this.#compareSlice(record, comparer.value) : Promise.reject(comparer.error)),
      atOnce,
    )
    for (const [record, result] of results)
      if (!result.ok)
        this.#failures.set(keyOf(record), `Failed to verify ${topicPartitionName(record)}: ${result.error.message}`)
    return results.some(([, result]) => result.ok && result.value)
  }

  /** Returns the partitions that have caught up. The copy of the others needs the bandwidth. */
  async #readEnds(topics: readonly LinkedTopic[]): Promise<NamedPartition[]> {
    const { linkId, throttle } = this.#link
    const progress = await clusterProgress(this.#ports, linkId)
    // The verification gets the part of the throttle that the copy leaves unused, and never less than a tenth.
    const unused = throttle * this.#ports.image().brokers.size - progress.bytesPerSecond
    this.#rate.throttle = Math.ceil(Math.min(throttle, Math.max(unused, throttle / 10)))
    const partitions = topics.flatMap(partitionsOf)
    for (const record of partitions) {
      const copied = progress.of(record)
      const endOffset = hasCaughtUp(copied) ? copied!.endOffset : (copied?.sourceEndOffset ?? null)
      if (endOffset === null) this.#ends.delete(keyOf(record))
      else this.#ends.set(keyOf(record), endOffset)
    }
    return partitions.filter((record) => hasCaughtUp(progress.of(record)))
  }

  /** Returns true if the partition has a further slice. */
  async #compareSlice(record: NamedPartition, compare: Comparer): Promise<boolean> {
    const { topicId, partition, topic } = record
    const key = keyOf(record)
    if (this.#running.has(key) || this.#pendingOffsets(record) === 0) return false
    const basis = basisOf(this.#ports, record)
    const startOffset = this.#nextOffset(record)
    // Each slice of a compacted log can need the whole rest of it. Slices help if its keys have not fitted in memory.
    const isWhole = this.#ports.topicConfig(topic).cleanupPolicy.includes('compact') && !this.#failures.has(key)
    const slice = { startOffset, offsetsMax: isWhole ? Infinity : SLICE_OFFSETS, paced: this.#paced }
    this.#running.add(key)
    const comparison = await compare(record, slice).finally(() => this.#running.delete(key))
    this.#checkOpen()
    this.#failures.delete(key)
    const latest = this.#ports.image().links.topics.get(topicId)?.partitions.get(partition)
    if (latest === undefined || isStopped(latest) || basisOf(this.#ports, { ...latest, topic }) !== basis) return false
    if (comparison.difference !== null) {
      // A truncated or recreated source differs too, until its leader stops the partition with the real cause.
      if (this.#suspects.delete(key)) await storeResults(this.#ports, this.#link, [comparison])
      else this.#suspects.add(key)
      return false
    }
    const { nextOffset: endOffset } = comparison
    this.#suspects.delete(key)
    if (endOffset > startOffset) this.#checkpoints.set(key, { topicId, partition, offset: endOffset, basis })
    return endOffset - startOffset >= SLICE_OFFSETS
  }

  /** Unless a promotion is waiting, each read of the source is followed by a pause of the same length. */
  readonly #paced =
    (read: BatchReader): BatchReader =>
    async (offset) => {
      const { scheduler, local } = this.#ports
      // The rate can rise during a wait, and the verifier can close.
      while (this.#rate.waitMs() > 0 && !this.#isClosed) await local.pause(Math.min(this.#rate.waitMs(), RETRY_MS))
      const startMs = scheduler.monotonicMs()
      const result = await read(offset)
      this.#rate.take(result.batches.reduce((sum, { bytes }) => sum + bytes.length, 0))
      if (this.#promotions === 0) await local.pause(scheduler.monotonicMs() - startMs)
      return result
    }

  #checkOpen(): void {
    if (this.#isClosed) throw new ClientClosedError()
  }

  /** A difference can be below the checkpoint if `kavka link verify` has found it. */
  #prune(): void {
    const { links } = this.#ports.image()
    if (links.topics === this.#prunedImage?.topics) return
    this.#prunedImage = links
    for (const [key, { topicId, partition }] of this.#checkpoints) {
      const topic = links.topics.get(topicId)
      const record = topic?.state === 'linked' ? topic.partitions.get(partition) : undefined
      if (record !== undefined && storedStop(record)?.reason !== 'different') continue
      this.#checkpoints.delete(key)
      this.#storeDueMs = -Infinity
    }
  }

  async #store(): Promise<void> {
    this.#isStoring = true
    this.#storeDueMs = this.#ports.scheduler.monotonicMs() + STORE_INTERVAL_MS
    const stored = new Map(this.#ledger.entries.map((one) => [keyOf(one), one]))
    const entries = [...this.#checkpoints].flatMap(([key, checkpoint]) => {
      const former = stored.get(key)?.basis === checkpoint.basis ? stored.get(key) : undefined
      return checkpoint.offset - (former?.offset ?? 0) >= STORED_OFFSETS_MIN ? checkpoint : (former ?? [])
    })
    // After a failure, the next interval writes them.
    await attempt(() => this.#ledger.set(entries))
    this.#isStoring = false
  }
}

function keyOf({ topicId, partition }: Pick<Checkpoint, 'topicId' | 'partition'>): string {
  return `${topicId} ${partition}`
}

function startOf({ startOffset, groupStartOffset }: NamedPartition): number {
  return Math.max(0, startOffset, groupStartOffset)
}

/** A rewind or reversal replaces records. Before a change to less compaction, the copy can have removed too many. */
function basisOf({ topicConfig }: LinkPorts, { topic, history }: NamedPartition): string {
  const { cleanupPolicy, minCompactionLagMs } = topicConfig(topic)
  return `${history.replacedEpoch} ${cleanupPolicy.includes('compact') ? minCompactionLagMs : 'delete'}`
}

function isStopped({ state }: LinkedPartition): boolean {
  return state === 'stopped'
}

function hasCaughtUp(progress: LinkPartitionProgress | null): boolean {
  return progress?.problem === null && (progress.lagRecords === 0 || (progress.lagMs ?? Infinity) < CAUGHT_UP_MS)
}
