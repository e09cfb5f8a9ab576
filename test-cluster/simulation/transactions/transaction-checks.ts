/** Checks the transaction invariants (§2.4, T) at each committed batch, at each client response, and at quiescence. */
import { TRANSACTION_STATE_TOPIC } from '@kavka/protocol'
import type { NodeId, TopicPartition } from '@kavka/protocol'
import type { ShadowBatch } from '../node/shadow-log.ts'
import type { World } from '../world/world.ts'
import type { Attempt } from './attempt.ts'
import { BALANCES_TOPIC } from './transactional-load.ts'
import { PartitionHistory } from './partition-history.ts'
import type { EndedTransaction } from './partition-history.ts'
import { StateLogChecks } from './state-log-checks.ts'

/** The response to a read_committed fetch. */
export interface StableRead {
  readonly partition: string
  readonly fetchOffset: number
  readonly highWatermark: number
  readonly lastStableOffset: number
  readonly aborted: readonly { readonly producerId: number; readonly firstOffset: number }[]
  readonly batches: readonly ShadowBatch[]
  /**
   * The producers that have an unreplicated marker, which the leader found in its log at startup. The outcome of their
   * transactions is already decided. Kafka's leaders also treat such a transaction as ended, because the producer
   * snapshot does not record whether a marker was replicated.
   */
  readonly endedBefore: ReadonlySet<number>
  /** See `PartitionTruth.retainedFrom`. */
  readonly retainedFrom?: number
}

interface Pipeline {
  /** The highest epoch returned to a producer. */
  producerEpoch: number
  readonly attempts: Attempt[]
  /** The highest committed offset that was read. */
  readOffset: number
  /**
   * The highest offset that is known to be committed, because it was read or because the commit of its transaction was
   * acknowledged.
   */
  knownOffset: number
}

export class TransactionChecks {
  readonly stateLog: StateLogChecks
  readonly #world: World
  readonly #pipelines = new Map<string, Pipeline>()
  readonly #partitions = new Map<string, PartitionHistory>()
  /** Keyed by batch checksum, which is unique. */
  readonly #attemptOf = new Map<number, Attempt>()
  /** For each producer ID and epoch, the client that received it. */
  readonly #speakers = new Map<string, string>()
  /** The transactions whose committed offsets have been read. */
  readonly #offsetsSeen = new Set<Attempt>()

  constructor(world: World) {
    this.#world = world
    this.stateLog = new StateLogChecks(world)
  }

  begin(
    attempt: Omit<Attempt, 'name' | 'asked' | 'told' | 'isRejected' | 'outcome' | 'acknowledged' | 'ended'>,
  ): Attempt {
    const { attempts } = this.#pipelineOf(attempt.pipeline)
    const name = `${attempt.pipeline}/${attempts.length}`
    const begun: Attempt = {
      ...attempt,
      name,
      asked: null,
      told: null,
      isRejected: false,
      outcome: null,
      acknowledged: new Set(),
      ended: new Set(),
    }
    attempts.push(begun)
    return begun
  }

  writes(attempt: Attempt, crc: number): void {
    this.#attemptOf.set(crc, attempt)
  }

  /** A coordinator builds the batches with offsets, so only the epochs of the newer protocol identify those. */
  attemptOf({ crc, producerId, producerEpoch }: ShadowBatch): Attempt | undefined {
    const isOwn = (one: Attempt): boolean =>
      one.flow === 'newer' && one.producerId === producerId && one.producerEpoch === producerEpoch
    return (
      this.#attemptOf.get(crc) ??
      [...this.#pipelines.values()].map(({ attempts }) => attempts.findLast(isOwn)).find(Boolean)
    )
  }

  /** Records an InitProducerId response, which fences all older epochs. */
  given(pipeline: string, producerEpoch: number): void {
    const known = this.#pipelineOf(pipeline)
    known.producerEpoch = Math.max(known.producerEpoch, producerEpoch)
  }

  /**
   * Checks that each pair of producer ID and epoch is given to only one client, whether by InitProducerId or by EndTxn.
   */
  speaks(
    client: string,
    { producerId, producerEpoch }: { readonly producerId: number; readonly producerEpoch: number },
  ): void {
    const producer = `${producerId}/${producerEpoch}`
    const known = this.#speakers.get(producer) ?? client
    this.#speakers.set(producer, known)
    this.#world.judge('T9 ZombieFenced', known === client, { producer, client, known })
  }

  /** Checks a batch that is now below the high watermark. */
  committed({ topic, partition: index }: TopicPartition, batch: ShadowBatch): void {
    if (topic === TRANSACTION_STATE_TOPIC) return this.stateLog.committed(batch)
    if (batch.producerId < 0) return
    const partition = `${topic}-${index}`
    if (batch.marker !== undefined) this.stateLog.marked(partition, batch)
    const attempt = this.#attemptOf.get(batch.crc) ?? null
    if (attempt !== null) this.#written(partition, attempt)
    const ended = this.#historyOf(partition).committed(batch, attempt)
    if (ended !== null) for (const one of ended.attempts) this.#ended(partition, one, ended, batch.producerEpoch)
  }

  /** T9 and T7: no record follows the marker of its own transaction. */
  #written(partition: string, attempt: Attempt): void {
    const { producerEpoch } = this.#pipelineOf(attempt.pipeline)
    const details = { partition, transaction: attempt.name, epoch: attempt.producerEpoch, given: producerEpoch }
    this.#world.judge('T9 ZombieFenced', attempt.producerEpoch >= producerEpoch, details)
    this.#world.judge('T7 MarkerOfItsOwn', !attempt.ended.has(partition), details)
  }

  #ended(partition: string, attempt: Attempt, { outcome, attempts }: EndedTransaction, markerEpoch: number): void {
    const isOwn = attempt.flow === 'newer' ? markerEpoch > attempt.producerEpoch : markerEpoch >= attempt.producerEpoch
    const details = { partition, transaction: attempt.name, outcome, epoch: attempt.producerEpoch, markerEpoch }
    this.#world.judge('T7 MarkerOfItsOwn', isOwn && attempts.size === 1, { ...details, ended: attempts.size })
    const isMeant = outcome === 'abort' || (attempt.asked === 'commit' && !attempt.isRejected)
    this.#world.judge('T4 OneOutcome', isMeant && (attempt.outcome ?? outcome) === outcome, {
      ...details,
      asked: attempt.asked,
      elsewhere: attempt.outcome,
    })
    attempt.outcome = outcome
    attempt.ended.add(partition)
  }

  /** T6: a fetch stops at the first open transaction and lists exactly the aborted transactions in its range. */
  read(read: StableRead): void {
    const { partition, fetchOffset, highWatermark, lastStableOffset, batches, endedBefore } = read
    const history = this.#historyOf(partition)
    const last = batches.at(-1)?.last ?? fetchOffset - 1
    const firstOpen = history.firstOpenOffset(endedBefore)
    const isBelow =
      lastStableOffset <= Math.min(highWatermark, firstOpen) && last < Math.max(lastStableOffset, fetchOffset)
    this.#world.judge('T6 StopsAtOpen', isBelow, {
      partition,
      fetchOffset,
      last,
      lastStableOffset,
      highWatermark,
      firstOpen,
    })
    // The outcomes of those transactions are unknown here until their markers are committed.
    if (batches.length === 0 || endedBefore.size > 0) return
    const aborted = history.abortedIn(fetchOffset, last + 1)
    // A replica that starts inside a transaction lists it from its first local record, or not at all if it has only
    // the marker. `#judgeVisible` still checks that consumers skip the right records.
    const cut = aborted.filter(({ firstOffset }) => firstOffset < (read.retainedFrom ?? 0))
    const isWhole = ({ producerId, firstOffset }: StableRead['aborted'][number]): boolean =>
      !cut.some(
        (one) => one.producerId === producerId && one.firstOffset <= firstOffset && firstOffset < one.lastOffset,
      )
    const expected = namesOf(aborted.filter(isWhole))
    const told = namesOf(read.aborted.filter(isWhole))
    this.#world.judge('T6 AbortedTold', told === expected, { partition, fetchOffset, last, told, expected })
    this.#judgeVisible(read)
  }

  /**
   * Filters batches in the same way as clients do. A producer's batches are skipped from the start of an aborted
   * transaction up to that transaction's marker.
   */
  #judgeVisible({ partition, batches, aborted }: StableRead): void {
    const ahead = aborted.toSorted((a, b) => a.firstOffset - b.firstOffset)
    const unheard = new Set<number>()
    for (const { producerId, last, crc, marker } of batches) {
      while (ahead[0] !== undefined && ahead[0].firstOffset <= last) unheard.add(ahead.shift()!.producerId)
      if (marker === 'abort') unheard.delete(producerId)
      const attempt = this.#attemptOf.get(crc)
      if (attempt === undefined) continue
      const expected = unheard.has(producerId) ? 'abort' : 'commit'
      this.#world.judge('T6 ReadsCommitted', attempt.outcome === expected, {
        partition,
        transaction: attempt.name,
        outcome: attempt.outcome,
        read: expected,
      })
      if (expected === 'abort') this.#world.probes.hit('aborted records skipped')
    }
  }

  /** Returns the minimum offset that a later OffsetFetch must return. A `stable` reader waits for pending markers. */
  offsetKnown(pipeline: string, reader: 'stable' | 'hasty'): number {
    const { knownOffset, readOffset } = this.#pipelineOf(pipeline)
    return reader === 'stable' ? knownOffset : readOffset
  }

  /** T10: a fetched offset belongs to a committed transaction and never regresses. */
  offsetRead(pipeline: string, offset: number, knownWhenAsked: number): void {
    const known = this.#pipelineOf(pipeline)
    const writers = known.attempts.filter(
      ({ to, asked, isRejected, outcome }) => to === offset && asked === 'commit' && !isRejected && outcome !== 'abort',
    )
    const isCommitted = offset === 0 || writers.length > 0
    this.#world.judge('T10 OffsetsWithTransaction', isCommitted && offset >= knownWhenAsked, {
      pipeline,
      offset,
      knownWhenAsked,
    })
    known.readOffset = Math.max(known.readOffset, offset)
    known.knownOffset = Math.max(known.knownOffset, offset)
    if (writers.length === 1) this.#offsetsSeen.add(writers[0]!)
  }

  /** Records an EndTxn response. */
  told(attempt: Attempt, outcome: NonNullable<Attempt['told']>): void {
    attempt.told = outcome
    const isSame = attempt.outcome === null || attempt.outcome === outcome
    this.#world.judge('T4 OneOutcome', isSame, { transaction: attempt.name, told: outcome, outcome: attempt.outcome })
    if (outcome !== 'commit') return
    const known = this.#pipelineOf(attempt.pipeline)
    known.knownOffset = Math.max(known.knownOffset, attempt.to)
  }

  /**
   * Checks at quiescence that every transaction is atomic, and that the committed transactions consumed each input
   * exactly once. `offsetOf` returns a group's committed offset.
   */
  atQuiescence(offsetOf: (pipeline: string) => number, isObserved: (partition: string) => boolean): void {
    for (const attempt of this.#offsetsSeen)
      this.#world.judge('T10 OffsetsWithTransaction', attempt.outcome === 'commit', {
        transaction: attempt.name,
        outcome: attempt.outcome,
      })
    for (const [name, { attempts }] of this.#pipelines) {
      for (const attempt of attempts) this.#judgeWhole(attempt, isObserved)
      const committed = attempts.filter(({ outcome }) => outcome === 'commit').toSorted((a, b) => a.from - b.from)
      let taken = 0
      for (const { name: transaction, from, to } of committed) {
        this.#world.judge('T4 ExactlyOnce', from === taken, { transaction, from, taken })
        taken = to
      }
      this.#world.judge('T10 OffsetsWithTransaction', offsetOf(name) === taken, {
        pipeline: name,
        offset: offsetOf(name),
        taken,
      })
    }
  }

  /**
   * S7 for the compacted topic in which transactions record their progress. `latest` contains one replica's values by
   * key.
   */
  judgeLatest(node: NodeId, latest: ReadonlyMap<string, Buffer> | string | null): void {
    for (const [pipeline, { attempts }] of this.#pipelines) {
      const written = attempts.filter(
        ({ outcome, acknowledged }) => outcome === 'commit' && acknowledged.has(`${BALANCES_TOPIC}-0`),
      )
      if (written.length === 0) continue
      const expected = Math.max(...written.map(({ to }) => to))
      const found =
        latest === null || typeof latest === 'string'
          ? latest
          : (latest.get(Buffer.from(pipeline).toString('hex'))?.toString() ?? null)
      this.#world.judge('S7 LatestSurvives', found === String(expected), { node, pipeline, found, expected })
    }
  }

  #judgeWhole(attempt: Attempt, isObserved: (partition: string) => boolean): void {
    const { name: transaction, told, outcome, acknowledged, ended } = attempt
    if (told !== null)
      this.#world.judge('T4 OneOutcome', told === 'commit' ? outcome === 'commit' : outcome !== 'commit', {
        transaction,
        told,
        outcome,
      })
    if (outcome !== 'commit') return
    const torn = [...acknowledged].filter((partition) => isObserved(partition) && !ended.has(partition))
    this.#world.judge('T4 OneOutcome', torn.length === 0, { transaction, outcome, missing: torn.join() })
  }

  #historyOf(partition: string): PartitionHistory {
    let history = this.#partitions.get(partition)
    if (history === undefined) this.#partitions.set(partition, (history = new PartitionHistory()))
    return history
  }

  #pipelineOf(name: string): Pipeline {
    let pipeline = this.#pipelines.get(name)
    if (pipeline === undefined)
      this.#pipelines.set(name, (pipeline = { producerEpoch: -1, attempts: [], readOffset: 0, knownOffset: 0 }))
    return pipeline
  }
}

function namesOf(transactions: readonly { readonly producerId: number; readonly firstOffset: number }[]): string {
  return transactions
    .map(({ producerId, firstOffset }) => `${producerId}@${firstOffset}`)
    .toSorted()
    .join()
}
