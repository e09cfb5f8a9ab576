/** A consumer that reads tiered partitions at any retained offset, and in the end reads all their records. */
import { tierOf } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { Client } from '../clients/client.ts'
import { fetch } from '../clients/fetch.ts'
import type { PartitionTruth } from '../invariants/replication/truth.ts'
import type { TierHistoryChecks } from './tier-history-checks.ts'

const WAIT = { waitMsMax: 500, timeoutMs: 2_000 }

export class HistoryReader {
  readonly #client: Client
  readonly #checks: TierHistoryChecks
  /** Describes what the final read lacks, or is null when that read is complete. */
  unread: string | null = 'the final read has not started'

  constructor(client: Client, checks: TierHistoryChecks) {
    this.#client = client
    this.#checks = checks
  }

  /** Runs until the faults end. */
  async sample(): Promise<void> {
    const { cluster, random } = this.#client
    while (!cluster.isHealing) {
      await this.#client.pause(50 + 100 * random.unit())
      const tiered = this.#tiered()
      const truth = tiered[random.below(Math.max(1, tiered.length))]
      if (truth === undefined) continue
      const start = this.#checks.startOf(truth)
      if (start < truth.committedEnd) await this.#read(truth, start + random.below(truth.committedEnd - start))
    }
  }

  async readAll(): Promise<void> {
    const readOne = async (truth: PartitionTruth): Promise<void> => {
      for (let offset = this.#checks.startOf(truth); offset < truth.committedEnd && !truth.isDeleted;) {
        this.unread = `${truth.topic}-${truth.partition} at offset ${offset} of ${truth.committedEnd}`
        const next = await this.#read(truth, offset)
        if (next === null) await this.#client.process.sleep(100)
        offset = Math.max(next ?? offset, this.#checks.startOf(truth))
      }
    }
    await Promise.all(this.#tiered().map(readOne))
    this.unread = null
  }

  /** Returns the next offset, or null without records. `fetch` compares the records with the committed log. */
  async #read(truth: PartitionTruth, fetchOffset: number): Promise<number | null> {
    const client = this.#client
    const { cluster } = client
    const topicPartition = { topic: truth.topic, partition: truth.partition }
    const info = await client.infoOf(topicPartition)
    const at = { topicPartition, topicId: truth.topicId, leaderEpoch: info?.leaderEpoch ?? -1, fetchOffset }
    const fetched = info?.leader == null ? null : await fetch(cluster, client.connections.idleTo(info.leader), at, WAIT)
    if (fetched?.errorCode !== ErrorCode.NONE) client.stale(topicPartition)
    if (fetched?.errorCode === ErrorCode.NONE && !truth.isDeleted) {
      const { logStartOffset } = fetched
      const deletedBelow = this.#checks.startOf(truth)
      const details = { ...topicPartition, logStartOffset, deletedBelow }
      cluster.world.judge('B7 RetentionKeepsItsRecords', logStartOffset <= deletedBelow, details)
    }
    return fetched?.nextOffset ?? null
  }

  #tiered(): PartitionTruth[] {
    const { replication, bucket } = this.#client.cluster
    return [...replication.truth.all()].filter((one) => !one.isDeleted && tierOf(bucket.image, one.topicId) !== null)
  }
}
