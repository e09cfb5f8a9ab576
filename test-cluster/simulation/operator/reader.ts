/** A consumer that reads for a group, and now and then reads a whole partition again. */
import { readFetched } from '@kavka/client'
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type {
  FetchResponse,
  ListOffsetsResponse,
  OffsetCommitResponse,
  OffsetFetchResponse,
  TopicPartition,
} from '@kavka/protocol'
import { ask } from '../clients/ask.ts'
import { Client } from '../clients/client.ts'
import type { PartitionInfo } from '../clients/client.ts'
import { CoordinatorClient } from './coordinator-client.ts'
import type { Read } from './history-checks.ts'
import type { Scene } from './scene.ts'
import { anyKnownPartition, TIMEOUT_MS } from './writers.ts'

type Target = TopicPartition & PartitionInfo

export interface ReadResult {
  /** The keys of the batches that were read to their end. */
  readonly batches: ReadonlySet<string>
  /**
   * The position after the last successful fetch, or -1. ListOffsets has no topic ID, so its result alone is not a
   * position: a broker with stale metadata returns the log start offset of an earlier topic with the same name.
   */
  readonly nextOffset: number
  /** Why the read stopped before the high watermark, or null. */
  readonly problem: string | null
}

const GROUP = 'readers'
const EARLIEST = -2
const BYTES_MAX = 20_000

export class Reader {
  readonly client: Client
  readonly #scene: Scene
  readonly #group: CoordinatorClient

  constructor(scene: Scene, address: number) {
    this.#scene = scene
    this.client = new Client('reader', address, scene.cluster)
    this.#group = new CoordinatorClient(this.client, 'group', GROUP)
  }

  async run(): Promise<void> {
    const { ledger } = this.#scene
    const { process, random } = this.client
    for (; ledger.isWriting; await process.sleep(900 * random.unit())) {
      const target = ledger.isPaused ? null : await anyKnownPartition(this.client)
      if (target === null) continue
      await (random.below(3) === 0 ? this.read(target, null, 'committed') : this.consume(target))
    }
  }

  /** Continues from the group's offset, and commits the new position. */
  async consume(target: Target): Promise<void> {
    const { ledger, history, world } = this.#scene
    const { topicId, partition } = target
    const groups = [{ groupId: GROUP, topics: [{ topicId, partitionIndexes: [partition] }] }]
    const answer = await this.#group.ask<OffsetFetchResponse>(
      { apiKey: ApiKey.OffsetFetch, apiVersion: 10, body: { groups } },
      ({ groups: [group] }) => group!.errorCode || group!.topics[0]!.partitions[0]!.errorCode,
    )
    const lineage = ledger.lineageOf(topicId, this.#scene.image)
    if (answer === null || lineage === null) return
    const { committedOffset } = answer.groups[0]!.topics[0]!.partitions[0]!
    if (!lineage.isDeleted) history.groupOffset(lineage, partition, committedOffset)
    const startedMs = world.nowMs
    const { batches, nextOffset } = await this.read(target, committedOffset < 0 ? null : committedOffset, 'committed')
    for (const key of batches) lineage.consumed.add(key)
    if (nextOffset <= committedOffset) return
    lineage.positions.push({ partition, offset: nextOffset, startedMs })
    const topics = [{ topicId, partitions: [{ partitionIndex: partition, committedOffset: nextOffset }] }]
    await this.#group.ask<OffsetCommitResponse>(
      { apiKey: ApiKey.OffsetCommit, apiVersion: 10, body: { groupId: GROUP, topics } },
      (response) => response.topics[0]!.partitions[0]!.errorCode,
    )
  }

  /** Reads to the end. Without `from`, or if it is out of range, the read starts at the log start offset. */
  async read(target: Target, from: number | null, isolation: Read['isolation']): Promise<ReadResult> {
    const { ledger, history, world, cluster } = this.#scene
    const { topicId, partition, leader } = target
    const lineage = ledger.lineageOf(topicId, this.#scene.image)
    const batches = new Set<string>()
    let offset = from ?? (await this.#logStart(target))
    let position = -1
    const stopped = (problem: string | null): ReadResult => ({ batches, nextOffset: position, problem })
    if (offset === null || leader === null || lineage === null) {
      this.client.stale(target)
      return stopped('no leader')
    }
    // A fetch that does not wait gets nothing from the bucket at first.
    const wait = cluster.swarm.tiering === null ? { maxWaitMs: 0, minBytes: 0 } : { maxWaitMs: 700, minBytes: 1 }
    for (;;) {
      const read = { lineage, partition, isolation, startedMs: world.nowMs }
      const topics = [{ topicId, partitions: [{ partition, fetchOffset: offset, partitionMaxBytes: BYTES_MAX }] }]
      const body = { ...wait, isolationLevel: Number(isolation === 'committed'), topics }
      const request = { apiKey: ApiKey.Fetch, apiVersion: 17, body }
      const found = (await ask<FetchResponse>(this.client, leader, request, TIMEOUT_MS))?.responses[0]?.partitions[0]
      if (found?.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE && from !== null && offset === from)
        return this.read(target, null, isolation)
      if (found?.errorCode !== ErrorCode.NONE) {
        this.client.stale(target)
        return stopped(`error ${found?.errorCode} at offset ${offset}`)
      }
      const { records, nextOffset } = readFetched(target, found, offset)
      for (const record of records) {
        const key = history.read(read, record)
        if (key !== null) batches.add(key)
      }
      const isStuck = nextOffset === offset
      offset = nextOffset
      position = nextOffset
      if (offset >= found.highWatermark) return stopped(null)
      if (isStuck)
        return stopped(`nothing at offset ${offset} of ${found.highWatermark}, LSO ${found.lastStableOffset}`)
    }
  }

  async #logStart({ topic: name, partition: partitionIndex, leader }: Target): Promise<number | null> {
    if (leader === null) return null
    const body = { replicaId: -1, topics: [{ name, partitions: [{ partitionIndex, timestamp: EARLIEST }] }] }
    const request = { apiKey: ApiKey.ListOffsets, apiVersion: 7, body }
    const answer = await ask<ListOffsetsResponse>(this.client, leader, request, TIMEOUT_MS)
    const found = answer?.topics[0]?.partitions[0]
    return found?.errorCode === ErrorCode.NONE ? found.offset : null
  }
}
