/**
 * A share session with one broker (KIP-932): its partitions, its epoch and the acknowledgments for the next request.
 */
import type { ShareAcknowledgeRequest, ShareFetchRequest, TopicPartition, Uuid } from '@kavka/protocol'
import { AcknowledgeType } from './acknowledge-type.ts'

export interface SharePartition extends TopicPartition {
  readonly topicId: Uuid
}

/** The acknowledgments for one partition, by offset. */
interface PartitionAcks {
  readonly partition: SharePartition
  readonly types: Map<number, AcknowledgeType>
}

type Acknowledgments = Pick<ShareAcknowledgeRequest, 'shareSessionEpoch' | 'isRenewAck' | 'topics'>
type AcknowledgementBatch =
  ShareAcknowledgeRequest['topics'][number]['partitions'][number]['acknowledgementBatches'][number]

const FINAL_EPOCH = -1
const EPOCH_MAX = 2 ** 31 - 1

export class ShareSession {
  #epoch = 0
  #partitions = new Map<string, SharePartition>()
  #acknowledged = new Map<string, PartitionAcks>()
  /** Acknowledgments that were sent but are not yet confirmed. */
  #inFlight = new Map<string, PartitionAcks>()
  /** The error that ended the session and released its records, or null. */
  lostBy: Error | null = null
  /** Set while a request is being prepared or is in flight. A session allows only one request at a time. */
  isBusy = false
  /** Set while a request is in flight. */
  isInFlight = false
  /** Settles when the next request can start. */
  work: Promise<void> = Promise.resolve()

  /** Whether the session has no partitions and no pending acknowledgments. */
  get isEmpty(): boolean {
    return this.#partitions.size === 0 && this.#acknowledged.size === 0
  }

  /** Whether there are acknowledgments to send. */
  get hasAcknowledged(): boolean {
    return this.#acknowledged.size > 0
  }

  /** Whether there are pending renewals, which are sent in ShareAcknowledge instead of a fetch. */
  get isRenewing(): boolean {
    return hasRenewals(this.#acknowledged)
  }

  acknowledge(partition: SharePartition, offset: number, type: AcknowledgeType): void {
    const known = this.#acknowledged.get(nameOf(partition)) ?? { partition, types: new Map<number, AcknowledgeType>() }
    known.types.set(offset, type)
    this.#acknowledged.set(nameOf(partition), known)
  }

  /** Removes and returns the in-flight offsets of a partition after the broker has responded. */
  completed(partition: Pick<SharePartition, 'topicId' | 'partition'>): readonly number[] {
    const acks = this.#inFlight.get(nameOf(partition))
    this.#inFlight.delete(nameOf(partition))
    return acks === undefined ? [] : offsetsOf(acks)
  }

  /** Marks the session as lost and returns all unconfirmed acknowledgments, sent or not. */
  lose(error: Error): readonly { readonly partition: SharePartition; readonly offsets: readonly number[] }[] {
    this.lostBy = error
    const acks = [...this.#inFlight.values(), ...this.#acknowledged.values()]
    this.#inFlight = new Map()
    this.#acknowledged = new Map()
    return acks
      .map((one) => ({ partition: one.partition, offsets: offsetsOf(one) }))
      .filter(({ offsets }) => offsets.length > 0)
  }

  /** Builds the session fields of a ShareFetch for these partitions, including pending acknowledgments. */
  next(wanted: readonly SharePartition[]): Acknowledgments & Pick<ShareFetchRequest, 'forgottenTopicsData'> {
    const before = this.#partitions
    this.#partitions = new Map(wanted.map((partition) => [nameOf(partition), partition]))
    const added = wanted.filter((partition) => !before.has(nameOf(partition)))
    const forgotten = [...before.values()].filter((partition) => !this.#partitions.has(nameOf(partition)))
    return {
      ...this.#requestFields(this.#epoch, added),
      forgottenTopicsData: Array.from(
        Map.groupBy(forgotten, ({ topicId }) => topicId),
        ([topicId, ofTopic]) => ({ topicId, partitions: ofTopic.map(({ partition }) => partition) }),
      ),
    }
  }

  /** Builds the session fields of a ShareAcknowledge request. */
  acknowledgments(): Acknowledgments {
    return this.#requestFields(this.#epoch, [])
  }

  /** Builds the request that closes the session. Unacknowledged records are released. */
  last(): Acknowledgments {
    return this.#requestFields(FINAL_EPOCH, [])
  }

  /** Increments the epoch after a successful request. */
  advance(): void {
    this.#epoch = this.#epoch === EPOCH_MAX ? 1 : this.#epoch + 1
  }

  #requestFields(shareSessionEpoch: number, added: readonly SharePartition[]): Acknowledgments {
    return { shareSessionEpoch, isRenewAck: hasRenewals(this.#acknowledged), topics: this.#topics(added) }
  }

  #topics(added: readonly SharePartition[]): Acknowledgments['topics'] {
    const acknowledged = this.#acknowledged
    this.#acknowledged = new Map()
    this.#inFlight = acknowledged
    const named = new Map(
      [...added, ...[...acknowledged.values()].map(({ partition }) => partition)].map((partition) => [
        nameOf(partition),
        partition,
      ]),
    )
    return Array.from(
      Map.groupBy(named.values(), ({ topicId }) => topicId),
      ([topicId, ofTopic]) => ({
        topicId,
        partitions: ofTopic.map((partition) => ({
          partitionIndex: partition.partition,
          acknowledgementBatches: batchesOf(acknowledged.get(nameOf(partition))?.types ?? new Map()),
        })),
      }),
    )
  }
}

function hasRenewals(acknowledged: ReadonlyMap<string, PartitionAcks>): boolean {
  for (const { types } of acknowledged.values())
    for (const type of types.values()) if (type === AcknowledgeType.RENEW) return true
  return false
}

/** Merges adjacent offsets with the same acknowledgment type into one batch. */
function batchesOf(types: ReadonlyMap<number, AcknowledgeType>): readonly AcknowledgementBatch[] {
  const batches: { firstOffset: number; lastOffset: number; acknowledgeTypes: AcknowledgeType[] }[] = []
  for (const [offset, type] of [...types].sort(([a], [b]) => a - b)) {
    const last = batches.at(-1)
    if (last?.lastOffset === offset - 1 && last.acknowledgeTypes[0] === type) last.lastOffset = offset
    else batches.push({ firstOffset: offset, lastOffset: offset, acknowledgeTypes: [type] })
  }
  return batches
}

/** Returns the acknowledged offsets, excluding gaps. */
function offsetsOf({ types }: PartitionAcks): readonly number[] {
  return [...types].filter(([, type]) => type !== AcknowledgeType.GAP).map(([offset]) => offset)
}

function nameOf({ topicId, partition }: Pick<SharePartition, 'topicId' | 'partition'>): string {
  return `${topicId}-${partition}`
}
