/**
 * The reference model: the batches that leaders committed through their high watermarks, and the results that clients
 * received.
 */
import type { MetadataImage, PartitionRegistration } from '@kavka/controller'
import type { LeaderEpoch, Uuid } from '@kavka/protocol'
import type { ShadowBatch } from '../../node/shadow-log.ts'

export interface AckedBatch {
  readonly base: number
  readonly last: number
  readonly crc: number
}

interface ProducerTruth {
  epoch: number
  lastSequence: number
  lastOffset: number
}

/** The reference model of one partition of one topic ID. */
export class PartitionTruth {
  readonly topicId: Uuid
  readonly topic: string
  readonly partition: number
  readonly committed: ShadowBatch[] = []
  readonly byBase = new Map<number, ShadowBatch>()
  readonly producers = new Map<number, ProducerTruth>()
  readonly acked: AckedBatch[] = []
  committedEnd = 0
  /** The largest end offset that a leader returned to a client. */
  exposedEnd = 0
  logStart = 0
  /** Some replica has deleted the data below this offset through retention or by restarting its log. */
  retainedFrom = 0
  /** The smallest `min.insync.replicas` that the partition ever had, capped by its replication factor. */
  minIsr = Infinity
  isDeleted = false
  /** The committed end offset of each leader that committed any records. */
  readonly #ends: { readonly leaderEpoch: LeaderEpoch; readonly end: number }[] = []

  constructor(topicId: Uuid, topic: string, partition: number) {
    this.topicId = topicId
    this.topic = topic
    this.partition = partition
  }

  registrationIn(image: MetadataImage): PartitionRegistration | null {
    return image.topics.byId.get(this.topicId)?.partitions[this.partition] ?? null
  }

  commit(batch: ShadowBatch, leaderEpoch: LeaderEpoch): void {
    this.committed.push(batch)
    this.byBase.set(batch.base, batch)
    this.committedEnd = batch.last + 1
    if (this.#ends.at(-1)?.leaderEpoch === leaderEpoch) this.#ends.pop()
    this.#ends.push({ leaderEpoch, end: this.committedEnd })
  }

  /**
   * Returns the end offset committed by leaders up to `epoch`. Later leaders may have committed more of the same
   * batches.
   */
  committedUntil(epoch: LeaderEpoch): number {
    return this.#ends.findLast(({ leaderEpoch }) => leaderEpoch <= epoch)?.end ?? 0
  }
}

export class Truth {
  readonly #topics = new Map<Uuid, PartitionTruth[]>()
  readonly #all: PartitionTruth[] = []

  of(topicId: Uuid, topic: string, partition: number): PartitionTruth {
    let partitions = this.#topics.get(topicId)
    if (partitions === undefined) this.#topics.set(topicId, (partitions = []))
    return partitions[partition] ?? this.#begin(partitions, new PartitionTruth(topicId, topic, partition))
  }

  all(): Iterable<PartitionTruth> {
    return this.#all
  }

  #begin(partitions: PartitionTruth[], truth: PartitionTruth): PartitionTruth {
    partitions[truth.partition] = truth
    this.#all.push(truth)
    return truth
  }
}
