/** Sends commit and abort markers to the partition leaders, and retries until every partition has its marker. */
import { sleep } from '@kavka/kernel'
import type { Logger, Scheduler } from '@kavka/kernel'
import type { MetadataImage } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { NodeId, TrashNote, Uuid, WriteTxnMarkersRequest } from '@kavka/protocol'
import { BatchedRequests } from '../../runtime/batched-requests.ts'
import type { PartitionSet } from '../core/transaction.ts'
import type { TransactionalProducer, TransactionEnding } from '../transaction-coordinator-api.ts'
import { CommitGate } from './commit-gate.ts'
import { answersByPartition } from './marker-channel.ts'
import type { MarkerChannel } from './marker-channel.ts'
import { MarkerTargets } from './marker-targets.ts'
import { missingOutcomes } from './trashed-outcomes.ts'

/** The retry backoff for a partition that has no leader or has a new leader. */
const RETRY_MS = 50
/** The retry backoff after being fenced. This broker will soon learn that it was replaced. */
const FENCED_RETRY_MS = 500
const MARKERS_PER_REQUEST_MAX = 1_000

type Marker = WriteTxnMarkersRequest['markers'][number]

interface MetadataSource {
  /** Resolves with `current` once this broker has replayed all committed metadata. */
  catchUp(): Promise<'current' | 'behind'>
}

export interface CoordinatedEnding extends TransactionEnding {
  /** The partition of `__transaction_state` whose leader may end the transaction. */
  readonly coordinatorPartition: number
}

/** The coordinator on whose behalf markers are sent. */
export interface MarkerOwner {
  /** Returns null if another broker leads the partition. That broker then sends the markers. */
  coordinatorEpochOf(coordinatorPartition: number): number | null
  written(coordinatorPartition: number, producer: TransactionalProducer): void
}

export interface MarkerSenderDependencies {
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly channel: MarkerChannel
  /** Distinguishes topics that this broker has not seen yet from deleted ones. */
  readonly metadata: MetadataSource
  /** Stores outcomes for topics in the trash. Resolves with false if the request must be retried. */
  readonly storeOutcomes?: (outcomes: readonly TrashNote[]) => Promise<boolean>
  image(): MetadataImage
}

export class MarkerSender {
  readonly commits: CommitGate
  readonly #deps: MarkerSenderDependencies
  readonly #batches: BatchedRequests<Marker, ReadonlyMap<string, number>>
  /** Deduplicates deliveries, because a coordinator requests the markers again if its completion record fails. */
  readonly #inFlight = new Map<string, CoordinatedEnding>()
  /** For each ending transaction, the number of its partitions without a leader. */
  readonly #leaderless = new Map<CoordinatedEnding, number>()
  #stopped = false

  constructor(deps: MarkerSenderDependencies) {
    this.#deps = deps
    this.commits = new CommitGate(deps.scheduler)
    this.#batches = new BatchedRequests({
      itemsMax: MARKERS_PER_REQUEST_MAX,
      keyOf: ({ producerId }) => producerId,
      send: async (nodeId, markers) => {
        const response = await deps.channel.writeMarkers(nodeId, markers)
        return response === null ? null : answersByPartition(markers, response)
      },
    })
  }

  /** The number of transactions that wait for their markers. */
  get unfinished(): number {
    return this.#inFlight.size
  }

  /**
   * Whether the partition is part of a transaction whose outcome is decided but whose markers are not all written yet.
   */
  isPendingFor({ topic, partition }: { readonly topic: string; readonly partition: number }): boolean {
    return [...this.#inFlight.values()].some(({ partitions }) => partitions.get(topic)?.has(partition) === true)
  }

  /** Markers that wait for a leader. */
  get withoutLeader(): number {
    return [...this.#leaderless.values()].reduce((sum, count) => sum + count, 0)
  }

  send(ending: CoordinatedEnding, owner: MarkerOwner): void {
    const key = `${ending.coordinatorPartition} ${ending.producerId} ${ending.producerEpoch}`
    if (this.#inFlight.has(key) || this.#stopped) return
    this.#inFlight.set(key, ending)
    const deliver = (onRound?: (missing: PartitionSet) => void): Promise<void> =>
      this.#deliver(ending, owner, () => this.#inFlight.get(key) === ending && !this.#stopped, onRound)
    void (ending.outcome === 'commit' ? this.commits.pass(deliver) : deliver()).finally(() => {
      if (this.#inFlight.get(key) === ending) this.#inFlight.delete(key)
      this.#leaderless.delete(ending)
    })
  }

  /**
   * Cancels the marker deliveries when the coordinator partition is reloaded. Another coordinator may have completed
   * these deliveries, and a new transaction with the same producer epoch must not receive old markers. Unfinished
   * deliveries are requested again after the load.
   */
  forget(coordinatorPartition: number): void {
    // The load can find commits that have some of their markers, which a hold must not delay.
    this.commits.open()
    for (const [key, ending] of this.#inFlight)
      if (ending.coordinatorPartition === coordinatorPartition) this.#inFlight.delete(key)
  }

  stop(): void {
    this.#stopped = true
    this.commits.open()
  }

  async #deliver(
    ending: CoordinatedEnding,
    owner: MarkerOwner,
    isWanted: () => boolean,
    onRound?: (missing: PartitionSet) => void,
  ): Promise<void> {
    let missing = ending.partitions
    const targets = new MarkerTargets(ending.topicIds)
    // Defer, because the caller has not finished updating its state.
    await Promise.resolve()
    while (isWanted()) {
      const coordinatorEpoch = owner.coordinatorEpochOf(ending.coordinatorPartition)
      if (coordinatorEpoch === null) return
      const left = await this.#round(ending, missing, coordinatorEpoch, targets)
      if (!isWanted()) return
      // The new coordinator sends the markers. The new coordinator may be this broker in a newer epoch, so keep
      // checking.
      if (left === 'fenced') {
        await sleep(this.#deps.scheduler, FENCED_RETRY_MS)
        continue
      }
      missing = await this.#withoutDeleted(left, targets)
      if (!isWanted()) return
      const outcomes = missingOutcomes(this.#deps.image(), ending, targets)
      if (outcomes.length > 0 && !(await this.#stored(outcomes, isWanted))) return
      if (missing.size === 0) {
        owner.written(ending.coordinatorPartition, ending)
        return
      }
      onRound?.(missing)
      await sleep(this.#deps.scheduler, RETRY_MS)
    }
  }

  /** Retries until the outcomes are stored. Returns false if the delivery was cancelled. */
  async #stored(outcomes: readonly TrashNote[], isWanted: () => boolean): Promise<boolean> {
    while (isWanted() && (await this.#deps.storeOutcomes?.(outcomes)) === false)
      await sleep(this.#deps.scheduler, FENCED_RETRY_MS)
    return isWanted()
  }

  /** Sends one request to each leader. Returns the partitions that still lack their marker. */
  async #round(
    ending: CoordinatedEnding,
    partitions: PartitionSet,
    coordinatorEpoch: number,
    targets: MarkerTargets,
  ): Promise<PartitionSet | 'fenced'> {
    const image = this.#deps.image()
    const idOf = (topic: string): Uuid => image.topics.byName.get(topic)!.id
    const left = new Map<string, Set<number>>()
    const keep = (topic: string, partition: number): void =>
      void left.set(topic, (left.get(topic) ?? new Set()).add(partition))
    const byLeader = this.#byLeader(partitions, targets, keep)
    this.#leaderless.set(
      ending,
      [...left.values()].reduce((sum, { size }) => sum + size, 0),
    )
    const asked = await Promise.all(
      Array.from(byLeader, async ([nodeId, topics]) => {
        const marker = markerOf(ending, topics, coordinatorEpoch, idOf)
        return { topics, answers: await this.#batches.ask(nodeId, marker) }
      }),
    )
    for (const { topics, answers } of asked) {
      for (const [topic, indexes] of topics) {
        for (const partition of indexes) {
          const errorCode = answers?.get(`${topic}-${partition}`) ?? ErrorCode.REQUEST_TIMED_OUT
          if (errorCode === ErrorCode.TRANSACTION_COORDINATOR_FENCED) return this.#fenced(ending)
          if (isWritten(errorCode)) targets.written(idOf(topic), partition)
          else keep(topic, partition)
        }
      }
    }
    return left
  }

  #byLeader(
    partitions: PartitionSet,
    targets: MarkerTargets,
    keep: (topic: string, partition: number) => void,
  ): Map<NodeId, Map<string, number[]>> {
    const image = this.#deps.image()
    const byLeader = new Map<NodeId, Map<string, number[]>>()
    for (const [topic, indexes] of partitions) {
      const target = targets.liveTopic(image, topic)
      for (const partition of indexes) {
        const leader = target?.partitions[partition]?.leader ?? null
        if (leader === null) keep(topic, partition)
        else addTo(byLeader, leader, topic, partition)
      }
    }
    return byLeader
  }

  /**
   * A deleted topic needs no marker. However, an unknown topic may also be a new topic, which would be left with a
   * hanging transaction. Topics are therefore dropped only after this broker has caught up with the metadata.
   */
  async #withoutDeleted(partitions: PartitionSet, targets: MarkerTargets): Promise<PartitionSet> {
    const isKnown = (topic: string, partition: number): boolean =>
      targets.liveTopic(this.#deps.image(), topic)?.partitions[partition] !== undefined
    if (everyPartition(partitions, isKnown) || (await this.#deps.metadata.catchUp()) !== 'current') return partitions
    targets.caughtUp()
    const left = Array.from(
      partitions,
      ([topic, indexes]) => [topic, new Set([...indexes].filter((partition) => isKnown(topic, partition)))] as const,
    )
    return new Map(left.filter(([, indexes]) => indexes.size > 0))
  }

  /** Another coordinator has ended this transaction, or will. */
  #fenced({ transactionalId }: CoordinatedEnding): 'fenced' {
    this.#deps.logger.info(
      { transactionalId },
      'Transaction markers were rejected with TRANSACTION_COORDINATOR_FENCED: another broker is the coordinator',
    )
    return 'fenced'
  }
}

function everyPartition(partitions: PartitionSet, isTrue: (topic: string, partition: number) => boolean): boolean {
  for (const [topic, indexes] of partitions)
    for (const partition of indexes) if (!isTrue(topic, partition)) return false
  return true
}

function addTo(byLeader: Map<NodeId, Map<string, number[]>>, leader: NodeId, topic: string, partition: number): void {
  const topics = byLeader.get(leader) ?? new Map<string, number[]>()
  const indexes = topics.get(topic) ?? []
  indexes.push(partition)
  topics.set(topic, indexes)
  byLeader.set(leader, topics)
}

function markerOf(
  ending: CoordinatedEnding,
  topics: ReadonlyMap<string, readonly number[]>,
  coordinatorEpoch: number,
  idOf: (topic: string) => Uuid,
): Marker {
  const { producerId, producerEpoch, outcome, clientVersion } = ending
  return {
    producerId,
    producerEpoch,
    transactionResult: outcome === 'commit',
    topics: Array.from(topics, ([name, partitionIndexes]) => ({ name, topicId: idOf(name), partitionIndexes })),
    coordinatorEpoch,
    transactionVersion: clientVersion,
  }
}

/**
 * These errors count as success. A partition with a later producer epoch already got its marker, and a message format
 * without transactions needs none. Neither does one that a reversed cluster link has made read-only.
 */
function isWritten(errorCode: number): boolean {
  return [
    ErrorCode.NONE,
    ErrorCode.INVALID_PRODUCER_EPOCH,
    ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT,
    ErrorCode.POLICY_VIOLATION,
  ].some((code) => code === errorCode)
}
