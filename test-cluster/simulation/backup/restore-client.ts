/** B15: a client that restores a point and compares what the cluster then serves with the bucket. */
import { ApiKey, ErrorCode, isInternalTopic, uuidFromBytes } from '@kavka/protocol'
import type {
  FetchResponse,
  FetchResponsePartitionData,
  OffsetFetchResponse,
  RestoreBackupRequest,
  RestoreBackupResponse,
  TopicPartition,
} from '@kavka/protocol'
import { ask } from '../clients/ask.ts'
import type { Client } from '../clients/client.ts'
import { CoordinatorClient } from '../operator/coordinator-client.ts'
import { committedRecords, consumedRecords, liveRecords, storedBatchesOf } from './record-history.ts'
import type { PlainRecord } from './record-history.ts'
import { groupOffsetsOf } from './stored-point.ts'
import type { PointLog, StoredPoint } from './stored-point.ts'

const TIMEOUT_MS = 8_000
const RETRY_MS = 300

/** Retention would delete records before they are compared. */
export const KEEP_RECORDS = ['retention.ms', 'retention.bytes'].map((name) => ({ name, value: '-1' }))

export class RestoreClient {
  readonly #client: Client
  /** The last reason for a retry. */
  problem = 'none'

  constructor(client: Client) {
    this.#client = client
  }

  newRequest(options: Partial<RestoreBackupRequest>): Partial<RestoreBackupRequest> {
    return { restoreId: uuidFromBytes(Buffer.from(this.#client.random.bytes(16))), ...options }
  }

  /** Sends the request once. Returns false if it has failed or its outcome is unknown. */
  async begin(body: Partial<RestoreBackupRequest>): Promise<boolean> {
    const client = this.#client
    const request = { apiKey: ApiKey.RestoreBackup, apiVersion: 0, body }
    const response = await ask<RestoreBackupResponse>(client, client.anyNode(), request, TIMEOUT_MS)
    client.cluster.world.note(`restore ${body.restoreId}: ${response?.errorMessage ?? response?.sequence}`)
    if (response?.errorCode === ErrorCode.NONE) return true
    await this.#backOff(response?.errorMessage ?? 'no response')
    return false
  }

  async judgeCluster(point: StoredPoint): Promise<void> {
    await Promise.all(
      point.logs.filter(({ topic }) => !isInternalTopic(topic)).map((log) => this.judgeLog(log, log.topic)),
    )
    for (const { group, log, offset } of groupOffsetsOf(point)) {
      const found = await this.committedOffset(group, log)
      this.#client.cluster.world.judge('B15 RestoreEqualsPoint', found === Math.max(offset, log.startOffset), {
        group,
        topic: log.topic,
        offset,
        found,
      })
    }
  }

  async judgeLog(log: PointLog, topic: string): Promise<void> {
    const { partition, startOffset, endOffset, isCompacted } = log
    const { records, ...bounds } = await this.read({ topic, partition }, startOffset)
    const [expected, found] = [committedRecords(log), records].map((all) =>
      (isCompacted ? liveRecords(all) : all).map((one) => JSON.stringify(one)),
    ) as [string[], string[]]
    const hasBounds =
      bounds.logStartOffset === startOffset &&
      bounds.highWatermark >= endOffset &&
      bounds.lastStableOffset === bounds.highWatermark
    this.#client.cluster.world.judge('B15 RestoreEqualsPoint', hasBounds && expected.join() === found.join(), () => ({
      topic,
      partition,
      startOffset,
      endOffset,
      ...bounds,
      missing: expected.find((one) => !found.includes(one)),
      extra: found.find((one) => !expected.includes(one)),
    }))
  }

  /** Reads up to the last stable offset, and skips aborted records as a consumer does. */
  async read(partition: TopicPartition, startOffset: number) {
    const records: PlainRecord[] = []
    for (let offset = startOffset; ;) {
      const fetched = await this.#fetch(partition, offset)
      const batches = storedBatchesOf(Buffer.from(fetched.records ?? []))
      records.push(...consumedRecords(batches, fetched.abortedTransactions, offset))
      offset = (batches.at(-1)?.last ?? offset - 1) + 1
      const { logStartOffset, lastStableOffset, highWatermark } = fetched
      // A gap from compaction can end at an open transaction.
      const isBlocked = batches.length === 0 && lastStableOffset < highWatermark
      if (offset >= lastStableOffset || isBlocked) return { records, logStartOffset, lastStableOffset, highWatermark }
    }
  }

  async committedOffset(groupId: string, { topic, partition }: TopicPartition): Promise<number> {
    const coordinator = new CoordinatorClient(this.#client, 'group', groupId)
    const body = { groupId, topics: [{ name: topic, partitionIndexes: [partition] }], requireStable: true }
    for (;;) {
      const response = await coordinator.ask<OffsetFetchResponse>(
        { apiKey: ApiKey.OffsetFetch, apiVersion: 7, body },
        ({ errorCode, topics }) => errorCode || topics[0]!.partitions[0]!.errorCode,
      )
      if (response !== null) return response.topics[0]!.partitions[0]!.committedOffset
      await this.#backOff(`group ${groupId} has no stable offset`)
    }
  }

  async #fetch({ topic, partition }: TopicPartition, fetchOffset: number): Promise<FetchResponsePartitionData> {
    const client = this.#client
    const topics = [{ topic, partitions: [{ partition, fetchOffset, partitionMaxBytes: 2 ** 20 }] }]
    const body = { replicaId: -1, maxWaitMs: 500, minBytes: 1, maxBytes: 2 ** 20, isolationLevel: 1, topics }
    this.problem = `${topic}-${partition} returns no records at offset ${fetchOffset}`
    for (;;) {
      const leader = (await client.infoOf({ topic, partition }))?.leader ?? client.anyNode()
      // As in Kafka, a new leader returns an older high watermark until its followers have responded.
      let isCurrent = false
      const response = await ask<FetchResponse>(
        client,
        leader,
        { apiKey: ApiKey.Fetch, apiVersion: 12, body },
        TIMEOUT_MS,
        {
          arriving: (node) =>
            void (isCurrent = node.replicas?.partition({ topic, partition })?.knowsCommitted === true),
        },
      )
      const fetched = response?.responses[0]?.partitions[0]
      if (fetched?.errorCode === ErrorCode.NONE && isCurrent) return fetched
      client.stale({ topic, partition })
      await this.#backOff(`${topic}-${partition} returns error ${fetched?.errorCode} at offset ${fetchOffset}`)
    }
  }

  #backOff(problem: string): Promise<void> {
    this.problem = problem
    return this.#client.process.sleep(RETRY_MS)
  }
}
